package io.dynamo.client;

import io.dynamo.internal.operation.LatencyEstimate;
import io.dynamo.spi.Address;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the nodes that have paused recently, for example for garbage collection, so that a client asks another primary
 * replica. A node counts as slow for two seconds even if it answers, since pauses come in series. Thread-safe.
 */
final class SlowNodes {

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long OVERDUE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    // Shared by all nodes: an estimate per node would adapt to that node's pauses, and never detect them.
    private final LatencyEstimate reads = new LatencyEstimate();
    private final LatencyEstimate writes = new LatencyEstimate();
    private final ConcurrentHashMap<Address, Long> lastPauseNanos = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Address, Long> lastOverloadNanos = new ConcurrentHashMap<>();

    void addLatency(boolean isWrite, long nanos) {
        (isWrite ? writes : reads).add(nanos);
    }

    /** Returns the latency above which a call is overdue; {@code Long.MAX_VALUE} before the first sample. */
    long overdueNanos(boolean isWrite) {
        long estimate = (isWrite ? writes : reads).overdueNanos();
        return estimate == 0 ? Long.MAX_VALUE : Math.max(OVERDUE_NANOS_MIN, estimate);
    }

    /**
     * Returns whether an overdue call shows that its node has paused. A node that answers other calls is only busy. If
     * the timer is late, the client itself has paused, and the answer may be waiting in its socket.
     */
    static boolean isPause(long overdueNanos, long unresponsiveNanos, long timerLateNanos) {
        return unresponsiveNanos >= overdueNanos && timerLateNanos < overdueNanos / 2;
    }

    void markSlow(Address node, long nowNanos) {
        lastPauseNanos.put(node, nowNanos);
    }

    /** Records that a node has refused a call as overloaded, and returns whether another has recently done so too. */
    boolean recordOverload(Address node, long nowNanos) {
        lastOverloadNanos.put(node, nowNanos);
        lastOverloadNanos.values().removeIf(nanos -> nowNanos - nanos >= SLOW_NANOS);
        return lastOverloadNanos.size() > 1;
    }

    boolean isSlow(Address node, long nowNanos) {
        return nanosSincePause(node, nowNanos) < SLOW_NANOS;
    }

    /**
     * Moves the first primary to the end if it is slow and no other has paused more recently. So at most one is
     * avoided: avoiding all slow primaries would send the whole load of a busy cluster to one node.
     */
    void demoteFirstIfSlow(List<Address> primaries, long nowNanos) {
        long age = nanosSincePause(primaries.get(0), nowNanos);
        if (age < SLOW_NANOS && primaries.stream().noneMatch(other -> nanosSincePause(other, nowNanos) < age)) {
            Collections.rotate(primaries, -1);
        }
    }

    private long nanosSincePause(Address node, long nowNanos) {
        Long marked = lastPauseNanos.get(node);
        return marked == null ? Long.MAX_VALUE : nowNanos - marked;
    }

    void keepOnly(Collection<Address> nodes) {
        lastPauseNanos.keySet().retainAll(nodes);
    }
}
