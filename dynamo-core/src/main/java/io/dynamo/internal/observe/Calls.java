package io.dynamo.internal.observe;

import io.dynamo.api.BulkReadResult;
import io.dynamo.internal.observe.CallObserver.Span;
import io.dynamo.internal.operation.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's calls of one store, and reports each to the observer, if there is one. Only the layer that the
 * application has called reports: it uses the layers below it {@linkplain #UNOBSERVED unobserved}. Thread-safe.
 *
 * @param observer supplies the current observer, which may be set after the store was opened
 */
public record Calls(String store, Supplier<@Nullable CallObserver> observer) {
    public static final Calls UNOBSERVED = new Calls("", () -> null);

    /** Runs a blocking call. */
    public <R> R block(String operation, Supplier<R> call) {
        CallObserver current = observer.get();
        if (current == null) {
            return call.get();
        }
        Span span = current.start(store, operation);
        R result = endIfThrown(span, call);
        span.end(failureIn(result));
        return result;
    }

    /** Runs a blocking call that has no result. */
    public void run(String operation, Runnable call) {
        var unused = block(operation, () -> {
            call.run();
            return true;
        });
    }

    /** Starts an asynchronous call. Its span ends before its callbacks run. */
    public <R> CompletionStage<R> start(String operation, Supplier<CompletionStage<R>> call) {
        CallObserver current = observer.get();
        if (current == null) {
            return call.get();
        }
        Span span = current.start(store, operation);
        CompletableFuture<R> source = endIfThrown(span, call).toCompletableFuture();
        CompletableFuture<R> result = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                return source.cancel(mayInterruptIfRunning); // a putAll completes only after its writes in flight
            }
        };
        var unused = source.whenComplete((value, failure) -> {
            try {
                span.end(failure == null ? failureIn(value) : Failures.unwrap(failure));
            } finally {
                span.runAsCaller(() -> complete(result, value, failure));
            }
        });
        // The application may complete the stage itself, as orTimeout does. That stops a bulk call.
        var unusedToo = result.whenComplete((value, failure) -> complete(source, value, failure));
        return result;
    }

    /** Opens a lazy stream. Its span lasts until it has been read; see {@link ObservedStream}. */
    public <T> Stream<T> stream(String operation, Supplier<Stream<T>> call) {
        CallObserver current = observer.get();
        if (current == null) {
            return call.get();
        }
        Span span = current.start(store, operation);
        return ObservedStream.of(endIfThrown(span, call), span);
    }

    private static <R> R endIfThrown(Span span, Supplier<R> call) {
        try {
            return call.get();
        } catch (Throwable e) {
            span.end(e);
            throw e;
        }
    }

    /** Returns the first failure of a {@code getAll}, which lists its failures instead of throwing them. */
    private static @Nullable Throwable failureIn(@Nullable Object result) {
        return result instanceof BulkReadResult<?> bulk
                ? bulk.failures().values().stream().findFirst().orElse(null)
                : null;
    }

    private static <R> void complete(CompletableFuture<R> future, R value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }
}
