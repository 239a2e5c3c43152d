package io.dynamo.tests.scripted;

import io.dynamo.internal.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** Runs one incarnation of a node on {@link TestTime}. A blocking call lets time pass until it is answered. */
public final class TestRuntime implements NodeRuntime {

    private static final long START_MILLIS = 1_700_000_000_000L;

    private final TestTime time;
    private final long seed;
    long wallOffsetMillis;
    private boolean isDead;
    /** The process is paused: its timers are delayed until it resumes. */
    private boolean isStill;

    private final List<Runnable> late = new ArrayList<>();
    /** Whether waiting threads are interrupted at once, even if their result has just arrived. */
    boolean interruptsWaits;

    public TestRuntime(TestTime time, long seed, long wallOffsetMillis) {
        this.time = time;
        this.seed = seed;
        this.wallOffsetMillis = wallOffsetMillis;
    }

    /** Kills the process: its scheduled tasks never run. */
    void die() {
        isDead = true;
    }

    void standStill() {
        isStill = true;
    }

    void resume() {
        isStill = false;
        late.forEach(Runnable::run);
        late.clear();
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        boolean[] cancelled = {false};
        time.after(delayNanos, () -> {
            if (!isDead && !cancelled[0] && isStill && delayNanos > 0) {
                late.add(task);
            } else if (!isDead && !cancelled[0]) {
                task.run();
            }
        });
        return () -> cancelled[0] = true;
    }

    @Override
    public long nanoTime() {
        return time.nowNanos();
    }

    @Override
    public long wallMicros() {
        return (START_MILLIS + wallOffsetMillis) * 1_000 + time.nowNanos() / 1_000;
    }

    @Override
    public RandomGenerator random(String label) {
        return new SplittableRandom(seed * 31 + label.hashCode());
    }

    @Override
    public Executor callbacks() {
        return this::execute;
    }

    /** Lets time pass until a stage is complete. */
    <T> T done(CompletionStage<T> stage) {
        try {
            return await(stage, Duration.ofMinutes(1).toNanos());
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public <T> T await(CompletionStage<T> stage, long limitNanos) throws InterruptedException, TimeoutException {
        if (time.isRunning()) {
            throw new IllegalStateException("a blocking call inside an event");
        }
        if (interruptsWaits) {
            throw new InterruptedException();
        }
        var future = stage.toCompletableFuture();
        if (!time.isDoneWithin(Duration.ofNanos(limitNanos), future::isDone)) {
            throw new TimeoutException();
        }
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e;
        }
    }
}
