package io.dynamo.internal.operation;

import java.util.concurrent.TimeUnit;

/**
 * Limits the keys that the bulk calls of one node or client have in batches. Thread-safe.
 *
 * <p>Large batches are efficient, but a batch that times out leaves all its writes with unknown outcomes. Each call may
 * therefore batch only as many keys as it may run single operations, and all calls share an allowance beyond that. The
 * allowance starts at zero, about doubles with each round of fast batches, and is about halved by a round of slow or
 * failed ones. It outlives the calls, so it must not claim more than is known: it grows only to twice the number of
 * keys that were in batches together, and it decays while no batch runs.
 */
public final class BatchWindow {
    private static final int ALLOWANCE_MAX = 4_096;
    private static final int BYTES_MAX = 2 << 20;
    private static final long HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private double allowance;
    private int keys;
    private long bytes;
    private long idleSinceNanos;

    /**
     * Returns whether a call may add a key. A call within its own limit always may, so it never waits for another call.
     *
     * @param ownKeys the keys that the call has in batches
     * @param singleWindow the call's current limit of single operations
     */
    public synchronized boolean hasRoom(int ownKeys, int singleWindow) {
        return ownKeys < singleWindow || (keys < singleWindow + (int) allowance && bytes < BYTES_MAX);
    }

    /** Adds a key, and returns how many keys are now in batches. */
    public synchronized int enter(int entryBytes, long nowNanos) {
        if (keys == 0 && allowance > 0) {
            allowance *= StrictMath.pow(0.5, (double) (nowNanos - idleSinceNanos) / HALF_LIFE_NANOS);
        }
        bytes += entryBytes;
        return ++keys;
    }

    /** Removes a key. {@code keysAtEntry} is what {@link #enter} has returned for it. */
    public synchronized void leave(int entryBytes, int keysAtEntry, boolean hasSucceededFast, long nowNanos) {
        keys--;
        bytes -= entryBytes;
        idleSinceNanos = nowNanos;
        if (!hasSucceededFast) {
            allowance = Math.max(0, allowance - 0.5);
        } else if (allowance < Math.min(ALLOWANCE_MAX, 2 * keysAtEntry)) {
            allowance++;
        }
    }
}
