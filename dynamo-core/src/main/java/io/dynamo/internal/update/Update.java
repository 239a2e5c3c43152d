package io.dynamo.internal.update;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.update.SharedWrite.State;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key, changes its merged value, and writes it, so that the change counts once; see the package. This is the path
 * of a single update. {@link CoalescingUpdate} adds what happens when several wait for the same key.
 */
abstract class Update<V> extends QueuedOperation<Optional<V>> {
    static final int TRIES_MAX = 3;
    /** The last retry of a write still has the timeout divided by this. */
    private static final int LAST_RETRY_DIVISOR = 16;

    private static final long PAUSE_NANOS_FIRST = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    final StoreWriter<V> writer;
    private final UnaryOperator<Optional<V>> change;
    int tries;
    private long pauseNanos = PAUSE_NANOS_FIRST;
    /** The last write that was sent. */
    @Nullable
    Write write;
    // What the function last returned.
    private Optional<V> result = Optional.empty();
    private byte @Nullable [] encoded;

    Update(StoreWriter<V> writer, String key, UnaryOperator<Optional<V>> change, RequestOptions options) {
        super(writer, Verb.UPDATE, key, options);
        this.writer = writer;
        this.change = change;
    }

    /** Runs when the earlier operations on the key have ended. */
    final Step<Optional<V>> run() {
        return unconfirmed == null ? read() : retry(unconfirmed);
    }

    Step<Optional<V>> read() {
        return new Step.Await<>(bytes.get(key, options, timeForRequest()), this::found, this::readAgain);
    }

    private Step<Optional<V>> found(Siblings siblings) {
        return new Compactor<>(writer, this).compact(Snapshot.of(writer.store, key, siblings), this::apply);
    }

    Step<Optional<V>> apply(Snapshot<V> current) {
        return commit(mutate(new State(current.siblings(), null, null), current));
    }

    /** Runs the function. Returns {@code before} if that leaves nothing more to write. */
    final State mutate(State before, Snapshot<V> current) {
        Mutation.Result<V> applied = new Mutation<>(writer, key, options, before).apply(change, current);
        result = applied.value();
        encoded = applied.encoded();
        return applied.state();
    }

    /** Sends a write for the first time. If it is certainly not applied, the update starts again with a read. */
    final Step<Optional<V>> commit(State state) {
        Write next = state.write();
        if (next == null) {
            return done();
        }
        long leftNanos = timeForRequest();
        write = next;
        Runnable releaseDot = next.sinceMillis() == 0 ? () -> {} : writer.documents.claimDot(key, state.dot());
        return send(next, leftNanos, acknowledged -> done(), failure -> {
            if (unconfirmed != null) {
                return backOff(next, failure);
            }
            write = null;
            releaseDot.run();
            return readAgain(failure);
        });
    }

    final Step<Optional<V>> done() {
        return new Step.Done<>(result);
    }

    private Step<Optional<V>> readAgain(DynamoException failure) {
        if (!isWorthAnotherTry(failure)) {
            throw failure;
        }
        return read();
    }

    /** Retries a write whose outcome is unknown, with exponential backoff, until the timeout ends (ADR 0008). */
    private Step<Optional<V>> backOff(Write sent, DynamoException failure) {
        long spareNanos = leftNanos() - timeoutNanos / LAST_RETRY_DIVISOR;
        if (!isRetryable(failure) || spareNanos <= 0) {
            throw failure;
        }
        if (failure instanceof OverloadedException || failure.getCause() instanceof OverloadedException) {
            pauseNanos = Math.max(pauseNanos, OperationLimit.RETRY_AFTER.toNanos());
        }
        // Jitter, so that writes that failed together are not retried together.
        long delayNanos = pauseNanos + Math.floorMod(sent.id().random(), pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return Step.await(environment.runtime.delay(Math.min(delayNanos, spareNanos)), over -> {
            if (!hasTime()) {
                throw failure;
            }
            return resend(sent);
        });
    }

    /** Never runs the function after a write that may have been applied: two values must not share one id. */
    private Step<Optional<V>> retry(WriteId id) {
        FailedUpdates.Failed failed = writer.failedUpdates.find(id, store, key);
        if (failed == null) {
            throw new WriteIdException(
                    this + ": write id " + id
                            + " matches no recent update of this key through this node or client, so it is not"
                            + " known whether it was applied; this retry changed nothing: read the key to find out",
                    Outcome.UNKNOWN,
                    id);
        }

        Write first = failed.write();
        if (first == null) {
            unconfirmed = null;
            return read();
        }
        encoded = failed.result();
        result = Optional.ofNullable(encoded).map(writer.store.codec()::decode);
        return resend(first);
    }

    final Step<Optional<V>> resend(Write sent) {
        long leftNanos = timeForRequest();
        write = sent.again();
        return send(write, leftNanos, acknowledged -> done(), failure -> backOff(sent, failure));
    }

    /** Called after a failure that has applied nothing. */
    boolean isWorthAnotherTry(DynamoException failure) {
        return isRetryable(failure) && takeTry();
    }

    final boolean takeTry() {
        return ++tries < TRIES_MAX && hasTime();
    }

    private boolean isRetryable(DynamoException failure) {
        return isTransient(failure) || (failure instanceof WriteIdException && unconfirmed == null);
    }

    @Override
    protected void ended(@Nullable Throwable failure) {
        if (write != null && options.id() != null) {
            remember(options.id().id(), write);
        }
        // If a retry fails before sending anything, keep what was recorded for the first attempt.
        if (failure instanceof DynamoException known && (write != null || unconfirmed == null)) {
            known.writeId().ifPresent(id -> remember(id, write));
        }

        super.ended(failure);
    }

    /** Keeps a write for a retry by the caller; null if it was certainly not applied. */
    final void remember(WriteId id, @Nullable Write sent) {
        writer.failedUpdates.add(id, store, key, sent, encoded);
    }
}
