package io.dynamo.internal.update;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.update.CoalescedWrite.End;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets the waiting updates of a key share one read and one write. Otherwise each update of a hot key would take two
 * round trips of its own, one update after the other.
 *
 * <p>The update that has the {@linkplain UpdateQueue turn} reads the key, and opens a {@link CoalescedWrite} for the
 * updates behind it. One after the other, they apply their functions to the result of the previous one. The first
 * update that changes something becomes the <em>leader</em>, and sends the final value. Those after it are
 * <em>followers</em>, and wait for its outcome. Each function runs within its own operation, and not in the leader's,
 * because the function of a blocking call may depend on thread-local state.
 *
 * <p>Every caller must get a result that it could also have got if the updates had run one at a time:
 *
 * <ul>
 *   <li>Only updates that were queued before the read began take part. A later one could miss a write that was
 *       acknowledged before its call.
 *   <li>If the write is not applied, all updates start again. That includes a follower whose function threw or changed
 *       nothing, because it saw a value that never existed. An update makes its last try alone, so that another
 *       update's change, such as an oversized value, cannot make it fail. A write that loses a race at the sequencer is
 *       no try: its updates all run again within the leader's turn.
 *   <li>If the leader gives up with an unknown outcome, no function runs again. The followers that have enough time
 *       left resend the leader's write, each in its turn, until one succeeds. A follower whose function threw only
 *       rethrows its exception.
 *   <li>Each follower reports a failure under a write id of its own (the id that the caller passes to retry), which
 *       {@link FailedUpdates} maps to the coalesced write and to that follower's result. With one id for all, the first
 *       retry of a refused write would store only its own change, and the other retries would mistake that for their
 *       own success.
 * </ul>
 */
final class CoalescingUpdate<V> extends Update<V> {
    /** A leader waits for its followers for at most half of its remaining time. */
    private static final int CLOSING_DIVISOR = 2;

    /** A coalesced write invites further updates for at most an eighth of the timeout. */
    private static final int INVITING_DIVISOR = 8;
    /** A follower resends its leader's write only if it still has a quarter of its timeout. */
    private static final int CONFIRMING_DIVISOR = 4;

    /** The queue's arrival count when the read began. Only operations that arrived earlier may share the read. */
    private long arrivalsBeforeRead;

    /** The write that this update leads, until it has reported the outcome to the followers. */
    private @Nullable CoalescedWrite ledWrite;
    /** The write of another update that contains this update's change. */
    private @Nullable CoalescedWrite followedWrite;
    /** Tells the leader of the last write that this update has joined that it is back in the queue, or has ended. */
    private CompletableFuture<Void> returned = CompletableFuture.completedFuture(null);

    CoalescingUpdate(StoreWriter<V> writer, String key, UnaryOperator<Optional<V>> change, RequestOptions options) {
        super(writer, key, change, options);
    }

    /** Begins a try: waits for the key's turn, or for an invitation to a coalesced write. */
    Step<Optional<V>> beginTry() {
        Optional<RequestOptions> sharing = coalescingOptions();
        CompletableFuture<Void> awaited = returned;
        Step<Optional<V>> next =
                sharing.isPresent() ? inTurnOrInvited(sharing.get(), this::run, this::onInvited) : inTurn(this::run);
        awaited.complete(null);
        return next;
    }

    private Step<Optional<V>> onInvited(CoalescedWrite shared) {
        return shared.closed.isDone()
                ? beginTry()
                : join(shared, before -> DecodedRead.of(writer.store, key, before.siblingsAfterWrite()));
    }

    /** Returns the options that the updates of a coalesced write must share; empty if this one must run alone. */
    private Optional<RequestOptions> coalescingOptions() {
        if (hasCallerId() || isLastTry()) {
            return Optional.empty();
        }
        long lifetimeMillis = millisUntilFixedExpiry();
        if (lifetimeMillis > TimeUnit.NANOSECONDS.toMillis(timeoutNanos)) {
            return Optional.of(options.withoutExpiry().withoutTimeouts());
        }
        // The value expires within the timeout. Only updates with the same expiry may share its write, or a later one
        // could keep it alive. If it has expired already, this update runs alone.
        return lifetimeMillis > 0 ? Optional.of(options.withoutTimeouts()) : Optional.empty();
    }

    /** Returns the time until the option {@code expiresAt} takes effect, which is endless without that option. */
    private long millisUntilFixedExpiry() {
        Expiry expiry = Objects.requireNonNullElse(options.expiry(), Expiry.NEVER);
        boolean isFixed = expiry.atMillis() != 0;
        return isFixed ? expiry.atMillis() - environment.millis() : Long.MAX_VALUE;
    }

    @Override
    CompletableFuture<Siblings> get(long leftNanos) {
        arrivalsBeforeRead = writer.queue.arrivals();
        return super.get(leftNanos);
    }

    @Override
    Step<Optional<V>> apply(DecodedRead<V> current) {
        Optional<RequestOptions> sharing = coalescingOptions();
        List<UpdateQueue.Turn> waiting = queuedBehind(arrivalsBeforeRead);
        if (sharing.isEmpty() || waiting.isEmpty()) {
            return super.apply(current);
        }
        long inviteUntilNanos = environment.runtime.nanoTime() + timeoutNanos / INVITING_DIVISOR;
        CoalescedWrite shared =
                new CoalescedWrite(Changes.none(current.siblings()), waiting, sharing.get(), inviteUntilNanos);
        return join(shared, none -> current);
    }

