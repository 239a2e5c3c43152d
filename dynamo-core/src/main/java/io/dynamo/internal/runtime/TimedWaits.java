package io.dynamo.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Waits for futures with a time limit, but sets a timer only for the few waits that last. Setting and cancelling one for
 * each call took a fifth of the CPU time of a virtual thread's get. Thread-safe.
 */
final class TimedWaits {
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Runs on the JDK's shared thread for delays, which outlives the node. */
    private final Executor later = CompletableFuture.delayedExecutor(SWEEP_NANOS, TimeUnit.NANOSECONDS, Runnable::run);

    /** The newest of the waits that have begun since the last sweep. */
    private final AtomicReference<@Nullable Wait> newest = new AtomicReference<>();

    /** Completes when the awaited future has, or when the limit has passed. */
    private static final class Wait extends CompletableFuture<@Nullable Void> {
        final long startNanos = System.nanoTime();
        final long limitNanos;

        @Nullable
        Wait older;

        Wait(long limitNanos) {
            this.limitNanos = limitNanos;
        }
    }

    /** Does the same as {@link CompletableFuture#get(long, TimeUnit)}. */
    <T> T get(CompletableFuture<T> future, long limitNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (future.isDone() || limitNanos <= 2 * SWEEP_NANOS) {
            return future.get(limitNanos, TimeUnit.NANOSECONDS);
        }
        Wait wait = new Wait(limitNanos);
        Wait older;
        do {
            older = newest.get();
            wait.older = older;
        } while (!newest.compareAndSet(older, wait));
        if (older == null) {
            later.execute(this::sweep);
        }
        var _ = future.handle((_, _) -> wait.complete(null));
        try {
            wait.get();
        } finally {
            wait.complete(null); // after an interrupt, it needs no timer either
        }
        return future.get(0, TimeUnit.NANOSECONDS);
    }

    private void sweep() {
        for (Wait wait = newest.getAndSet(null); wait != null; ) {
            if (!wait.isDone()) {
                long leftNanos = wait.limitNanos - (System.nanoTime() - wait.startNanos);
                var _ = wait.completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS);
            }
            // A wait that lasts must not keep the older ones in memory.
            Wait older = wait.older;
            wait.older = null;
            wait = older;
        }
    }
}
