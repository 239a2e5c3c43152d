package io.dynamo.internal;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.DocumentValue;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.CompleteRead;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads a key, changes its merged value, and writes it, so that the change counts once; see the package. */
final class Update<V> extends QueuedOperation<Optional<V>> {
    private static final int TRIES_MAX = 3;
    /** The least timeout of a complete read that no update waits for. A local update may have a much shorter one. */
    private static final long UNAWAITED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_NANOS_FIRST = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final TypedStore<V> typed;
    private final UnaryOperator<Optional<V>> change;
    private int tries;
    private long pauseNanos = PAUSE_NANOS_FIRST;
    /** The last write that was sent. */
    private @Nullable Write write;
    // The last dot of this writer, before and after the function ran.
    private @Nullable Dot previous;
    private @Nullable Dot dot;
    private long sinceMillis;

    Update(TypedStore<V> typed, String key, UnaryOperator<Optional<V>> change, RequestOptions options) {
        super(typed, Verb.UPDATE, key, options);
        this.typed = typed;
        this.change = change;
    }

    Step<Optional<V>> first() {
        return inTurn(() -> unconfirmed == null ? read() : retry(unconfirmed));
    }

    /** Never runs the function after a write that may have been applied: two values must not share one id. */
    private Step<Optional<V>> retry(WriteId id) {
        FailedUpdates.Failed failed = stores.failedUpdates.find(id, store, key);
        if (failed == null) {
            throw new WriteIdException(
                    this + ": write id " + id
                            + " names no recent update of this key through this node or client, so it is"
                            + " not known whether it was applied; nothing was changed now: read the key",
                    Outcome.UNKNOWN,
                    id);
        }

        Write first = failed.write();
        if (first == null) {
            unconfirmed = null;
            return read();
        }
        return write(first.again(), Optional.ofNullable(first.value()).map(typed.codec::decode));
    }

    private Step<Optional<V>> read() {
        return new Step.Await<>(bytes.get(key, options, timeForRequest()), this::found, failure -> {
            if (!isWorthAnotherTry(failure)) {
                throw failure;
            }
            return read();
        });
    }

    /**
     * Rereads a document from all members if it needs settling. If that read fails, the update continues without
     * settling. If such reads are slow, it continues at once, and a later update uses the result.
     */
    private Step<Optional<V>> found(Siblings siblings) {
        TypedReadResult<V> read = new TypedReadResult<>(typed, key, siblings);
        Optional<V> value = read.value();
        Optional<Document> history = history(siblings, value);
        if (history.isEmpty() || !typed.documents.shouldSettle(history.get(), siblings.floorMillis())) {
            return apply(siblings, read, value, history);
        }
        UnaryOperator<Document> settling = typed.documents.takeSettling(key);
        if (settling != null) {
            return apply(siblings, read, withDocument(value, settling), history.map(settling));
        }

        long askedNanos = stores.runtime.nanoTime();
        boolean waits = typed.documents.shouldAwaitRead(history.get());
        // Across regions it takes two round trips, and the write one. Among near members a long wait means a stall.
        int eighths = typed.documents.wasLastReadFast() ? 2 : 5;
        long readNanos = Math.max(timeForRequest() / 8 * eighths, waits ? 0 : UNAWAITED_NANOS);
        var complete = bytes.getComplete(key, readNanos)
                .whenComplete((all, failure) ->
                        typed.documents.readUpTo(failure == null ? all.beforeMillis() : 0, askedNanos));
        if (waits) {
            return new Step.Await<>(complete, this::settle, failure -> apply(siblings, read, value, history));
        }
        typed.documents.settleLater(key, complete.thenApplyAsync(this::settling, stores.runtime.callbacks()));
        return apply(siblings, read, value, history);
    }

    private UnaryOperator<Document> settling(CompleteRead complete) {
        return history(complete.siblings(), new TypedReadResult<>(typed, key, complete.siblings()).value())
                .map(document -> document.settleLater(complete.beforeMillis()))
                .orElse(UnaryOperator.identity());
    }

    private Step<Optional<V>> settle(CompleteRead complete) {
        TypedReadResult<V> read = new TypedReadResult<>(typed, key, complete.siblings());
        Optional<V> settled = withDocument(read.value(), document -> document.settle(complete.beforeMillis()));
        return apply(
                complete.siblings(),
                read,
                settled,
                history(complete.siblings(), settled).map(document -> document.settle(complete.beforeMillis())));
    }

    /** Returns the key's current document, or its remains if it was deleted. */
    private Optional<Document> history(Siblings siblings, Optional<V> value) {
        return value.orElse(null) instanceof DocumentValue<?> held
                ? Optional.of(held.document())
                : Remains.seenBy(siblings);
    }