    /** Adds this update's change to a coalesced write, and becomes its leader or a follower. */
    private Step<Optional<V>> join(CoalescedWrite shared, Function<Changes, DecodedRead<V>> decode) {
        Changes before = shared.changes();
        boolean hasLeader = !before.isEmpty();
        Mutation.Result<V> own;
        boolean isAdded;
        try {
            own = mutate(before, decode.apply(before));
            if (!own.isNoOp()) {
                // Throws if the function has used up the timeout, while the outcome is still certain.
                var unused = timeForRequest();
            }
            isAdded = shared.add(own.changes());
        } catch (RuntimeException e) {
            if (!hasLeader) {
                throw e;
            }
            // The function has seen unwritten changes. If they are never applied, it may have no reason to throw.
            return awaitLeader(shared, end -> {
                throw e;
            });
        } finally {
            if (hasLeader && !shared.closed.isDone()) {
                returned = shared.expectReturn();
            }
            shared.inviteNext(environment.runtime.nanoTime());
        }
        if (!hasLeader) {
            return own.isNoOp() ? done() : lead(shared);
        }
        if (!isAdded) {
            return startAgain(/* isFailedTry= */ true);
        }
        followedWrite = shared;
        markUnconfirmed(environment.newWriteId());
        return awaitLeader(shared, end -> confirm(shared, end));
    }

    /** Waits for the changes of the followers, and sends the write. */
    private Step<Optional<V>> lead(CoalescedWrite shared) {
        ledWrite = shared;
        scheduleUnlessDone(shared.closed, leftNanos() / CLOSING_DIVISOR, () -> shared.closed.complete(null));
        return Step.await(shared.closed, closed -> commit(shared.changes()));
    }

    @Override
    protected int coalescedCalls() {
        return ledWrite == null ? 0 : ledWrite.followers();
    }

    private boolean isLeader() {
        return ledWrite != null;
    }

    /** Waits for the leader, and starts again if its write was not applied. */
    private Step<Optional<V>> awaitLeader(CoalescedWrite shared, Function<End, Step<Optional<V>>> then) {
        return Step.await(
                withinTimeout(shared.ended),
                end -> end.isNotApplied() ? startAgain(!end.isOvertaken()) : then.apply(end));
    }

    private Step<Optional<V>> startAgain(boolean isFailedTry) {
        followedWrite = null;
        markNotApplied();
        if (isFailedTry) {
            countFailedTry();
        }
        return beginTry();
    }

    /** Sends the followers back to the queue, and invites them again as soon as they are there. */
    @Override
    Step<Optional<V>> runAgain(Siblings current) {
        CoalescedWrite refused = ledWrite;
        if (refused == null) {
            return super.runAgain(current);
        }
        ledWrite = null;
        refused.ended.complete(End.OVERTAKEN);
        CompletableFuture<Void> queued = refused.allReturned();
        scheduleUnlessDone(queued, timeoutNanos / INVITING_DIVISOR, () -> queued.complete(null));
        return Step.await(queued, _ -> super.runAgain(current));
    }

    /** Succeeds if the leader has. Otherwise resends the write, as the leader may just have had a shorter timeout. */
    private Step<Optional<V>> confirm(CoalescedWrite shared, End end) {
        if (shared.isConfirmed) {
            return done();
        }
        if (end.failure() instanceof DynamoException known && leftNanos() < timeoutNanos / CONFIRMING_DIVISOR) {
            throw known;
        }
        Write sent = Objects.requireNonNull(end.sent());
        return inTurn(() -> shared.isConfirmed ? done() : resend(sent));
    }

    /** Makes the refusal of a too large or forbidden write retryable, as another update's change may be the cause. */
    @Override
    protected CompletableFuture<WriteResult> request(Write next, long leftNanos) {
        if (!isLeader()) {
            return super.request(next, leftNanos);
        }
        var sent = Failures.attempt(() -> super.request(next, leftNanos));
        return Failures.cancelling(sent, sent.exceptionally(thrown -> {
            Throwable failure = Failures.unwrap(thrown);
            throw failure instanceof LimitExceededException
                            || failure instanceof IllegalArgumentException
                            || failure instanceof SecurityException
                    ? new UnavailableException(this + ": " + failure.getMessage())
                    : Failures.unchecked(thrown);
        }));
    }

    private void releaseFollowers(@Nullable Throwable failure) {
        if (ledWrite != null) {
            ledWrite.closed.complete(null);
            ledWrite.isConfirmed = failure == null;
            ledWrite.ended.complete(endAsLeader(failure));
            ledWrite = null;
        }
    }

    @Override
    boolean isWorthAnotherTry(DynamoException failure) {
        // A coalesced write may have been refused because of a follower's change.
        boolean triesAgain = isLeader() ? countTryAndCheckBudget() : super.isWorthAnotherTry(failure);
        releaseFollowers(failure);
        return triesAgain;
    }

    @Override
    protected void onEnd(@Nullable Throwable failure) {
        if (followedWrite != null && failure == null) {
            followedWrite.isConfirmed = true;
        } else if (followedWrite != null && mayBeApplied()) {
            WriteId own = unconfirmedId();
            // The leader may still be writing. A retry waits behind it in the queue.
            var unused = followedWrite.ended.thenAccept(end -> rememberForRetry(own, end.sent()));
        }
        releaseFollowers(failure);
        super.onEnd(failure);
        returned.complete(null);
    }
}
