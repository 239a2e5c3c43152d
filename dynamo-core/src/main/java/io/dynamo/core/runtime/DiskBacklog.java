package io.dynamo.core.runtime;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.concurrent.TimeUnit;

/**
 * Tracks how long requests wait in the lanes behind disk reads, and decides which have waited too long (ADR 0042).
 * Thread-safe: concurrent updates may lose a sample, which is harmless.
 */
public final class DiskBacklog {

    // A read waits three times: to begin, at the replica, and with the response. These waits and two disk reads should
    // fit into half of its timeout, after which it is resent.
    private static final int WAIT_DIVISOR = 10;
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeRuntime runtime;
    private final ReadLatency latency;
    private volatile long longestNanos;
    private volatile long recordedNanos;
    private volatile long firstLongWaitNanos;
    private volatile long lastLongWaitNanos;

    DiskBacklog(NodeRuntime runtime, ReadLatency latency) {
        this.runtime = runtime;
        this.latency = latency;
        this.lastLongWaitNanos = runtime.nanoTime() - HOLD_NANOS;
    }

    /** Records the wait of a new request, and returns whether it has enough time left to begin. */
    public boolean admit(long waitedNanos, long timeoutNanos, boolean isWrite) {
        if (!latency.isSlow()) {
            return waitedNanos <= timeoutNanos;
        }
        if (waitedNanos > waitNanos()) {
            recordedNanos = runtime.nanoTime();
            longestNanos = waitedNanos;
        }
        // Most writes follow a read of their key, which a refusal would waste.
        long limitNanos = timeoutNanos / WAIT_DIVISOR;
        return waitedNanos <= timeoutNanos && (isWrite || waitedNanos <= limitNanos || recordLongWait() <= limitNanos);
    }

    /** Returns for how long such waits have occurred. The queue behind a single pause or scan is gone at once. */
    private long recordLongWait() {
        long now = runtime.nanoTime();
        if (now - lastLongWaitNanos >= HOLD_NANOS) {
            firstLongWaitNanos = now;
        }
        lastLongWaitNanos = now;
        return now - firstLongWaitNanos;
    }

    /** Returns the longest recent wait; 0 if the disk is fast. */
    public long waitNanos() {
        return latency.isSlow() && runtime.nanoTime() - recordedNanos < HOLD_NANOS ? longestNanos : 0;
    }
}
