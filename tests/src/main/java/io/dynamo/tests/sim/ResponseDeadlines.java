package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Waits for responses with a limit. A crashed node never answers; a running node must answer in time. */
final class ResponseDeadlines {

    // Longer than the request timeout of 1 s, even for a request with two phases.
    private static final long LIMIT_NANOS = 3_500_000_000L;
    // The request timeout, and a reserve for clock drift and queues.
    private static final long LATE_NANOS = 1_100_000_000L;

    private final VirtualCluster cluster;
    private final InvariantChecker checker;

    ResponseDeadlines(VirtualCluster cluster, InvariantChecker checker) {
        this.cluster = cluster;
        this.checker = checker;
    }

    void later(long nanos, Runnable what) {
        cluster.scheduler().at(cluster.scheduler().nowNanos() + nanos, null, what);
    }

    /** Passes on the response, or a failure after the limit. */
    <T> void answer(
            String id,
            String key,
            String what,
            CompletionStage<T> stage,
            BiConsumer<@Nullable T, @Nullable Throwable> then) {
        boolean[] isAnswered = {false};
        long beganNanos = cluster.scheduler().nowNanos();
        SimulatedMachine.Run run = cluster.machine(id).run;
        var unused = stage.whenComplete((value, failure) -> {
            if (!isAnswered[0]) {
                isAnswered[0] = true;
                long took = cluster.scheduler().nowNanos() - beganNanos;
                if (took > LATE_NANOS && wasRunning(id, run, beganNanos)) {
                    checker.violated("LATE " + key + ": " + what + " took " + took / 1_000_000 + " ms on " + id);
                }
                handOn(key, then, value, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            }
        });
        later(LIMIT_NANOS, () -> {
            if (!isAnswered[0]) {
                isAnswered[0] = true;
                if (wasRunning(id, run, beganNanos)) {
                    checker.violated("HUNG " + key + ": " + what + " was never answered by " + id + " at "
                            + cluster.now().toMillis() + " ms");
                }
                handOn(key, then, null, new NoAnswer());
            }
        });
    }

    /** Reports an exception of the callback, which the future would swallow. */
    private <T> void handOn(
            String key,
            BiConsumer<@Nullable T, @Nullable Throwable> then,
            @Nullable T value,
            @Nullable Throwable failure) {
        try {
            then.accept(value, failure);
        } catch (RuntimeException e) {
            checker.violated("THREW " + key + ": " + e);
        }
    }

    /** No response arrived within the limit. */
    static final class NoAnswer extends RuntimeException {
        private static final long serialVersionUID = 1;

        NoAnswer() {
            super("no answer");
        }
    }

    /** Returns whether a node ran all the time, without a crash or pause. */
    private boolean wasRunning(String id, SimulatedMachine.@Nullable Run run, long sinceNanos) {
        return run != null && cluster.machine(id).run == run && run.runtime.pausedUntilNanos() < sinceNanos;
    }
}
