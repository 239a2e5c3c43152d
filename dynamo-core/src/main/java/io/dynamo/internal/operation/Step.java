package io.dynamo.internal.operation;

import io.dynamo.api.DynamoException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One step of an {@link Operation}: its result, or a request that it waits for. This lets the same code run on a
 * blocked caller's thread or on callback threads. A step that fails throws.
 */
public sealed interface Step<R> {

    record Done<R>(R result) implements Step<R> {}

    /** Waits for a request, and continues with {@code then}, or with {@code otherwise} after a Dynamo failure. */
    record Await<T, R>(
            CompletableFuture<T> request, Function<T, Step<R>> then, Function<DynamoException, Step<R>> otherwise)
            implements Step<R> {

        /** Returns the next step, after the request has ended. */
        Step<R> next(T answer, @Nullable Throwable thrown) {
            Throwable failure = thrown == null ? null : Failures.unwrap(thrown);
            if (failure instanceof DynamoException known) {
                return otherwise.apply(known);
            }
            if (failure != null) {
                throw Failures.unchecked(failure);
            }
            return then.apply(answer);
        }
    }

    static <T, R> Step<R> await(CompletableFuture<T> request, Function<T, Step<R>> then) {
        return new Await<>(request, then, failure -> {
            throw failure;
        });
    }
}
