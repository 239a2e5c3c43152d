package io.dynamo.client.service;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Pauses connections that flood a node. Receiving and refusing a call costs CPU, so enough of them would leave none for
 * the calls that are served. The calls of a paused connection wait at their client, where they cost the node nothing.
 *
 * <p>A connection is flooding if far more of its calls are lost (refused or timed out) than served. Paused connections
 * resume a few at a time, the oldest first, and soon if no call waits. Thread: under the lock of the {@link Admission}.
 */
final class FloodControl {

    static final int LOSSES_MAX = 200;

    /** An idle node resumes a connection this often: its calls need some time to arrive. */
    static final long IDLE_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** For this time after a connection resumes, losses do not count: its backlog arrives, mostly too late. */
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A busy node resumes a connection this often, so that none starves. */
    static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BiConsumer<Object, Boolean> setPaused;
    // Lost calls minus served calls, for each connection.
    private final Map<Object, Integer> losses = new HashMap<>();
    private final Set<Object> paused = new LinkedHashSet<>();
    private long turnNanos;
    private boolean hasBacklog;

    /** {@code setPaused} pauses or resumes a connection, and does not block. */
    FloodControl(BiConsumer<Object, Boolean> setPaused) {
        this.setPaused = setPaused;
    }

    void served(Object connection) {
        losses.computeIfPresent(connection, (same, lost) -> lost == 1 ? null : lost - 1);
    }

    /** Counts a call that was refused, or that its client gave up while it waited. */
    void lost(Object connection, long nowNanos) {
        if (!hasBacklog && !paused.contains(connection) && losses.merge(connection, 1, Integer::sum) >= LOSSES_MAX) {
            losses.remove(connection);
            turnNanos = paused.isEmpty() ? nowNanos : turnNanos;
            paused.add(connection);
            setPaused.accept(connection, true);
        }
    }

    /** Resumes connections whose turn has come. Called every few milliseconds while calls wait or any is paused. */
    void tick(boolean isAnyWaiting, long nowNanos) {
        hasBacklog &= nowNanos - turnNanos < BACKLOG_NANOS;
        if (!isAnyWaiting) {
            losses.clear();
        }
        if (isAnyPaused() && nowNanos - turnNanos >= (isAnyWaiting ? TURN_NANOS : IDLE_TURN_NANOS)) {
            turnNanos = nowNanos;
            hasBacklog = true;
            for (Object oldest : paused.stream().limit(1 + paused.size() / 10).toList()) {
                paused.remove(oldest);
                setPaused.accept(oldest, false);
            }
        }
    }

    boolean isAnyPaused() {
        return !paused.isEmpty();
    }
}
