package io.dynamo.core.admission;

import io.dynamo.core.metrics.LatencyHistogram;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.spi.NodeRuntime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The admission controller for background work (Dynamo §6.5): adapts its share of the configured rate to the latency of
 * requests. The rules are in the package's description. The share is never 0, so repairs finish even under load.
 *
 * <p>Recomputes the share on demand, and needs no timer. Thread-safe.
 */
public final class BackgroundThrottle {

    /** The smallest share, however long requests take. */
    public static final double SHARE_MIN = 1.0 / 256;

    /** The initial share, as the effect of the work on requests is not known yet. */
    public static final double BEGIN = 1.0 / 32;

    private static final double GROWTH = 1.5;
    /** The most that the share grows in one step; growing by half could overload a busy machine. */
    static final double GROWTH_MAX = BEGIN;
    /** The growth near the share that proved too high last time. */
    private static final double CAREFUL_GROWTH = 1.1;
    /**
     * How much longer than the baseline requests may take. Well below 2, as each step beyond the limit is noticed only
     * afterwards.
     */
    private static final double NOTICED = 1.3;
    /**
     * The inverse weight of a step with background work in the baseline's average. The p99 of a single step is noisy.
     */
    private static final int LEARNT = 8;
    /** The same for a step without work, which is longer. */
    private static final int LEARNT_IN_PAUSE = 2;
    /**
     * The baseline rises only slowly, doubling in about 90 s: otherwise the effect of the work itself would become the
     * baseline.
     */
    private static final double FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(120);

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A node that has not asked for a share for this long counts as doing no background work. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The length of a step while no node does background work. */
    private static final long PAUSE_STEP_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Longer than it takes a heartbeat to report that another member does background work. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** A step with fewer requests has no meaningful p99. */
    private static final int FEW = 50;
    /** The number of requests in a step; with fewer, chance alone would halve the share again and again. */
    private static final int ENOUGH = 1_000;
    /** With fewer requests a step ends after this time. */
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A latency up to this never counts as slow. */
    private static final long UNNOTICED_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private final NodeRuntime runtime;
    private final LatencyHistogram latencyHistogram;
    private final long latencyMaxNanos;
    private final Supplier<RoutingTable> routing;
    private final AtomicReference<Step> last;
    private volatile long workedNanos;
    // When some member, or this node, was last seen to do background work.
    private volatile long seenNanos;

