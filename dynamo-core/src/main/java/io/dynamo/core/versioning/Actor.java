package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;

/**
 * The writer in a version vector: the "node" of the paper's (node, counter) pair, which is called a {@link Dot} here. A
 * node id would not do, because a node that has lost a key's record would restart its counter and reuse a dot. So a
 * node creates a new actor whenever it writes a key for which it has none, and never adopts one that other nodes
 * report. Each actor belongs to an {@link Incarnation}, and actors sort by its start time.
 *
 * @param incarnationHigh the upper half of the incarnation's 128-bit id; begins with its start time
 * @param incarnationLow the lower half of that id
 * @param number the number of this actor among those that the incarnation has created
 */
public record Actor(long incarnationHigh, long incarnationLow, long number) implements Comparable<Actor> {

    // An incarnation's id is [48 bits start time][32 bits member hash][48 random bits]. A retry actor has all ones as
    // its member hash, that is, in the last 16 bits of the upper half and the first 16 bits of the lower half.
    private static final long RETRY = 0xffff;
    private static final int RETRY_SHIFT = 16;
    private static final int RETRY_LOW_SHIFT = 48;

    /**
     * Returns the actor that all retries of a write share. The write id's time serves as the start time, so that the
     * actor ages like any other. Its 64 random bits fill the 48 random bits and the {@code number}.
     */
    static Actor ofRetry(WriteId id) {
        return new Actor(
                id.epochMillis() << RETRY_SHIFT | RETRY,
                RETRY << RETRY_LOW_SHIFT | id.random() >>> RETRY_SHIFT,
                id.random() & RETRY);
    }

    /** Returns whether this actor stands for the retries of one write, rather than for a node. */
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

    /** Returns whether both actors were created by the same incarnation. */
    public boolean sameIncarnation(Actor other) {
        return incarnationHigh == other.incarnationHigh && incarnationLow == other.incarnationLow;
    }

    @Override
    public String toString() {
        return Long.toHexString(incarnationLow & 0xffff) + "." + number;
    }
}
