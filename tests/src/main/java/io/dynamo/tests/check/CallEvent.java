package io.dynamo.tests.check;

import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of an application on one key, with all its attempts. Unlike a {@link WriteEvent}, it has no causal context.
 *
 * <p>A write leaves <em>marks</em> by which later reads recognise it: an item in a set, an add to a sum, or both. A set of
 * marks is a {@code long}, in which write n has bit 2n for its item and bit 2n + 1 for its add.
 */
public final class CallEvent {

    /** The marks of all items. */
    public static final long ITEMS = 0x5555_5555_5555_5555L;

    /** The marks of all adds. */
    public static final long ADDS = ITEMS << 1;

    /** Which of the earlier, acknowledged writes a call is promised to see. */
    public enum Consistency {
        /** None, unless {@code R + W > N} and no fallback has taken part in either call. */
        SLOPPY,
        /** Also those that all primaries have, because at least one primary answers it. */
        ONE_PRIMARY,
        /** Also those of other calls at this level, because {@code pr + pw > N}. */
        MAJORITY,
        /** All of them, because the replicas have converged. */
        CONVERGED
    }

    final String description;
    final Consistency consistency;
    final long beganNanos;
    final long onAllPrimaries;
    long endedNanos = Long.MAX_VALUE;
    Outcome outcome = Outcome.OPEN;
    long adds;
    long removes;

    @Nullable
    Content result;

    private @Nullable Quorums ofPrimaries;
    private boolean asksHolders;
    private boolean awaitsAllPrimaries;

    /** The N, R and W of a call. */
    private record Quorums(int n, int r, int w) {}

    /**
     * What a read found.
     *
     * @param items the marks of the items
     * @param sum the sum to which write n adds 4 to the power of n, so that an add that counts twice shows
     * @param balance a sum of a record to which each update adds like that, and that every put sets
     */
    public record Content(long items, long sum, long balance) {

        /** The content of a missing key. */
        public static final Content NONE = new Content(0, 0, 0);

        /** Creates a content from the numbers of the writes whose items were found. */
        public static Content of(Stream<Integer> items, long sum, long balance) {
            return new Content(items.mapToLong(item -> 1L << (2 * item)).reduce(0, (a, b) -> a | b), sum, balance);
        }

        /** Returns the marks of the items and of the adds. */
        public long marks() {
            return items | (sum & ITEMS) << 1;
        }
    }

    /** {@code onAllPrimaries} has the marks that every primary stores when the call begins. */
    public CallEvent(String description, Consistency consistency, long beganNanos, long onAllPrimaries) {
        this.description = description;
        this.consistency = consistency;
        this.beganNanos = beganNanos;
        this.onAllPrimaries = onAllPrimaries;
    }

    /** Sets the marks that the call leaves, and those that it removes if it sees them. */
    public CallEvent writes(long added, long removed) {
        adds = added;
        removes = removed & ~added;
        return this;
    }

    /** Sets what the call returned. The result of an update includes its own marks. */
    public CallEvent returned(Content content) {
        result = content;
        return this;
    }

    /** Sets the outcome of the last attempt. */
    public CallEvent ended(Outcome last, long nowNanos) {
        outcome = last;
        endedNanos = nowNanos;
        return this;
    }

    /** Notes that no fallback has taken part in the call, so that its quorums consist of primaries. */
    public CallEvent answeredByPrimaries(int n, int r, int w) {
        ofPrimaries = new Quorums(n, r, w);
        return this;
    }

    /** Notes that the call could ask every node that holds a write for handoff, and that {@code R + W > N}. */
    public CallEvent askedHolders() {
        asksHolders = true;
        return this;
    }

    /** Notes that the call is a delete that waits for all primaries, and that all of them were healthy. */
    public CallEvent awaitedAllPrimaries() {
        awaitsAllPrimaries = true;
        return this;
    }

    long shown() {
        return result == null ? 0 : result.marks();
    }

    boolean isDelete() {
        return (removes & ADDS) != 0;
    }

    boolean isPut() {
        return adds != 0 && removes != 0;
    }

    boolean isAcknowledgedBefore(CallEvent other) {
        return outcome == Outcome.OK && endedNanos < other.beganNanos;
    }

    /** Returns whether this call is promised to see an earlier write, or one of its marks. */
    boolean mustSee(CallEvent write, long mark) {
        return consistency == Consistency.CONVERGED
                || (consistency == Consistency.MAJORITY && write.consistency == Consistency.MAJORITY)
                || (ofPrimaries != null
                        && write.ofPrimaries != null
                        && ofPrimaries.r + write.ofPrimaries.w > Math.max(ofPrimaries.n, write.ofPrimaries.n))
                || (asksHolders && write.outcome == Outcome.OK && beganNanos - write.endedNanos > History.REPORT_NANOS)
                || (write.awaitsAllPrimaries && (consistency != Consistency.SLOPPY || ofPrimaries != null))
                || (consistency != Consistency.SLOPPY && (onAllPrimaries & mark) != 0);
    }

    static String describe(long marks) {
        return IntStream.range(0, Long.SIZE)
                .filter(bit -> (marks >>> bit & 1) == 1)
                .mapToObj(bit -> (bit % 2 == 0 ? "item " : "add ") + bit / 2)
                .toList()
                .toString();
    }

    @Override
    public String toString() {
        return description + " (" + consistency + ", " + beganNanos / 1_000_000 + " ms"
                + (outcome == Outcome.OPEN ? "" : " to " + endedNanos / 1_000_000 + " ms, " + outcome) + ")";
    }
}
