package io.dynamo.internal.operation;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** An operation with its first step, ready to run blocking or asynchronously. */
public record Call<R>(Operation<R> operation, Supplier<Step<R>> first) {
    public R block() {
        return operation.call(first);
    }

    public CompletionStage<R> start() {
        return start(operation.environment.runtime.callbacks());
    }

    /** Starts the call, and continues it on an executor that may run the application's code. */
    public CompletionStage<R> start(Executor executor) {
        return operation.start(first, executor);
    }
}
