package io.dynamo.internal.operation;

import io.dynamo.internal.runtime.Threads;
import io.dynamo.spi.ByteStore.Siblings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reserves heap for the documents that one remote call decodes (ADR 0045). A call that finds no room drops what it has
 * read, waits, and starts again. All nodes in a process share one budget, because they share the heap. Thread-safe.
 */
public final class HeapReservation {
    /** In encoded bytes. A decoded document of tiny fields needs 50 times as much heap. */
    static final int BUDGET = (int) Math.min(Runtime.getRuntime().maxMemory() / 128, Integer.MAX_VALUE);
    /** What a call may decode without reserving it. A node runs at most 1,000 calls at once. */
    static final int EXEMPT = BUDGET / 1_000;

    private static final Semaphore ROOM = new Semaphore(BUDGET);
    // One thread waits on behalf of all calls, in order of arrival.
    private static final Executor WAITING = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Threads.daemons("dynamo-heap"));

    private int held;
    private boolean isReleased;

    private HeapReservation(int held) {
        this.held = held;
    }

    /** Runs a call, and repeats it if {@link #cover} finds no room. The call must not cover anything once it has written. */
    public static <T> CompletionStage<T> run(Function<HeapReservation, CompletionStage<T>> call) {
        return new HeapReservation(0).attempt(call);
    }

    private <T> CompletionStage<T> attempt(Function<HeapReservation, CompletionStage<T>> call) {
        return Failures.attempt(() -> call.apply(this))
                .whenComplete((result, failure) -> release())
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof NoRoomException full
                        ? CompletableFuture.runAsync(() -> ROOM.acquireUninterruptibly(full.wanted), WAITING)
                                .thenCompose(acquired -> new HeapReservation(full.wanted).attempt(call))
                        : CompletableFuture.failedStage(failure));
    }

    /** Covers the values and the remains of a read, and returns it. */
    public Siblings cover(Siblings read) {
        cover(read.values().stream().mapToLong(one -> one.bytes().remaining()).sum()
                + read.remains().stream().mapToLong(one -> one.length).sum());
        return read;
    }

    /** Grows this reservation to a size, or aborts the attempt. A call that exceeds the budget takes all of it. */
    public synchronized void cover(long bytes) {
        if (Math.min(bytes, BUDGET) > Math.max(held, EXEMPT)) {
            // The margin limits the number of attempts on a growing document.
            int wanted = (int) Math.min(bytes + bytes / 4, BUDGET);
            if (isReleased || ROOM.hasQueuedThreads() || !ROOM.tryAcquire(wanted - held)) {
                throw new NoRoomException(wanted);
            }
            held = wanted;
        }
    }

    public synchronized boolean isHeld() {
        return held > 0;
    }

    private synchronized void release() {
        ROOM.release(held);
        held = 0;
        isReleased = true;
    }

    @SuppressWarnings("serial") // never leaves the process
    private static final class NoRoomException extends RuntimeException {
        private final int wanted;

        NoRoomException(int wanted) {
            this.wanted = wanted;
        }
    }
}
