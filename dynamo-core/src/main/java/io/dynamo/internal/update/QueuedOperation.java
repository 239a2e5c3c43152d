package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.WriteWindow;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.internal.update.UpdateQueue.Turn;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An operation that reads a key and then writes it. A store runs those of a key in order of arrival (ADR 0010). */
class QueuedOperation<R> extends Operation<R> {
    /** An operation stops waiting for its turn when the timeout divided by this is left. */
    private static final int RESERVE_DIVISOR = 4;

    /** No request is sent with less than the timeout divided by this. */
    private static final int LAST_REQUEST_DIVISOR = 32;

    private final UpdateQueue queue;
    private @Nullable Turn turn;
    private boolean isWaiting;
    private boolean isInWindow;

    QueuedOperation(StoreWriter<?> writer, Verb verb, String key, RequestOptions options) {
        super(writer.store.environment(), writer.store.bytes(), writer.store.name(), verb, key, options);
        this.queue = writer.queue;
    }

    /**
     * Continues when the earlier operations on the key have ended. Gives up with a quarter of the timeout left, as a
     * write that runs out of time has an unknown outcome.
     *
     * @param sharing if not null, an earlier update with these options may end the wait by passing on its write
     */
    final Step<R> inTurn(@Nullable RequestOptions sharing, Function<@Nullable SharedWrite, Step<R>> then) {
        // An update that shares a read adds no load.
        return awaitTurn(sharing, shared -> shared == null ? withPermit(() -> then.apply(null)) : then.apply(shared));
    }

    /** Waits like {@link #inTurn}, but takes no permit. */
    final Step<R> awaitTurn(@Nullable RequestOptions sharing, Function<@Nullable SharedWrite, Step<R>> then) {
        CompletableFuture<@Nullable SharedWrite> mine = new CompletableFuture<>();
        turn = queue.enter(this, turn, new UpdateQueue.Wait(sharing, mine));
        if (mine.isDone()) {
            return begin(mine.getNow(null), then);
        }
        isWaiting = true;
        unlessDone(
                mine,
                leftNanos() - timeoutNanos / RESERVE_DIVISOR,
                () -> mine.completeExceptionally(overloaded(
                        "it spent most of its timeout queued behind other updates of this key: retry later")));
        return Step.await(mine, shared -> begin(shared, then));
    }

    private Step<R> begin(@Nullable SharedWrite shared, Function<@Nullable SharedWrite, Step<R>> then) {
        isWaiting = false;
        return then.apply(shared);
    }

    final Step<R> withPermit(Supplier<Step<R>> then) {
        if (!isAsync() || isInWindow) {
            return then.get();
        }
        Function<Boolean, Step<R>> next = isGranted -> {
            if (!isGranted) {
                throw overloaded(WriteWindow.REFUSAL);
            }
            isInWindow = true;
            return then.get();
        };
        CompletableFuture<Boolean> permit = acquire(environment.updateWindow, 0);
        return permit.isDone() ? next.apply(permit.getNow(false)) : Step.await(permit, next);
    }

    /** Waits for the outcome of another operation's write, but no longer than this operation's timeout. */
    final <T extends @Nullable Object> CompletableFuture<T> withinTimeout(CompletableFuture<T> outcome) {
        CompletableFuture<T> mine = outcome.copy();
        unlessDone(
                mine,
                leftNanos(),
                () -> mine.completeExceptionally(new UnavailableException(
                        this + ": timed out waiting for a write coalesced with other updates")));
        return mine;
    }

    /** Runs a task after a delay, unless the future is done by then. */
    final void unlessDone(CompletableFuture<?> future, long delayNanos, Runnable task) {
        NodeRuntime.Cancellable late = environment.runtime.schedule(Math.max(0, delayNanos), task);
        var unused = future.whenComplete((done, failure) -> late.cancel());
    }

    final List<Turn> behind(long arrivals) {
        return queue.behind(key, Objects.requireNonNull(turn), arrivals);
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
        return leftNanos() > timeoutNanos / LAST_REQUEST_DIVISOR;
    }

    @Override
    protected void ended(@Nullable Throwable failure) {
        if (isInWindow) {
            environment.updateWindow.release(0);
        }
        if (turn != null) {
            // An interrupt may coincide with an invitation.
            var over = turn.current.over();
            if (isWaiting && !over.cancel(false) && !over.isCompletedExceptionally() && over.getNow(null) != null) {
                over.getNow(null).passOn(environment.runtime.nanoTime());
            }
            queue.leave(key, turn);
        }
    }
}
