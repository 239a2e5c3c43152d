package io.dynamo.internal.operation;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits concurrent asynchronous writes: a fair semaphore with a bounded queue (ADR 0065). A write that waits here
 * can still be rejected as not applied. One that times out at a replica has an unknown outcome.
 *
 * <p>Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // requests are compared by identity
public final class WriteWindow {
    /** A write is rejected at once if the queueing delay exceeds its longest wait divided by this. */
    private static final int BACKLOG_DIVISOR = 2;

    /** The number of writes that are always admitted, and the number of permits in a warm process. */
    public static final int WRITES_MIN = 256;

    /** The number of writes that a new process sends at once. It is slow until its code is compiled. */
    static final int COLD_PERMITS = 16;

    public static final String REFUSAL = "the write was not sent, because too many asynchronous writes are queued:"
            + " start fewer at once, raise the timeout, or retry later";

    private static final int RELEASES_PER_NEW_PERMIT = 8;

    private final NodeRuntime runtime;
    private final OperationLimit limit;
    private final int initialPermits;
    /** The queued requests with their arrival times, oldest first. */
    private final Map<CompletableFuture<Boolean>, Long> queue = new LinkedHashMap<>();

    private int running;
    private long released;

    WriteWindow(NodeRuntime runtime, OperationLimit limit, int initialPermits) {
        this.runtime = runtime;
        this.limit = limit;
        this.initialPermits = initialPermits;
    }

    /** Requests a permit. The future reports whether it was granted in time; if so, {@link #release} must follow. */
    synchronized CompletableFuture<Boolean> acquire(long waitNanos) {
        if (queue.isEmpty() && hasPermit()) {
            running++;
            return CompletableFuture.completedFuture(true);
        }
        if (running + queue.size() >= WRITES_MIN
                && (limit.isOverHalfFull() || delayNanos() > waitNanos / BACKLOG_DIVISOR)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> permit = new CompletableFuture<>();
        queue.put(permit, runtime.nanoTime());
        NodeRuntime.Cancellable timer = runtime.schedule(Math.max(0, waitNanos), () -> permit.complete(false));
        var unused = permit.whenComplete((isGranted, failure) -> {
            timer.cancel();
            synchronized (this) {
                queue.remove(permit);
            }
        });
        return permit;
    }

    public void release() {
        synchronized (this) {
            running--;
            released++;
        }
        for (var next = takeNext(); next != null; next = takeNext()) {
            if (!next.complete(true)) {
                // Its wait has just ended.
                synchronized (this) {
                    running--;
                }
            }
        }
    }

    private synchronized @Nullable CompletableFuture<Boolean> takeNext() {
        if (queue.isEmpty() || !hasPermit()) {
            return null;
        }
        CompletableFuture<Boolean> next = queue.keySet().iterator().next();
        queue.remove(next);
        running++;
        return next;
    }

    private boolean hasPermit() {
        return running < Math.min(WRITES_MIN, initialPermits + released / RELEASES_PER_NEW_PERMIT);
    }

    /** Returns how long the oldest request has been queued. */
    private long delayNanos() {
        return queue.isEmpty()
                ? 0
                : runtime.nanoTime() - queue.values().iterator().next();
    }
}
