package io.dynamo.internal.update;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.update.SharedWrite.End;
import io.dynamo.internal.update.SharedWrite.State;
import io.dynamo.spi.ByteStore.Write;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lets the waiting updates of a key share one read and one {@link SharedWrite}, as its leader or followers (ADR 0061). */
final class CoalescingUpdate<V> extends Update<V> {
    /** A leader waits for its followers for at most the remaining time divided by this. */
    private static final int CLOSING_DIVISOR = 2;

    /** A shared write invites further updates for at most the timeout divided by this. */
    private static final int INVITING_DIVISOR = 8;
    /** A follower resends its leader's write only if it still has the timeout divided by this. */
    private static final int CONFIRMING_DIVISOR = 4;

    /** The queue's count when the read began. A later update must not use it: it could miss an acknowledged write. */
    private long arrivals;

    private @Nullable SharedWrite led;
    private @Nullable SharedWrite followed;

    CoalescingUpdate(StoreWriter<V> writer, String key, UnaryOperator<Optional<V>> change, RequestOptions options) {
        super(writer, key, change, options);
    }

    Step<Optional<V>> first() {
        return inTurn(sharing(), shared -> {
            if (shared == null) {
                return run();
            }
            return shared.closed.isDone()
                    ? first()
                    : join(shared, before -> mutate(before, Snapshot.of(writer.store, key, before.visible())));
        });
    }

    /** Returns the options that must be equal in a group; null for a retry, and for the last try, which others must not spoil. */
    private @Nullable RequestOptions sharing() {
        if (options.id() != null || tries >= TRIES_MAX - 1) {
            return null;
        }
        // A later update must not extend a value that would have expired before its turn.
        Expiry expiry = options.expiry();
        long aheadMillis =
                expiry == null || expiry.atMillis() == 0 ? Long.MAX_VALUE : expiry.atMillis() - environment.millis();
        if (aheadMillis > TimeUnit.NANOSECONDS.toMillis(timeoutNanos)) {
            return options.withoutExpiry().withoutTimeouts();
        }
        return aheadMillis > 0 ? options.withoutTimeouts() : null;
    }

    @Override
    Step<Optional<V>> read() {
        arrivals = writer.queue.arrivals();
        return super.read();
    }

    @Override
    Step<Optional<V>> apply(Snapshot<V> current) {
        RequestOptions sharing = sharing();
        List<UpdateQueue.Turn> waiting = behind(arrivals);
        if (sharing == null || waiting.isEmpty()) {
            return super.apply(current);
        }
        long untilNanos = environment.runtime.nanoTime() + timeoutNanos / INVITING_DIVISOR;
        SharedWrite shared = new SharedWrite(new State(current.siblings(), null, null), waiting, sharing, untilNanos);
        return join(shared, before -> mutate(before, current));
    }

    /** Adds this update's change to a shared write, and becomes its leader or a follower. */
    private Step<Optional<V>> join(SharedWrite shared, UnaryOperator<State> step) {
        State before = shared.state();
        State after;
        boolean isAdded;
        try {
            after = step.apply(before);
            if (after != before) {
                // Throws if the function has used up the timeout, while the outcome is still certain.
                var unused = timeForRequest();
            }
            isAdded = shared.add(after);
        } catch (RuntimeException e) {
            if (before.write() == null) {
                throw e;
            }
            // The function has seen unwritten changes. If they are never applied, it may have no reason to throw.
            return follow(shared, end -> {
                throw e;
            });
        } finally {
            shared.passOn(environment.runtime.nanoTime());
        }
        if (after.write() == null) {
            return done();
        }
        if (before.write() == null) {
            led = shared;
            unlessDone(shared.closed, leftNanos() / CLOSING_DIVISOR, () -> shared.closed.complete(null));
            return Step.await(shared.closed, closed -> commit(shared.state()));
        }
        if (!isAdded) {
            return startAgain();
        }
        followed = shared;
        unconfirmed = environment.newWriteId();
        return follow(shared, end -> confirm(shared, end));
    }

    /** Waits for the leader, and starts again if its write was not applied. */
    private Step<Optional<V>> follow(SharedWrite shared, Function<End, Step<Optional<V>>> then) {
        return Step.await(withinTimeout(shared.ended), end -> end.write() == null ? startAgain() : then.apply(end));
    }

    private Step<Optional<V>> startAgain() {
        followed = null;
        unconfirmed = null;
        tries++;
        return first();
    }

    /** Retries a write that its leader has given up on, perhaps only because of an interrupt or a shorter timeout. */
    private Step<Optional<V>> confirm(SharedWrite shared, End end) {
        if (shared.isConfirmed) {
            return done();
        }
        if (end.failure() instanceof DynamoException known && leftNanos() < timeoutNanos / CONFIRMING_DIVISOR) {
            throw known;
        }
        Write sent = Objects.requireNonNull(end.write());
        return inTurn(null, alone -> shared.isConfirmed ? done() : resend(sent));
    }

    /** Reports a shared write that is too large or forbidden as not applied. Each update's last try gets its own error. */
    @Override
    protected CompletableFuture<WriteResult> request(Write next, long leftNanos) {
        if (led == null) {
            return super.request(next, leftNanos);
        }
        var sent = Failures.attempt(() -> super.request(next, leftNanos));
        return Failures.cancelling(sent, sent.exceptionally(thrown -> {
            Throwable failure = Failures.unwrap(thrown);
            throw failure instanceof IllegalArgumentException || failure instanceof SecurityException
                    ? new UnavailableException(this + ": " + failure.getMessage())
                    : Failures.unchecked(thrown);
        }));
    }

    private void releaseFollowers(@Nullable Throwable failure) {
        if (led != null) {
            led.closed.complete(null);
            led.isConfirmed = failure == null;
            led.ended.complete(new End(write, failure));
            led = null;
        }
    }

    @Override
    boolean isWorthAnotherTry(DynamoException failure) {
        // A shared write may have been refused because of a follower's change.
        boolean triesAgain = led != null ? takeTry() : super.isWorthAnotherTry(failure);
        releaseFollowers(failure);
        return triesAgain;
    }

    @Override
    protected void ended(@Nullable Throwable failure) {
        WriteId own = unconfirmed;
        if (followed != null && failure == null) {
            followed.isConfirmed = true;
        } else if (followed != null && own != null) {
            // The leader may still be writing. A retry waits behind it in the queue.
            var unused = followed.ended.thenAccept(end -> remember(own, end.write()));
        }
        releaseFollowers(failure);
        super.ended(failure);
    }
}
