package io.dynamo.internal.runtime;

import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the application's callbacks, which may wait. Two threads are enough for quick callbacks. While callbacks are
 * slow, extra threads take the queued ones, so that a callback may wait for another operation of the same store.
 *
 * <p>Thread-safe. All threads are daemons, and end when they are idle.
 */
public final class CallbackThreads implements Executor, AutoCloseable {

    /**
     * The largest number of extra threads. Once half of them run, {@link #mayBegin} refuses operations of callbacks.
     */
    public static final int EXTRA_MAX = 2_000;

    /** The message of an operation that {@link #mayBegin} refuses. */
    public static final String REFUSAL = "refused, because " + EXTRA_MAX / 2
            + " callbacks are already waiting: use thenCompose in callbacks, instead of waiting in them";

    private static final int THREADS = 2;
    private static final int CHECK_MILLIS = 10;
    private static final int IDLE_SECONDS = 10;

    private final String name;
    private final ThreadPoolExecutor usual;
    private final Queue<Runnable> queue;
    private final ScheduledThreadPoolExecutor watch;
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final AtomicInteger extra = new AtomicInteger();
    private final AtomicLong endedOnExtra = new AtomicLong();

    /** Creates the executor; threads start when they are needed. */
    public CallbackThreads(String name) {
        this.name = name;
        LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        queue = tasks;
        usual = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, tasks, task -> new CallbackThread(this, task));
        usual.allowCoreThreadTimeOut(true);
        watch = new ScheduledThreadPoolExecutor(1, Threads.daemons(name + "-watch"));
        watch.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        watch.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        usual.execute(task);
        if (!queue.isEmpty() && !isWatched.get()) {
            watchQueue();
        }
    }

    /**
     * Returns whether the calling thread may begin an operation whose result needs a callback thread. False if it is a
     * callback, and so many callbacks are waiting that one more could wait forever.
     *
     * @return false if the operation must be refused
     */
    public boolean mayBegin() {
        return extra.get() < EXTRA_MAX / 2
                || !(Thread.currentThread() instanceof CallbackThread callback)
                || callback.owner != this;
    }

    /** Lets all threads end as soon as nothing is left to do. Queued callbacks, and any that they submit, still run. */
    @Override
    public void close() {
        usual.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        watch.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }

    private void watchQueue() {
        if (isWatched.compareAndSet(false, true)) {
            checkLater(ended());
        }
    }

    private void checkLater(long endedBefore) {
        var unused = watch.schedule(() -> check(endedBefore), CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Starts extra threads if callbacks are queued, and the running ones take longer than the time between checks. */
    private void check(long endedBefore) {
        if (queue.isEmpty()) {
            isWatched.set(false);
            if (!queue.isEmpty()) {
                watchQueue();
            }
            return;
        }
        long ended = ended();
        int threads = THREADS + extra.get();
        if (ended - endedBefore < threads) {
            startExtra(Math.min(Math.min(threads, queue.size()), EXTRA_MAX - extra.get()));
        }
        checkLater(ended);
    }

    private long ended() {
        return usual.getCompletedTaskCount() + endedOnExtra.get();
    }

    private void startExtra(int count) {
        for (int i = 0; i < count; i++) {
            extra.incrementAndGet();
            try {
                new CallbackThread(this, this::runQueued).start();
            } catch (OutOfMemoryError e) {
                // The system allows no more threads now; the next check tries again.
                extra.decrementAndGet();
                return;
            }
        }
    }

    private void runQueued() {
        try {
            for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
                task.run();
                endedOnExtra.incrementAndGet();
            }
        } finally {
            extra.decrementAndGet();
        }
    }

    private static final class CallbackThread extends Thread {
        private final CallbackThreads owner;

        CallbackThread(CallbackThreads owner, Runnable task) {
            super(null, task, owner.name, 0, false);
            this.owner = owner;
            setDaemon(true);
        }
    }
}
