package io.dynamo.client;

import io.dynamo.internal.operation.LatencyEstimate;
import io.dynamo.spi.Address;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the nodes that have paused recently, so that a client asks another owner (ADR 0055). A node stays slow for two
 * seconds even if it answers, since pauses come in series. Thread-safe.
 */
final class SlowNodes {

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long OVERDUE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    // These cover all nodes. An estimate for each node would learn its pauses, and never find them overdue.
    private final LatencyEstimate reads = new LatencyEstimate();
    private final LatencyEstimate writes = new LatencyEstimate();
    private final ConcurrentHashMap<Address, Long> markedNanos = new ConcurrentHashMap<>();

    void addLatency(boolean isWrite, long nanos) {
        (isWrite ? writes : reads).add(nanos);
    }

    /** Returns the time after which a call is overdue; never, before the first answer. */
    long overdueNanos(boolean isWrite) {
        long estimate = (isWrite ? writes : reads).overdueNanos();
        return estimate == 0 ? Long.MAX_VALUE : Math.max(OVERDUE_NANOS_MIN, estimate);
    }

    /**
     * Returns whether an overdue call shows that its node has paused. A node that answers other calls is only busy. If the
     * timer is late, the client itself has paused, and the answer may be waiting in its socket.
     */
    static boolean isPause(long overdueNanos, long silentNanos, long timerLateNanos) {
        return silentNanos >= overdueNanos && timerLateNanos < overdueNanos / 2;
    }

    void mark(Address node, long nowNanos) {
        markedNanos.put(node, nowNanos);
    }

    boolean isSlow(Address node, long nowNanos) {
        return ageNanos(node, nowNanos) < SLOW_NANOS;
    }

    /**
     * Moves the first owner to the end if it is slow, unless another one has paused since. Avoiding all slow owners would
     * send the whole load of a busy cluster to one node.
     */
    void avoid(List<Address> owners, long nowNanos) {
        long age = ageNanos(owners.get(0), nowNanos);
        if (age < SLOW_NANOS && owners.stream().noneMatch(other -> ageNanos(other, nowNanos) < age)) {
            Collections.rotate(owners, -1);
        }
    }

    private long ageNanos(Address node, long nowNanos) {
        Long marked = markedNanos.get(node);
        return marked == null ? Long.MAX_VALUE : nowNanos - marked;
    }

    void keepOnly(Collection<Address> nodes) {
        markedNanos.keySet().retainAll(nodes);
    }
}
