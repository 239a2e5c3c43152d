package io.dynamo.internal;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits asynchronous writes to the number that completes in a fifth of a second. More writes would wait until they
 * time out, and their outcome would be unknown. A refused write was not sent.
 *
 * <p>A process that has just started is slow, so it sends few writes at once, and the others wait unsent. That limit
 * grows by one for every eight completed writes.
 *
 * <p>Thread-safe.
 */
public final class WriteWindow {

    /** The number of writes that are always admitted. */
    public static final int WRITES_MIN = 256;

    /** The message of a refused write. */
    public static final String REFUSAL = "the write was not sent, because more asynchronous writes are in"
            + " flight than can complete in 200 ms: limit them to " + WRITES_MIN + ", or retry later";

    /** The number of writes that a new process sends at once. */
    static final int SENT_FIRST = 16;

    private static final int ENDED_FOR_ONE_MORE = 8;

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final Executor callbacks;
    private final AtomicInteger admitted = new AtomicInteger();
    private final AtomicInteger updates = new AtomicInteger();
    private final AtomicInteger sent = new AtomicInteger();
    private final Queue<Runnable> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong checkedNanos = new AtomicLong();
    private volatile long endedBefore;
    private volatile long allowed = WRITES_MIN;

    /**
     * Creates a window without writes.
     *
     * @param clock the current time in nanoseconds; never goes back
     * @param callbacks sends the writes that had to wait
     */
    public WriteWindow(LongSupplier clock, Executor callbacks) {
        this.clock = clock;
        this.callbacks = callbacks;
    }

    /**
     * Sends a write at once, or when others have ended. It is refused if there are too many, or if it has waited for half of
     * its timeout.
     *
     * @param write sends it; the argument is the remaining timeout
     * @param refusal creates the failure of a write that is not sent
     * @return the result of the write, or the refusal
     */
    public <T> CompletableFuture<T> send(
            long timeoutNanos, LongFunction<CompletableFuture<T>> write, Supplier<? extends RuntimeException> refusal) {
        long askedNanos = clock.getAsLong();
        if (!enter(admitted, askedNanos)) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable turn = () -> {
            long leftNanos = timeoutNanos - (clock.getAsLong() - askedNanos);
            if (leftNanos < timeoutNanos / 2) {
                leave();
                result.completeExceptionally(refusal.get());
                return;
            }
            var unused = begin(write, leftNanos).whenComplete((done, failure) -> {
                ended.incrementAndGet();
                leave();
                if (failure == null) {
                    result.complete(done);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        };
        if (takeTurn()) {
            turn.run();
        } else {
            unsent.add(turn);
            sendWaiting();
        }
        return result;
    }

    /**
     * Admits an update, unless updates already fill the window: their reads alone would keep the nodes from writing.
     * Its write is sent with {@link #send}.
     *
     * @return whether it is admitted; then {@link #leaveUpdate} must follow
     */
    boolean enterUpdate() {
        return enter(updates, clock.getAsLong());
    }

    void leaveUpdate() {
        updates.decrementAndGet();
    }

    private boolean enter(AtomicInteger inFlight, long nowNanos) {
        if (inFlight.incrementAndGet() <= Math.max(WRITES_MIN, allowed(nowNanos))) {
            return true;
        }
        inFlight.decrementAndGet();
        return false;
    }

    static <T> CompletableFuture<T> begin(LongFunction<CompletableFuture<T>> write, long leftNanos) {
        try {
            return write.apply(leftNanos);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void leave() {
        admitted.decrementAndGet();
        sent.decrementAndGet();
        sendWaiting();
    }

    private boolean takeTurn() {
        long most = SENT_FIRST + ended.get() / ENDED_FOR_ONE_MORE;
        return sent.getAndUpdate(now -> now < most ? now + 1 : now) < most;
    }

    private void sendWaiting() {
        if (!unsent.isEmpty() && takeTurn()) {
            callbacks.execute(() -> {
                Runnable next = unsent.poll();
                if (next == null) {
                    sent.decrementAndGet();
                } else {
                    next.run();
                }
                sendWaiting();
            });
        }
    }

    private long allowed(long nowNanos) {
        long checked = checkedNanos.get();
        long elapsed = nowNanos - checked;
        if (elapsed >= CHECK_NANOS && checkedNanos.compareAndSet(checked, nowNanos)) {
            long total = ended.get();
            // After a pause without load the number of completed writes says nothing.
            if (elapsed < 2 * CHECK_NANOS) {
                allowed = 2 * (total - endedBefore) * CHECK_NANOS / elapsed;
            }
            endedBefore = total;
        }
        return allowed;
    }
}
