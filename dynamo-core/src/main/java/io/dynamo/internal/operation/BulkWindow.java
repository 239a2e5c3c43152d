package io.dynamo.internal.operation;

import java.util.concurrent.TimeUnit;

/**
 * Limits the operations that a bulk call has in flight. Not thread-safe, except for {@link #leave}.
 *
 * <p>No fixed limit suits every cluster and value size. As in TCP's congestion control, the call's <em>own</em> window
 * grows a little with each success, and is halved with each retry.
 *
 * <p>Batches need far more keys to be efficient, but one that times out leaves all its writes with unknown outcomes. So
 * the calls of a node or client share an {@link Allowance} beyond their own windows.
 */
public final class BulkWindow {
    /** Half as many as the application's other writes may have. */
    private static final int OWN_KEYS_MAX = RequestWindow.WRITES_MIN / 2;

    private static final int OWN_KEYS_INITIAL = 32;
    private static final int PROBE_KEYS = 8;
    private static final double GROWTH = 1.0 / 8;

    /** An operation is fast if it takes less than a quarter of the timeout. */
    private static final int FAST_DIVISOR = 4;

    private final Allowance shared;
    private final int ownMax;
    private final long timeoutNanos;
    private double own;
    private boolean isThrottled;

    private BulkWindow(Allowance shared, int initial, int ownMax, long timeoutNanos) {
        this.shared = shared;
        this.own = initial;
        this.ownMax = ownMax;
        this.timeoutNanos = timeoutNanos;
    }

    /** Reads start at full speed: one that times out is simply retried, whereas a write gets an unknown outcome. */
    public static BulkWindow forReads(Environment environment, long timeoutNanos) {
        return new BulkWindow(environment.bulkReads, OWN_KEYS_MAX, OWN_KEYS_MAX, timeoutNanos);
    }

    public static BulkWindow forWrites(Environment environment, long timeoutNanos) {
        return new BulkWindow(environment.bulkWrites, OWN_KEYS_INITIAL, OWN_KEYS_MAX, timeoutNanos);
    }

    /** Returns a window for a caller that has chosen its size. It only shrinks after a retry. */
    public static BulkWindow ofSize(int keys, long timeoutNanos) {
        return new BulkWindow(new Allowance(), keys, keys, timeoutNanos);
    }

    /** Returns whether the call may start another operation. Within its own window, it never waits for another call. */
    public boolean hasRoom(int inFlight) {
        return inFlight < (int) own || (!isThrottled && shared.hasRoom((int) own));
    }

    /** Counts an operation, and returns what {@link #leave} needs. */
    public Entry enter(int keyBytes, int valueBytes, long nowNanos) {
        // Shrinks the window for large values, so that half of the byte limit remains for other writes.
        own = Math.min(own, 1 + OperationLimit.BYTES_MAX / 2.0 / (valueBytes + 1.0));
        long bytes = (long) keyBytes + valueBytes;
        return new Entry(bytes, shared.enter(bytes, nowNanos), nowNanos);
    }

    /** An operation in flight. {@code keysAtEntry} is the number of all calls' operations when it began. */
    public record Entry(long bytes, int keysAtEntry, long startNanos) {}

    /** Ends an operation. Call it at once: other calls need the room, even if this one waits for its source. */
    public void leave(Entry entry, boolean hasSucceeded, long nowNanos) {
        shared.leave(entry, hasSucceeded && nowNanos - entry.startNanos < timeoutNanos / FAST_DIVISOR, nowNanos);
    }

    public void onSuccess() {
        own = Math.min(ownMax, own + GROWTH);
        isThrottled &= own < Math.min(ownMax, OWN_KEYS_INITIAL);
    }

    /** Halves the window. The call gets no allowance until it has recovered. */
    public void onRetry() {
        own = Math.max(1, own / 2);
        isThrottled = true;
    }

    /** Widens a window that a few unreachable keys may have filled, to probe whether others can still succeed. */
    public void probe() {
        own = Math.max(own, PROBE_KEYS);
    }

    /**
     * The operations that the bulk calls of a node or client may have beyond their own windows. Thread-safe.
     *
     * <p>It starts at zero, about doubles with each round of fast operations, and is about halved by a round of slow or
     * failed ones. It outlives the calls, so it must not claim more than is known: it grows only to twice the number of
     * operations that were in flight together, and it decays while none runs.
     */
    static final class Allowance {
        private static final int KEYS_MAX = 4_096;
        private static final int BYTES_MAX = 2 << 20;
        private static final long HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(10);

        private double allowed;
        private int keys;
        private long bytes;
        private long idleSinceNanos;

        private synchronized boolean hasRoom(int own) {
            return keys < own + (int) allowed && bytes < BYTES_MAX;
        }

        private synchronized int enter(long entryBytes, long nowNanos) {
            if (keys == 0 && allowed > 0) {
                allowed *= StrictMath.pow(0.5, (double) (nowNanos - idleSinceNanos) / HALF_LIFE_NANOS);
            }
            bytes += entryBytes;
            return ++keys;
        }

        private synchronized void leave(Entry entry, boolean hasSucceededFast, long nowNanos) {
            keys--;
            bytes -= entry.bytes;
            idleSinceNanos = nowNanos;
            if (!hasSucceededFast) {
                allowed = Math.max(0, allowed - 0.5);
            } else if (allowed < Math.min(KEYS_MAX, 2 * entry.keysAtEntry)) {
                allowed++;
            }
        }
    }
}
