package io.dynamo.client;

import io.dynamo.internal.operation.LatencyEstimate;
import io.dynamo.spi.Address;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tracks the nodes that have paused recently, for example for garbage collection, so that a client asks another primary
 * replica (ADR 0055). An overdue call finds the first pause, and a {@link PauseProbe} the following ones. Thread-safe.
 *
 * <p>A node is <em>slow</em> for two seconds after any pause. Only the calls that may go to any primary avoid it then.
 * All calls avoid a node that <em>keeps pausing</em>: it has had two long pauses, and its probes have not yet shown a
 * recovery. Moving a last-write-wins put costs a read, and a short or single pause is not worth that.
 */
final class SlowNodes {

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long OVERDUE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    /** How long a long pause is remembered. */
    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** Calls return earlier, so that blind puts still read first while the clients return one by one. */
    private static final long AVOID_NANOS = MEMORY_NANOS - TimeUnit.SECONDS.toNanos(3);

    // Shared by all nodes: an estimate per node would adapt to that node's pauses, and never detect them.
    private final LatencyEstimate reads = new LatencyEstimate();
    private final LatencyEstimate writes = new LatencyEstimate();
    private final ConcurrentHashMap<Address, Pauses> pauses = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Address, Long> lastOverloadNanos = new ConcurrentHashMap<>();

    /** When a node was last seen in any pause and in a long one, and whether that long one had followed another. */
    private record Pauses(long lastNanos, long lastLongNanos, boolean isRepeated) {

        boolean hasLongPause(long nowNanos) {
            return nowNanos - lastLongNanos < MEMORY_NANOS;
        }
    }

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

    /** Records a pause, and returns whether the node had none on record, so that its probes have to begin. */
    boolean markSlow(Address node, long nowNanos) {
        Pauses first = new Pauses(nowNanos, nowNanos - MEMORY_NANOS, false);
        return first
                == pauses.merge(node, first, (old, ignored) -> new Pauses(nowNanos, old.lastLongNanos, old.isRepeated));
    }

    /** Records that the current pause of a slow node is long. {@code isNew} is true once for each pause. */
    void recordLongPause(Address node, long nowNanos, boolean isNew) {
        pauses.computeIfPresent(
                node,
                (key, old) -> new Pauses(nowNanos, nowNanos, isNew ? old.hasLongPause(nowNanos) : old.isRepeated));
    }

    /** Forgets a node whose pauses no longer matter, and returns whether it has none on record. */
    boolean forgetIfRecovered(Address node, long nowNanos) {
        return null
                == pauses.computeIfPresent(
                        node,
                        (key, old) -> nowNanos - old.lastNanos < SLOW_NANOS || old.hasLongPause(nowNanos) ? old : null);
    }

    boolean hasLongPause(Address node, long nowNanos) {
        Pauses known = pauses.get(node);
        return known != null && known.hasLongPause(nowNanos);
    }

    boolean isEmpty() {
        return pauses.isEmpty();
    }

    /**
     * Moves the nodes that keep pausing to the end, and returns how many others there are. It moves none unless at least
     * half of the nodes work, so that overload or a rolling restart does not send the whole load to one node.
     */
    int demoteThoseThatKeepPausing(List<Address> nodes, Predicate<Address> isDown, long nowNanos) {
        if (isEmpty()) {
            return nodes.size();
        }
        List<Address> pausing =
                nodes.stream().filter(node -> keepsPausing(node, nowNanos)).toList();
        if (2 * nodes.stream().filter(isDown.or(pausing::contains)).count() > nodes.size()) {
            return nodes.size();
        }
        nodes.removeAll(pausing);
        nodes.addAll(pausing);
        return nodes.size() - pausing.size();
    }

    private boolean keepsPausing(Address node, long nowNanos) {
        Pauses known = pauses.get(node);
        return known != null && known.isRepeated && nowNanos - known.lastLongNanos < AVOID_NANOS;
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

    /** Returns the time from the last pause of a node to the given time; {@code Long.MAX_VALUE} if it has none. */
    long nanosSincePause(Address node, long nowNanos) {
        Pauses known = pauses.get(node);
        return known == null ? Long.MAX_VALUE : nowNanos - known.lastNanos;
    }

    void keepOnly(Collection<Address> nodes) {
        pauses.keySet().retainAll(nodes);
    }
}
