package io.dynamo.api;

import java.io.Serializable;

/**
 * The idempotency key of a write, which prevents a retry from applying the write twice. Every write has an id. To retry
 * a write after {@link Outcome#UNKNOWN}, pass the id from the exception, or your own from {@link Option#writeId}, to
 * {@link Option#retryOf}.
 *
 * @param epochMillis the time of the first attempt, in milliseconds since the Unix epoch; a node rejects ids older than
 *     the configured {@code write-id.retention}
 * @param random 64 random bits
 */
public record WriteId(long epochMillis, long random) implements Comparable<WriteId>, Serializable {

    /** Validates the arguments. */
    public WriteId {
        if (epochMillis < 0) {
            throw new IllegalArgumentException("epochMillis = " + epochMillis + "; must not be negative");
        }
    }

    @Override
    public int compareTo(WriteId other) {
        int byTime = Long.compare(epochMillis, other.epochMillis);
        return byTime != 0 ? byTime : Long.compareUnsigned(random, other.random);
    }

    @Override
    public String toString() {
        return Long.toHexString(epochMillis) + "-" + Long.toHexString(random);
    }
}
