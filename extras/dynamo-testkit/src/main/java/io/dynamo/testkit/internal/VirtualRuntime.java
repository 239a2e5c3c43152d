package io.dynamo.testkit.internal;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Runs the tasks of one incarnation of a node (one process, from start to stop) in virtual time. The tasks are dropped
 * when the process ends, and are delayed while it is paused.
 */
public final class VirtualRuntime implements NodeRuntime {

    // Every task is delayed by a random time below this limit, so that each seed runs the tasks in a different order.
    private static final int JITTER_NANOS_MAX = 20_000;

    private final VirtualScheduler scheduler;
    private final String name;
    private final VirtualClock clock;
    private final SeededRandom interleaving;
    private boolean alive = true;
    private long pausedUntilNanos;
    private long diskThreadLagNanos;
    private LongSupplier readNanos = () -> 0;
    private long chargedNanos;
    private int diskTasksToHang;
    private final List<Runnable> hungDiskTasks = new ArrayList<>();

    /** Creates a runtime. The name identifies the node and its incarnation, and selects the random streams. */
    public VirtualRuntime(VirtualScheduler scheduler, String name, VirtualClock clock) {
        this.scheduler = scheduler;
        this.name = name;
        this.clock = clock;
        this.interleaving = scheduler.random("interleaving/" + name);
    }

    boolean isAlive() {
        return alive;
    }

    void kill() {
        alive = false;
    }

    /** Pauses the whole process, like a long garbage collection, while its clocks continue. */
    public void pauseUntil(long virtualNanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, virtualNanos);
    }

    public long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    @Override
    public void execute(Runnable task) {
        scheduler.at(scheduler.nowNanos() + interleaving.below(JITTER_NANOS_MAX), this, task);
    }

    @Override
    public void executeBlocking(Runnable task) {
        if (hungDiskTasks.size() < diskTasksToHang) {
            hungDiskTasks.add(task);
        } else {
            scheduler.at(scheduler.nowNanos() + diskThreadLagNanos + interleaving.below(JITTER_NANOS_MAX), this, task);
        }
    }

    /** Delays each task that may wait for the disk. Virtual time cannot pass within a task, so it starts late. */
    void setDiskThreadLag(long nanos) {
        diskThreadLagNanos = nanos;
    }

    /** Sets how long each step of a task seems to take, as measured by {@link #taskNanos}. */
    public void chargeReads(LongSupplier nanos) {
        readNanos = nanos;
    }

    @Override
    public long taskNanos() {
        chargedNanos += readNanos.getAsLong();
        return nanoTime() + chargedNanos;
    }

    /** Holds back the next tasks that may wait for the disk, as if their first reads did not return. */
    void hangDiskTasks(int count) {
        diskTasksToHang = count;
    }

    void endReadFaults() {
        diskThreadLagNanos = 0;
        diskTasksToHang = 0;
        hungDiskTasks.forEach(this::execute);
        hungDiskTasks.clear();
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        long delay = clock.virtualDelay(Math.max(0, delayNanos)) + interleaving.below(JITTER_NANOS_MAX);
        return scheduler.at(scheduler.nowNanos() + delay, this, task)::cancel;
    }

    @Override
    public long nanoTime() {
        return clock.nanos(scheduler.nowNanos());
    }

    @Override
    public long wallMicros() {
        return clock.wallMicros(scheduler.nowNanos());
    }

    @Override
    public RandomGenerator random(String label) {
        return scheduler.random("node/" + name + "/" + label);
    }

    @Override
    public Executor callbacks() {
        return this::execute;
    }

    /** Waits by advancing virtual time, which also runs the events of all other nodes. */
    @Override
    public <T> T await(CompletionStage<T> stage, long limitNanos) throws TimeoutException {
        if (scheduler.isInEvent()) {
            throw new IllegalStateException(
                    "a callback or a scheduled task cannot block in virtual time: use Store.async() in it");
        }
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!scheduler.runTo(scheduler.nowNanos() + Math.min(limitNanos, Long.MAX_VALUE / 2), future::isDone)) {
            throw new TimeoutException();
        }
        return resultOf(future);
    }

    /** Returns the result of a future that is done, or throws its failure. */
    static <T> T resultOf(CompletableFuture<T> done) {
        try {
            return done.getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
