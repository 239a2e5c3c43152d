package io.dynamo.core.versioning;

/**
 * Records where the expiry of a value comes from, so that {@link SiblingExpiry} can combine concurrent values as if
 * they had been written one after the other (ADR 0029). All times are milliseconds since 1970.
 *
 * @param beganMillis when the key's current life began: with the write that found no value, or that last shortened the
 *     expiry
 * @param isCutShort whether it began by shortening the expiry of a value, or a put with a context has set its expiry.
 *     Such a life does not end an older one, but is extended by it
 * @param rank orders the choices of an expiry. It is the time at which a write chose it. A write that has seen nothing
 *     and was given no expiry makes the weakest choice, whose rank is the negated time, so that the earliest of them wins
 * @param isInherited whether the write has kept the expiry that it found, rather than set one
 * @param previous the expiry that has ended an earlier life of the key
 * @param isBinding whether its expiry also ends the values that its writers have missed. That holds for each life that
 *     expires, unless it began in a set of format 2: the siblings stored there may have outlived it already
 */
public record Lifetime(
        long beganMillis, boolean isCutShort, long rank, boolean isInherited, End previous, boolean isBinding) {
    /** For deletes, and for values that were stored without a lifetime. Such a value extends all its siblings. */
    public static final Lifetime UNKNOWN = new Lifetime(0, false, 0, false, End.NONE, false);

    private static final int INHERITED = 1;
    private static final int NEGATIVE_RANK = 2;
    private static final int HAS_PREVIOUS = 4;
    private static final int CUT_SHORT = 8;
    private static final int BINDING = 16;

    /** An expiry, and the rank of its choice. */
    public record End(long millis, long rank) {
        static final End NONE = new End(0, Long.MIN_VALUE);

        /** Returns the one with the higher rank. */
        End max(End other) {
            return other.rank > rank || (other.rank == rank && other.millis > millis) ? other : this;
        }
    }

    /** Returns whether the expiry is the store's default, taken because the writers have seen no value or choice. */
    boolean isGuessed() {
        return isInherited && rank < 0 && !isCutShort;
    }

    /** Writes the times as differences from a nearby time, which keeps them short. */
    void write(Bytes.Writer out, long baseMillis) {
        boolean hasPrevious = !previous.equals(End.NONE);
        out.u8((isInherited ? INHERITED : 0)
                | (rank < 0 ? NEGATIVE_RANK : 0)
                | (hasPrevious ? HAS_PREVIOUS : 0)
                | (isCutShort ? CUT_SHORT : 0)
                | (isBinding ? BINDING : 0));
        out.zigzag(baseMillis - beganMillis).zigzag(baseMillis - Math.abs(rank));
        if (hasPrevious) {
            out.zigzag(baseMillis - previous.millis).zigzag(previous.rank);
        }
    }

    static Lifetime read(Bytes.Reader in, long baseMillis) {
        int flags = in.u8();
        long beganMillis = baseMillis - in.zigzag();
        long magnitude = baseMillis - in.zigzag();
        boolean isNegative = (flags & NEGATIVE_RANK) != 0;
        boolean hasPrevious = (flags & HAS_PREVIOUS) != 0;
        End previous = hasPrevious ? new End(baseMillis - in.zigzag(), in.zigzag()) : End.NONE;
        if (flags > (INHERITED | NEGATIVE_RANK | HAS_PREVIOUS | CUT_SHORT | BINDING)
                || magnitude < (isNegative ? 1 : 0)
                || (hasPrevious && previous.equals(End.NONE))) {
            throw in.malformed("a lifetime that is not in normal form");
        }
        return new Lifetime(
                beganMillis,
                (flags & CUT_SHORT) != 0,
                isNegative ? -magnitude : magnitude,
                (flags & INHERITED) != 0,
                previous,
                (flags & BINDING) != 0);
    }

    /** Returns the lifetime as bytes, for a message. */
    public byte[] encoded() {
        Bytes.Writer out = new Bytes.Writer(32);
        write(out, /* baseMillis= */ 0);
        return out.toArray();
    }

    /**
     * Decodes the result of {@link #encoded}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Lifetime decode(byte[] bytes) {
        Bytes.Reader in = new Bytes.Reader(bytes, 0, bytes.length);
        Lifetime lifetime = read(in, /* baseMillis= */ 0);
        in.end();
        return lifetime;
    }
}
