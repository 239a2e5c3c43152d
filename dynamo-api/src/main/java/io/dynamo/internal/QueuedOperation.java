package io.dynamo.internal;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.spi.NodeRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An operation that reads a key and then writes it. A store runs one of them for each key at a time (ADR 0010). */
class QueuedOperation<R> extends Operation<R> {
    private final UpdateQueue queue;
    private @Nullable CompletableFuture<Void> turn;
    private boolean isInWindow;

    QueuedOperation(TypedStore<?> store, Verb verb, String key, RequestOptions options) {
        super(store.stores, store.bytes, store.name, verb, key, options);
        this.queue = store.queue;
    }

    /**
     * Continues when the earlier operations on the key have ended. Gives up with a quarter of the timeout left, as a
     * write that runs out of time has an unknown outcome.
     */
    final Step<R> inTurn(Supplier<Step<R>> then) {
        CompletableFuture<Void> mine = queue.enter(key);
        turn = mine;
        if (mine.isDone()) {
            return begin(then);
        }
        NodeRuntime.Cancellable late = stores.runtime.schedule(
                timeoutNanos - timeoutNanos / 4,
                () -> mine.completeExceptionally(
                        overloaded("other updates of this key took most of its timeout: retry later")));
        var unused = mine.whenComplete((taken, failure) -> late.cancel());
        return Step.await(mine, taken -> begin(then));
    }

    private Step<R> begin(Supplier<Step<R>> then) {
        isInWindow = isAsync() && stores.window.enterUpdate();
        if (isAsync() && !isInWindow) {
            throw overloaded(WriteWindow.REFUSAL);
        }
        return then.get();
    }

    /** Returns the time for the next request; throws if it would be too short to get an answer. */
    final long timeForRequest() {
        if (!hasTime()) {
            throw new UnavailableException(this + ": its timeout of " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                    + " ms was used up before it could write");
        }
        return leftNanos();
    }

    final boolean hasTime() {
        return leftNanos() > timeoutNanos / 32;
    }

    @Override
    void ended(@Nullable Throwable failure) {
        if (isInWindow) {
            stores.window.leaveUpdate();
        }
        if (turn != null) {
            queue.leave(key, turn);
        }
    }
}
