package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;

/**
 * Identifies the coordinator that mints dots: one incarnation of a node, for one key's record. Actors are drawn at
 * random, never derived from what other nodes say. So a node that lost a key cannot mint the same dot twice (traps
 * T3-T7). Actors sort by the start time of their incarnations.
 *
 * @param incarnationHigh the upper half of the incarnation; begins with its start time
 * @param incarnationLow the lower half of the incarnation
 * @param number the number of this actor among those that the incarnation has drawn
 */
public record Actor(long incarnationHigh, long incarnationLow, long number) implements Comparable<Actor> {

    // A marker in the bits where a node's actors have its tag (see Incarnation).
    private static final long RETRY = 0xffff;
    private static final int RETRY_SHIFT = 16;
    private static final int RETRY_LOW_SHIFT = 48;

    /**
     * Returns the actor of every retry of a write. As its incarnation starts with the write, it can be pruned later.
     */
    static Actor ofRetry(WriteId id) {
        return new Actor(
                id.epochMillis() << RETRY_SHIFT | RETRY,
                RETRY << RETRY_LOW_SHIFT | id.random() >>> RETRY_SHIFT,
                id.random() & RETRY);
    }

    /**
     * Returns whether this actor stands for the retries of one write.
     *
     * @return false for an actor that a node has drawn
     */
    public boolean isRetry() {
        return (incarnationHigh & RETRY) == RETRY && incarnationLow >>> RETRY_LOW_SHIFT == RETRY;
    }

    @Override
    public int compareTo(Actor other) {
        int byHigh = Long.compareUnsigned(incarnationHigh, other.incarnationHigh);
        if (byHigh != 0) {
            return byHigh;
        }
        int byLow = Long.compareUnsigned(incarnationLow, other.incarnationLow);
        return byLow != 0 ? byLow : Long.compareUnsigned(number, other.number);
    }

    /** Returns whether both actors were drawn by the same incarnation. */
    public boolean sameIncarnation(Actor other) {
        return incarnationHigh == other.incarnationHigh && incarnationLow == other.incarnationLow;
    }

    @Override
    public String toString() {
        return Long.toHexString(incarnationLow & 0xffff) + "." + number;
    }
}