    /**
     * The state after a step.
     *
     * @param owners the digest of the owners for which the baseline counts
     * @param atNanos when the histogram was last read
     * @param sinceNanos when the last step ended
     * @param counted the histogram at that time
     * @param baselineNanos the baseline: p99 without background work; 0 if unknown
     * @param p99Nanos p99 of the last step; 0 if there were too few requests
     * @param tooMuch the share that proved too high last time; 1 if unknown
     * @param wasSlow whether too many requests were slow in the last step, which may be chance or a pause of the
     *     process
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Step(
            long owners,
            long atNanos,
            long sinceNanos,
            long[] counted,
            long baselineNanos,
            long p99Nanos,
            double share,
            double tooMuch,
            boolean wasSlow) {

        static Step beginning(long owners, long now, long[] counted, long baselineNanos, long p99Nanos) {
            return new Step(owners, now, now, counted, baselineNanos, p99Nanos, BEGIN, 1, false);
        }

        Step again(long now) {
            return new Step(owners, now, sinceNanos, counted, baselineNanos, p99Nanos, share, tooMuch, wasSlow);
        }

        /**
         * Grows fast below the share that proved too high last time, and slowly near it, where each step may slow
         * requests down.
         */
        double grown() {
            double factor = share * GROWTH < tooMuch || share > tooMuch ? GROWTH : CAREFUL_GROWTH;
            return Math.min(share * factor, share + GROWTH_MAX);
        }
    }

    /**
     * @param latencyMaxNanos the absolute limit for p99
     * @param routing the members, whose heartbeats carry their shares
     */
    public BackgroundThrottle(
            NodeRuntime runtime, NodeStats stats, long latencyMaxNanos, Supplier<RoutingTable> routing) {
        this.runtime = runtime;
        this.latencyHistogram = stats.loadHistogram();
        this.latencyMaxNanos = latencyMaxNanos;
        this.routing = routing;
        long now = runtime.nanoTime();
        this.workedNanos = now - QUIET_NANOS;
        this.seenNanos = now - QUIET_NANOS;
        this.last = new AtomicReference<>(Step.beginning(owners(), now, latencyHistogram.counted(), 0, 0));
    }

    /**
     * Returns the share for work that is about to be done.
     *
     * @return from {@link #SHARE_MIN} to 1
     */
    double share() {
        long now = runtime.nanoTime();
        workedNanos = now;
        return Math.min(own(now), othersShare());
    }

    /** Returns the share that this node's requests allow, whichever node does the work. */
    private double own(long now) {
        Step before = last();
        boolean isFirst = isQuiet(now);
        seenNanos = now;
        if (isFirst || now - before.atNanos() >= LOOK_NANOS) {
            last.compareAndSet(
                    before,
                    before.owners() != owners()
                            ? withOtherOwners(before, now)
                            : isFirst ? first(before, now) : step(before, now));
        }
        return last().share();
    }

    private boolean isQuiet(long now) {
        return now - seenNanos >= QUIET_NANOS;
    }

    /**
     * Returns the smallest share of the other members: a node without requests cannot see how its work affects others.
     */
    private double othersShare() {
        double least = 1;
        for (Peer peer : members()) {
            least = Math.min(least, Math.max(SHARE_MIN, peer.background().share()));
        }
        return least;
    }

    private Peer[] members() {
        return Objects.requireNonNull(routing.get()).members();
    }

    private long owners() {
        return Objects.requireNonNull(routing.get()).digest();
    }

    /**
     * Resets the baseline, as requests now go to other nodes and may take longer even without background work. At first
     * some requests are refused and repeated, so the new baseline begins one measurement later.
     */
    private Step withOtherOwners(Step before, long now) {
        long owners = before.baselineNanos() == 0 ? owners() : before.owners();
        return Step.beginning(owners, now, latencyHistogram.counted(), 0, 0);
    }

    /**
     * Returns the share that heartbeats advertise: the one that this node's own requests allow. With few requests that
     * is 1; while no node does background work it is {@link #BEGIN}.
     */
    public Handshake.Background advertised() {
        long now = runtime.nanoTime();
        boolean isWorking = now - workedNanos < IDLE_NANOS;
        boolean isAnyWorking = isWorking;
        for (Peer peer : members()) {
            isAnyWorking |= peer.background().isWorking();
        }
        if (!isAnyWorking) {
            Step before = last();
            if (before.owners() != owners()) {
                last.compareAndSet(before, withOtherOwners(before, now));
            } else if (isQuiet(now) && before.atNanos() - seenNanos <= 0) {
                // From here on there is no background work: a new baseline begins.
                last.compareAndSet(
                        before,
                        Step.beginning(before.owners(), now, latencyHistogram.counted(), before.baselineNanos(), 0));
            } else if (isQuiet(now) && now - before.atNanos() >= PAUSE_STEP_NANOS) {
                Step next = first(before, now);
                // With too few requests the step continues.
                last.compareAndSet(before, next.p99Nanos() == 0 ? before.again(now) : next);
            }
            return new Handshake.Background(BEGIN, false);
        }
        double share = own(now);
        return new Handshake.Background(last().p99Nanos() == 0 ? 1 : share, isWorking);
    }

    private Step last() {
        return Objects.requireNonNull(last.get());
    }

    /** Ends a step without background work, which gives the baseline. */
    private Step first(Step before, long now) {
        long[] counted = latencyHistogram.counted();
        long p99 = LatencyHistogram.p99(before.counted(), counted, FEW);
        return Step.beginning(
                before.owners(),
                now,
                counted,
                p99 == 0 ? before.baselineNanos() : baselineNanos(before, now, p99, LEARNT_IN_PAUSE),
                p99);
    }

    private Step step(Step before, long now) {
        long[] counted = latencyHistogram.counted();
        long p99 = LatencyHistogram.p99(before.counted(), counted, FEW);
        // At most twice the share that was actually used: a member that limits it may stop doing so at any time.
        double most = Math.min(1, 2 * Math.min(before.share(), othersShare()));
        if (p99 == 0) {
            return new Step(before.owners(), now, now, counted, before.baselineNanos(), 0, most, 1, false);
        }
        long requests = LatencyHistogram.count(before.counted(), counted, 0);
        long tooLong = LatencyHistogram.count(before.counted(), counted, mayTakeNanos(before.baselineNanos()));
        boolean isDue = requests >= ENOUGH || now - before.sinceNanos() >= STEP_NANOS;
        boolean isTooMuch = 100 * tooLong > (isDue ? requests : ENOUGH);
        if (!isDue && !isTooMuch) {
            return before.again(now);
        }
        long quiet = baselineNanos(before, now, p99, LEARNT);
        if (isTooMuch && !before.wasSlow()) {
            return new Step(
                    before.owners(),
                    now,
                    now,
                    counted,
                    quiet,
                    p99,
                    Math.min(most, before.share()),
                    before.tooMuch(),
                    true);
        }
        double share = isTooMuch ? Math.max(SHARE_MIN, before.share() / 2) : Math.min(most, before.grown());
        double tooMuch = isTooMuch ? before.share() : before.share() > before.tooMuch() ? 1 : before.tooMuch();
        return new Step(before.owners(), now, now, counted, quiet, p99, share, tooMuch, isTooMuch);
    }

    /**
     * Updates the baseline: it falls to a lower p99 gradually, and rises slowly towards a higher one, so it adapts to a
     * change of load.
     */
    private static long baselineNanos(Step before, long now, long p99Nanos, int learnt) {
        long known = before.baselineNanos();
        if (known == 0) {
            return p99Nanos;
        }
        double forgotten = 1 + (now - before.sinceNanos()) / FORGOTTEN_NANOS;
        return p99Nanos < known ? known - (known - p99Nanos) / learnt : Math.min((long) (known * forgotten), p99Nanos);
    }

    private long mayTakeNanos(long baselineNanos) {
        long noticed = Math.max(UNNOTICED_NANOS, (long) (NOTICED * baselineNanos));
        return baselineNanos == 0 ? latencyMaxNanos : Math.min(latencyMaxNanos, noticed);
    }

    /** Returns the state after the last step, for metrics. */
    public Stats stats() {
        Step step = last();
        return new Stats(Math.min(step.share(), othersShare()), step.p99Nanos(), step.baselineNanos());
    }

    /**
     * The state of the throttle.
     *
     * @param share the share of its rate that background work gets
     * @param p99Nanos p99 of the last step; 0 if there were too few requests
     * @param baselineNanos p99 without background work; 0 if unknown
     */
    public record Stats(double share, long p99Nanos, long baselineNanos) {}
}
