package io.dynamo.core.admission;

import io.dynamo.core.metrics.LatencyHistogram;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Throttles background work by the latency of client requests (the admission controller of Dynamo §6.5). It computes
 * the <em>share</em>, the fraction of its configured rate that background work may use. After each step of one second,
 * the share halves if the p99 latency was above its target, and otherwise grows by 1/8. It is never 0, so repairs
 * finish even under load. Nodes exchange their shares in heartbeats, and each applies the smallest.
 *
 * <p>Recomputes the share on demand, and needs no timer. Thread-safe.
 */
public final class BackgroundThrottle {

    /** The smallest share, however long requests take. */
    public static final double SHARE_MIN = 1.0 / 16;

    /** The share of a node that has just started. */
    public static final double SHARE_INITIAL = 1.0 / 4;

    private static final double GROWTH = 1.0 / 8;
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A step with no more requests than this never counts as slow. */
    private static final int FEW_REQUESTS = 10;

    private final NodeRuntime runtime;
    private final LatencyHistogram latencyHistogram;
    private final long latencyMaxNanos;
    private final Supplier<RoutingTable> routing;
    private final AtomicReference<Step> last;

    /** The state at the end of a step, with the counts of the histogram at that time. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Step(long atNanos, long[] counted, long p99Nanos, double share) {}

    /**
     * @param latencyMaxNanos the target for p99
     * @param routing the members, whose heartbeats carry their shares
     */
    public BackgroundThrottle(
            NodeRuntime runtime, NodeStats stats, long latencyMaxNanos, Supplier<RoutingTable> routing) {
        this.runtime = runtime;
        this.latencyHistogram = stats.loadHistogram();
        this.latencyMaxNanos = latencyMaxNanos;
        this.routing = routing;
        this.last = new AtomicReference<>(new Step(runtime.nanoTime(), latencyHistogram.snapshot(), 0, SHARE_INITIAL));
    }

    /** Returns the share for work that is about to be done, from {@link #SHARE_MIN} to 1. */
    double share() {
        return Math.min(ownShare(), othersShare());
    }

    /** Returns the share that this node's requests allow, which its heartbeats advertise. */
    public double ownShare() {
        Step before = last();
        long now = runtime.nanoTime();
        if (now - before.atNanos() >= STEP_NANOS) {
            long[] counted = latencyHistogram.snapshot();
            long p99Nanos = LatencyHistogram.p99(before.counted(), counted, FEW_REQUESTS);
            double share = p99Nanos > latencyMaxNanos
                    ? Math.max(SHARE_MIN, before.share() / 2)
                    : Math.min(1, before.share() + GROWTH);
            last.compareAndSet(before, new Step(now, counted, p99Nanos, share));
        }
        return last().share();
    }

    /**
     * Returns the smallest share of the other members: a node without requests cannot see how its work affects others.
     */
    private double othersShare() {
        double least = 1;
        for (Peer peer : Objects.requireNonNull(routing.get()).members()) {
            least = Math.min(least, Math.max(SHARE_MIN, peer.backgroundShare()));
        }
        return least;
    }

    private Step last() {
        return Objects.requireNonNull(last.get());
    }

    /** Returns the state after the last step, for metrics. */
    public Stats stats() {
        Step step = last();
        return new Stats(Math.min(step.share(), othersShare()), step.p99Nanos());
    }

    /**
     * The state of the throttle.
     *
     * @param share the share of its rate that background work gets
     * @param p99Nanos p99 of the last step; 0 if there were too few requests
     */
    public record Stats(double share, long p99Nanos) {}
}
