package io.dynamo.core.runtime;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the time for expiry, timestamps and write ids: this node's wall clock, or the median of the members' clocks
 * if the two differ by more than {@code clock.skew-max} (ADR 0029). An even number of clocks has two medians, so the
 * time is an interval. It is a single instant while most clocks agree with this node's.
 *
 * <p>Any thread may read the time. Only the control {@link Lane} updates the readings.
 */
public final class MedianClock {

    private static final Logger LOG = LoggerFactory.getLogger(MedianClock.class);

    private final String node;
    private final long skewMillisMax;
    private final NodeRuntime runtime;
    // A reading of each other member's clock: its wall time minus this node's monotonic time, which does not jump.
    private final Map<String, Long> offsetsMillis = new TreeMap<>();
    private volatile long[] sortedOffsetsMillis = {};
    private boolean wasSkewed;

    MedianClock(NodeSettings settings, NodeRuntime runtime) {
        this.node = settings.nodeId();
        this.skewMillisMax = settings.requests().clockSkewMax().toMillis();
        this.runtime = runtime;
    }

    /**
     * Records a member's clock from its heartbeat response. By now, that clock shows between {@code wallMillis} and one
     * round trip later. The previous estimate is kept if it lies in that range, and otherwise moves to the nearer end.
     * The first estimate is this node's own time.
     */
    public void recordReading(String member, long wallMillis, long roundTripNanos) {
        long now = monotonicMillis();
        long expected = now + offsetsMillis.getOrDefault(member, millis() - now);
        long latest = wallMillis + TimeUnit.NANOSECONDS.toMillis(roundTripNanos);
        offsetsMillis.put(member, clamp(expected, wallMillis, latest) - now);
        publish();
    }

    /** Returns the current time on each other clock that this node knows. Call it on the control lane. */
    public Map<String, Long> readings() {
        Map<String, Long> readings = new TreeMap<>(offsetsMillis);
        readings.replaceAll((member, offset) -> monotonicMillis() + offset);
        return readings;
    }

    /** Records another member's reading of a clock, unless this node knows that clock already. */
    public void recordIndirectReading(String member, long wallMillis, long roundTripNanos) {
        if (!member.equals(node) && !offsetsMillis.containsKey(member)) {
            recordReading(member, wallMillis, roundTripNanos);
        }
    }

    /**
     * Drops the clocks of former members. Also drops skewed clocks of members that are not connected
     * ({@code isLinked}), because outdated readings must not form a majority.
     */
    public void dropStaleReadings(Collection<String> members, Predicate<String> isLinked) {
        long min = earliestMillis() - monotonicMillis() - skewMillisMax;
        long max = latestMillis() - monotonicMillis() + skewMillisMax;
        offsetsMillis.keySet().retainAll(members);
        offsetsMillis
                .entrySet()
                .removeIf(one -> !isLinked.test(one.getKey()) && (one.getValue() < min || one.getValue() > max));
        publish();
    }

    private void publish() {
        sortedOffsetsMillis = offsetsMillis.values().stream()
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        String problem = problem();
        if (!wasSkewed && !problem.isEmpty()) {
            LOG.warn("node {}: {}", node, problem);
        }
        wasSkewed = !problem.isEmpty();
    }

    /** Returns the earliest time that it may be now (the lower median). It decides whether a key has expired. */
    public long earliestMillis() {
        return medianOrOwn(runtime.wallMillis(), monotonicMillis(), false);
    }

    /** Returns the latest time that it may be now (the upper median). A new key's time to live counts from it. */
    public long latestMillis() {
        return medianOrOwn(runtime.wallMillis(), monotonicMillis(), true);
    }

    /** Returns the time in the interval that is nearest to this node's clock. */
    public long millis() {
        return TimeUnit.MICROSECONDS.toMillis(micros());
    }

    /** Returns the same time as {@link #millis} in microseconds. */
    public long micros() {
        long ownMicros = runtime.wallMicros();
        long own = TimeUnit.MICROSECONDS.toMillis(ownMicros);
        long now = monotonicMillis();
        long correction = clamp(own, medianOrOwn(own, now, false), medianOrOwn(own, now, true)) - own;
        return ownMicros + TimeUnit.MILLISECONDS.toMicros(correction);
    }

    /** Describes the skew of this node's clock; empty if it is within the limit. */
    public String problem() {
        long own = runtime.wallMillis();
        long now = monotonicMillis();
        long ahead = own - medianOrOwn(own, now, false);
        long skew = Math.max(ahead, medianOrOwn(own, now, true) - own);
        return skew == 0
                ? ""
                : "its clock is " + skew + " ms " + (skew == ahead ? "ahead of" : "behind")
                        + " the median of the members' clocks; allowed: clock.skew-max = "
                        + skewMillisMax + " ms; synchronize the clocks";
    }

    /** Returns the lower or upper median of all clocks, or {@code own} if that is within the allowed skew of it. */
    private long medianOrOwn(long own, long now, boolean isUpperMedian) {
        long[] others = sortedOffsetsMillis;
        int rank = (others.length + (isUpperMedian ? 1 : 0)) / 2;
        // The median of all clocks has index rank. If this node's clock lies between others[rank - 1] and others[rank],
        // it is the median itself; otherwise the nearer of those two is.
        long below = rank == 0 ? Long.MIN_VALUE : now + others[rank - 1];
        long median = clamp(own, below, rank == others.length ? Long.MAX_VALUE : now + others[rank]);
        return Math.abs(median - own) > skewMillisMax ? median : own;
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(runtime.nanoTime());
    }

    private static long clamp(long value, long min, long max) {
        return Math.max(min, Math.min(value, max));
    }
}
