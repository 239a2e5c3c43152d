package io.dynamo.internal.bulk;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the steps of a bulk call's operations one after the other, so that the results of a batch cost one thread switch
 * and not one each. The steps must not throw. Thread-safe.
 */
final class SerialExecutor implements Executor {
    private final Executor threads;
    private final Runnable whenIdle;
    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();

    SerialExecutor(Executor threads, Runnable whenIdle) {
        this.threads = threads;
        this.whenIdle = whenIdle;
    }

    @Override
    public void execute(Runnable step) {
        steps.add(step);
        startUnlessRunning();
    }

    private void startUnlessRunning() {
        if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
            threads.execute(this::drain);
        }
    }

    private void drain() {
        for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
            step.run();
        }
        isRunning.set(false);
        if (steps.isEmpty()) {
            whenIdle.run();
        } else {
            startUnlessRunning();
        }
    }
}
