package io.dynamo.transport.service;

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
 * <p>A connection is paused once its lost calls (refused or cancelled) exceed its served calls by {@link #LOSSES_MAX}.
 * Paused connections resume a tenth at a time, the oldest first, and more often while no call waits in the queue of
 * {@link Admission}. Thread: under the lock of that class.
 */
final class FloodControl {

    static final int LOSSES_MAX = 200;

    /** The interval between resumptions while no call waits. It gives the resumed calls time to arrive. */
    static final long IDLE_RESUME_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long losses are ignored after a resumption, because the calls held back meanwhile have mostly expired. */
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The interval between resumptions while calls wait, so that no connection starves. */
    static final long BUSY_RESUME_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BiConsumer<Object, Boolean> setPaused;
    // Lost calls minus served calls, for each connection.
    private final Map<Object, Integer> losses = new HashMap<>();
    private final Set<Object> paused = new LinkedHashSet<>();
    /** When connections were last resumed, or when the first one was paused. */
    private long lastResumeNanos;

    /** Whether connections were resumed less than {@link #BACKLOG_NANOS} ago. */
    private boolean hasBacklog;

    /** {@code setPaused} pauses or resumes a connection, and does not block. */
    FloodControl(BiConsumer<Object, Boolean> setPaused) {
        this.setPaused = setPaused;
    }

    void recordServed(Object connection) {
        losses.computeIfPresent(connection, (same, lost) -> lost == 1 ? null : lost - 1);
    }

    void forgetLosses(Object connection) {
        losses.remove(connection);
    }

    /** Counts a call that was refused, or that its client gave up while it waited. */
    void recordLost(Object connection, long nowNanos) {
        if (!hasBacklog && !paused.contains(connection) && losses.merge(connection, 1, Integer::sum) >= LOSSES_MAX) {
            losses.remove(connection);
            lastResumeNanos = paused.isEmpty() ? nowNanos : lastResumeNanos;
            paused.add(connection);
            setPaused.accept(connection, true);
        }
    }

    /** Resumes connections whose turn has come. Called every few milliseconds while calls wait or any is paused. */
    void tick(boolean isAnyWaiting, long nowNanos) {
        hasBacklog &= nowNanos - lastResumeNanos < BACKLOG_NANOS;
        if (!isAnyWaiting) {
            losses.clear();
        }
        if (isAnyPaused() && nowNanos - lastResumeNanos >= (isAnyWaiting ? BUSY_RESUME_NANOS : IDLE_RESUME_NANOS)) {
            lastResumeNanos = nowNanos;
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
