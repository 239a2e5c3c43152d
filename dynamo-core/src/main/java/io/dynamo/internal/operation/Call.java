package io.dynamo.internal.operation;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** An operation with its first step, ready to run blocking or asynchronously. */
public record Call<R>(Operation<R> operation, Supplier<Step<R>> first) {
    public R block() {
        return operation.call(first);
    }

    public CompletionStage<R> start() {
        return operation.start(first, operation.environment.runtime.callbacks());
    }
}
