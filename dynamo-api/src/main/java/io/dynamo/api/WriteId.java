package io.dynamo.api;

/**
 * Identifies one write, so that a retry does not apply it twice (traps T31). Every write has an id. To retry a write
 * after {@link Outcome#UNKNOWN}, pass the id from the exception, or your own from {@link Option#writeId}, to
 * {@link Option#retryOf}.
 *
 * @param epochMillis the time of the first attempt, in milliseconds since 1970; a node refuses ids older than the
 *     configured {@code write-id.retention}
 * @param random 64 random bits
 */
public record WriteId(long epochMillis, long random) implements Comparable<WriteId> {

    /** Checks the range. */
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
