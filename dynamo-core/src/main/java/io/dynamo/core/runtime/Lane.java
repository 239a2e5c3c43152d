package io.dynamo.core.runtime;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A serial executor without a thread of its own: a task runs on the calling thread if the lane is idle, and is queued
 * otherwise. State that only tasks of one lane use needs no lock.
 *
 * <p>A drain runs a limited number of tasks and passes the rest to the runtime. At its end {@code endOfDrain} runs on
 * the lane, which commits the writes of all these tasks together.
 */
public final class Lane {

    private static final int TASKS_PER_DRAIN_MAX = 64;

    private final NodeRuntime runtime;
    private final Runnable endOfDrain;
    private final Consumer<Throwable> broken;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    // The number of tasks queued or running. The thread that raises it from 0 owns the lane until it is 0 again.
    private final AtomicInteger pending = new AtomicInteger();

    /**
     * @param runtime runs the tasks that are left over after a drain
     * @param endOfDrain runs on the lane after each drain
     * @param broken called if a task throws: the lane continues, but the node should not. Marks the node before
     *     anything else, as it may throw for the same reason as the task
     */
    public Lane(NodeRuntime runtime, Runnable endOfDrain, Consumer<Throwable> broken) {
        this.runtime = runtime;
        this.endOfDrain = endOfDrain;
        this.broken = broken;
    }

    /**
     * Runs a task, and tasks queued meanwhile, on the calling thread if the lane is idle. For threads that serve the
     * node.
     *
     * @param task the task; must not block
     */
    public void execute(Runnable task) {
        enter(task, TASKS_PER_DRAIN_MAX);
    }

    /**
     * Runs a task, and only a few queued ones, on the calling thread if the lane is idle. For application threads.
     *
     * @param task the task; must not block
     */
    public void executeOwn(Runnable task) {
        enter(task, 16);
    }

    /**
     * Like {@link #execute}, unless too many tasks are queued. For requests of other nodes, whose number this node
     * cannot limit.
     *
     * @param task the task; must not block
     * @param pendingMax the limit of tasks queued or running
     * @return false if the lane is full and the task will not run. Threads that call this at the same time may exceed
     *     the limit by one task each
     */
    public boolean offer(Runnable task, int pendingMax) {
        if (pending.get() >= pendingMax) {
            return false;
        }
        execute(task);
        return true;
    }

    /** Runs a task on this lane after a delay. */
    public void schedule(long delayNanos, Runnable task) {
        runtime.schedule(delayNanos, () -> execute(task));
    }

    /** Runs a task on this lane after the current drain, so that long work lets commits and requests through. */
    public void executeLater(Runnable task) {
        runtime.execute(() -> execute(task));
    }

    private void enter(Runnable task, int tasksMax) {
        // The count alone does not say whose task is done: a task that this thread queued earlier may still wait while
        // its count was used up by another one. So run in place only if the queue is empty.
        if (waiting.isEmpty() && pending.compareAndSet(0, 1)) {
            run(task);
            drain(1, tasksMax);
            return;
        }
        waiting.add(task);
        if (pending.getAndIncrement() == 0) {
            drain(0, tasksMax);
        }
    }

    /**
     * Runs queued tasks, and gives the rest to the runtime. Releases the lane whatever is thrown. {@code alreadyDone} is
     * the number of counted tasks that ran without being queued.
     */
    private void drain(int alreadyDone, int tasksMax) {
        int done = alreadyDone;
        while (true) {
            done = runQueued(done, tasksMax);
            run(endOfDrain);
            if (pending.addAndGet(-done) == 0) {
                return;
            }
            try {
                runtime.execute(() -> drain(0, TASKS_PER_DRAIN_MAX));
                return;
            } catch (RuntimeException | Error e) {
                // If there is no memory to start another thread, this one has to run the remaining tasks.
                report(e);
                done = 0;
            }
        }
    }

    /** Runs queued tasks, and returns the number of all tasks that this drain has done. */
    private int runQueued(int alreadyDone, int tasksMax) {
        int done = alreadyDone;
        int seen = pending.get();
        while (done < tasksMax && done < seen) {
            // Tasks are queued before they are counted, so a counted task is in the queue.
            Runnable task = waiting.poll();
            if (task == null) {
                report(new IllegalStateException("a lane has counted a task that is not in its queue"));
                return seen;
            }
            run(task);
            done++;
            seen = pending.get();
        }
        return done;
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            report(e);
        }
    }

    private void report(Throwable failure) {
        try {
            broken.accept(failure);
        } catch (RuntimeException | Error e) {
            // The report may fail for lack of memory or stack, as the task did. Whatever is tried here may fail as
            // well, and
            // then the lane would never be released.
        }
    }
}
