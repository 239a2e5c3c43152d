package io.dynamo.core.versioning;

import io.dynamo.api.Expiry;
import java.util.List;

/**
 * Summarizes the versions that a caller has seen, for the write that replaces them. A context carries it beside its
 * version vector.
 *
 * @param timestamp their highest timestamp; 0 if there is none
 * @param precedence their highest {@linkplain Version#precedence precedence}
 * @param endMillis when the key expires; {@link Long#MAX_VALUE} for never, and 0 if it has no value
 * @param lifetime the combined lifetime of the values. Without a value, its rank is the time of the last delete, or 0
 */
public record Observed(long timestamp, long precedence, long endMillis, Lifetime lifetime) {
    /** What a blind write has seen. */
    public static final Observed NOTHING = new Observed(0, 0, 0, Lifetime.UNKNOWN);

    /** What a write is meant to replace. */
    public enum Target {
        /** It has no context. Its value is added to the others, and shortens none. */
        NOTHING,
        /** The versions of its context. A concurrent value that has chosen its own expiry keeps it. */
        SEEN,
        /** The key's value, whatever it is. If its read has missed that value, its expiry still applies to it. */
        KEY
    }

    /** Returns the summary of versions of which only the highest timestamp is known. */
    public static Observed at(long timestamp) {
        return new Observed(timestamp, timestamp, Long.MAX_VALUE, Lifetime.UNKNOWN);
    }

    /**
     * Summarizes a read.
     *
     * @param visible the versions that the reader sees; in a last-write-wins store, only the winner
     * @param timestamp the highest timestamp of all versions that were read
     */
    public static Observed of(VersionSet visible, long timestamp, long nowMillis) {
        List<Version> writes = visible.distinctWrites();
        long precedence = 0;
        long endMillis = 0;
        long beganMillis = Long.MAX_VALUE;
        boolean isCutShort = false;
        boolean isBinding = false;
        long rank = Long.MIN_VALUE;
        long deletedMillis = 0;
        Lifetime.End previous = Lifetime.End.NONE;
        long[] ends = VersionSet.endsOf(writes, writes);
        for (int i = 0; i < ends.length; i++) {
            Version version = writes.get(i);
            Lifetime lifetime = version.lifetime();
            precedence = Math.max(precedence, version.precedence());
            previous = previous.max(lifetime.previous());
            if (nowMillis < ends[i]) {
                endMillis = Math.max(endMillis, ends[i]);
                isBinding = lifetime.beganMillis() < beganMillis ? lifetime.isBinding() : isBinding;
                beganMillis = Math.min(beganMillis, lifetime.beganMillis());
                isCutShort |= lifetime.isCutShort();
                rank = Math.max(rank, lifetime.rank());
            } else if (version.isExpiredAt(nowMillis)) {
                previous = previous.max(new Lifetime.End(version.expiresAtMillis(), lifetime.rank()));
            } else if (version.isTombstone() && !version.isExpiryTombstone()) {
                deletedMillis = Math.max(deletedMillis, HybridClock.millis(version.timestamp()));
            }
        }
        Lifetime combined = endMillis == 0
                ? new Lifetime(0, false, deletedMillis, false, previous, false)
                : new Lifetime(beganMillis, isCutShort, rank, false, previous, isBinding);
        return new Observed(timestamp, precedence, endMillis, combined);
    }

    /** Returns the expiry that a write keeps: that of the value seen, or else the given default. */
    public Expiry keptExpiry(Expiry ofNewKey) {
        return endMillis == 0 ? ofNewKey : new Expiry(0, endMillis == Long.MAX_VALUE ? 0 : endMillis);
    }

    /**
     * Returns the lifetime of a value that replaces these versions.
     *
     * @param isKept whether the expiry is the result of {@link #keptExpiry}
     * @param nowMillis the time of the write's id, so that all its attempts get the same lifetime
     * @param skewMillis how far that time may be ahead. A write that is later than this after the expiry that it has
     *     read begins a new life
     */
    public Lifetime nextLifetime(Expiry expiry, boolean isKept, Target target, long nowMillis, long skewMillis) {
        boolean isAlive = endMillis != 0 && nowMillis - skewMillis < endMillis;
        boolean isShortened = !isKept && endOf(expiry, nowMillis) < endMillis;
        long beganMillis = isAlive && !isShortened ? lifetime.beganMillis() : nowMillis;
        boolean hasSeenNoChoice = endMillis == 0 && lifetime.rank() == 0;
        long rank = !isKept && target != Target.NOTHING
                ? Math.max(nowMillis, lifetime.rank() + 1)
                : hasSeenNoChoice ? -nowMillis : lifetime.rank();
        boolean isCutShort = (isAlive && (isShortened || lifetime.isCutShort()))
                || (!isKept && target == Target.SEEN && endOf(expiry, nowMillis) != Long.MAX_VALUE);
        boolean isBinding =
                endOf(expiry, nowMillis) != Long.MAX_VALUE && (!isAlive || isShortened || lifetime.isBinding());
        return new Lifetime(beganMillis, isCutShort, rank, isKept, lifetime.previous(), isBinding);
    }

    /** Returns what the writer has seen once its write has succeeded. */
    public static Observed after(WriteCommand write, long writtenTimestamp) {
        long nowMillis = write.id().epochMillis();
        long highest = Math.max(write.seenTimestamp(), writtenTimestamp);
        long winning = write.precedence() == 0 ? highest : write.precedence();
        return write.value() == null
                ? new Observed(highest, winning, 0, new Lifetime(0, false, nowMillis, false, Lifetime.End.NONE, false))
                : new Observed(highest, winning, endOf(write.expiry(), nowMillis), write.lifetime());
    }

    private static long endOf(Expiry expiry, long nowMillis) {
        long end = expiry.endMillis(nowMillis);
        return end == 0 ? Long.MAX_VALUE : end;
    }

    /** Encodes everything but the timestamp, in at most 61 bytes. */
    Slice summary() {
        Bytes.Writer out = new Bytes.Writer(32);
        // Adding 1 wraps "never" around to a short number.
        out.zigzag(timestamp - precedence).varint((endMillis + 1) & Long.MAX_VALUE);
        lifetime.write(out, HybridClock.millis(timestamp));
        return out.toSlice();
    }

    static Observed decode(Slice summary, long timestamp) {
        Bytes.Reader in = new Bytes.Reader(summary.array(), summary.from(), summary.from() + summary.length());
        Observed observed = new Observed(
                timestamp,
                timestamp - in.zigzag(),
                (in.varint() - 1) & Long.MAX_VALUE,
                Lifetime.read(in, HybridClock.millis(timestamp)));
        in.end();
        return observed;
    }
}