    private Step<Optional<V>> apply(
            Siblings siblings, TypedReadResult<V> read, Optional<V> old, Optional<Document> history) {
        Optional<V> pending = Objects.requireNonNull(change.apply(old), "the function must not return null");
        WriteId id = stores.newWriteId();
        sinceMillis = 0;
        Optional<Document> cleared = history.map(Document::clear);
        Optional<V> changed = withDocument(
                pending, document -> stamp(cleared.map(document::after).orElse(document), id, siblings.floorMillis()));
        byte[] value = changed.map(typed::encode).orElse(null);
        if (isUnchanged(siblings, value)) {
            return new Step.Done<>(changed);
        }
        byte[] remains = value == null && cleared.isPresent()
                ? Document.CODEC.encode(stamp(cleared.get(), id, siblings.floorMillis()))
                : null;
        Expiry expiry = options.expiry() != null ? options.expiry() : read.expiry();
        return write(new Write(value, siblings.context(), expiry, id, Attempt.FIRST, sinceMillis, remains), changed);
    }

    private Document stamp(Document document, WriteId id, long floorMillis) {
        previous = typed.documents.lastDot(key);
        Document.Stamped stamped = document.stamp(id, floorMillis, previous);
        dot = stamped.dot();
        sinceMillis = stamped.sinceMillis();
        return stamped.document();
    }

    private void replaceDot(@Nullable Dot expected, @Nullable Dot next) {
        if (sinceMillis != 0) {
            typed.documents.replaceDot(key, expected, next);
        }
    }

    /** If the replicas disagree, the value may come from a failed write, which has not reached a quorum. */
    private boolean isUnchanged(Siblings read, byte @Nullable [] value) {
        boolean isEqual = value == null
                ? read.values().isEmpty()
                : read.values().size() == 1
                        && read.remains() == null
                        && options.expiry() == null
                        && Arrays.equals(value, read.values().get(0).value());
        return isEqual && read.isConverged();
    }

    @SuppressWarnings("unchecked") // with returns the type it is declared on
    private static <V> Optional<V> withDocument(Optional<V> value, UnaryOperator<Document> step) {
        return value.map(
                any -> any instanceof DocumentValue<?> held ? (V) held.with(step.apply(held.document())) : any);
    }

    private Step<Optional<V>> write(Write next, Optional<V> changed) {
        long leftNanos = timeForRequest();
        write = next;
        replaceDot(previous, dot);
        return send(next, leftNanos, result -> new Step.Done<>(changed), failure -> {
            if (unconfirmed != null) {
                return repeat(next, changed, failure);
            }
            write = null;
            replaceDot(dot, previous);
            if (!isWorthAnotherTry(failure)) {
                throw failure;
            }
            return read();
        });
    }

    /** Retries a write whose outcome is unknown, with exponential backoff, until the timeout ends (ADR 0008). */
    private Step<Optional<V>> repeat(Write sent, Optional<V> changed, DynamoException failure) {
        long spareNanos = leftNanos() - timeoutNanos / 16;
        if (!isRetryable(failure) || spareNanos <= 0) {
            throw failure;
        }
        if (failure instanceof OverloadedException || failure.getCause() instanceof OverloadedException) {
            pauseNanos = Math.max(pauseNanos, OperationLimit.RETRY_AFTER.toNanos());
        }
        // Jitter, so that writes that failed together are not retried together.
        long delayNanos = pauseNanos + Math.floorMod(sent.id().random(), pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return Step.await(stores.runtime.delay(Math.min(delayNanos, spareNanos)), over -> {
            if (!hasTime()) {
                throw failure;
            }
            return write(sent.again(), changed);
        });
    }

    private boolean isWorthAnotherTry(DynamoException failure) {
        return isRetryable(failure) && ++tries < TRIES_MAX && hasTime();
    }

    private boolean isRetryable(DynamoException failure) {
        return failure instanceof QuorumException
                || failure instanceof WriteIdException && sinceMillis != 0 && unconfirmed == null
                || failure instanceof OverloadedException
                || failure instanceof UnavailableException && !stores.isClosed;
    }

    @Override
    void ended(@Nullable Throwable failure) {
        if (write != null && options.id() != null) {
            stores.failedUpdates.add(options.id().id(), store, key, write);
        }
        // If a retry fails before sending anything, keep what was recorded for the first attempt.
        if (failure instanceof DynamoException known && (write != null || unconfirmed == null)) {
            known.writeId().ifPresent(id -> stores.failedUpdates.add(id, store, key, write));
        }
        super.ended(failure);
    }
}
