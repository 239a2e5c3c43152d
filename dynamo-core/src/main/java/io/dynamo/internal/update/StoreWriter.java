package io.dynamo.internal.update;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.DocumentValue;
import io.dynamo.internal.operation.Call;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Prepares the puts, deletes and updates of one store, and holds the state that they share. Thread-safe. */
public final class StoreWriter<V> {
    /** The read and the write of a renewal share the remaining time equally. */
    private static final int RENEWAL_REQUESTS = 2;

    public final StoreHandle<V> store;
    final UpdateQueue queue;
    final DocumentWriter documents;
    final FailedUpdates failedUpdates;

    public StoreWriter(StoreHandle<V> store, FailedUpdates failedUpdates) {
        this(store, new UpdateQueue(), new DocumentWriter(store.environment()), failedUpdates);
    }

    private StoreWriter(
            StoreHandle<V> store, UpdateQueue queue, DocumentWriter documents, FailedUpdates failedUpdates) {
        this.store = store;
        this.queue = queue;
        this.documents = documents;
        this.failedUpdates = failedUpdates;
    }

    /** Returns a writer for another view of the same store. The writes of both are ordered together. */
    public StoreWriter<V> of(StoreHandle<V> view) {
        return new StoreWriter<>(view, queue, documents, failedUpdates);
    }

    /**
     * Erases the edits that have lost to a delete, which a read of an absent key has found (ADR 0045). Nothing waits for
     * it: if it fails, the next reader tries again.
     */
    public void deleteLeftovers(String key, Siblings read) {
        // A last-write-wins delete could also remove a write that the read has not seen.
        if (!read.values().isEmpty() && store.reconciler() != Reconciler.<V>lastWriteWins()) {
            var unused = Failures.attempt(
                    () -> write(key, null, DocumentContext.of(read)).start());
        }
    }

    /** Encodes the value of a put, or refuses a value that only an update may write. */
    public byte[] encodeForPut(V value) {
        CartRule.checkPut(value);
        return store.encode(value);
    }

    public Call<WriteResult> write(String key, @Nullable V value, Context context, Option... options) {
        Operation<WriteResult> write = store.operation(value == null ? Verb.DELETE : Verb.PUT, key, options);
        byte[] encoded = value == null ? null : encodeForPut(value);
        write.valueBytes = encoded == null ? 0 : encoded.length;
        return new Call<>(write, () -> send(write, value, encoded, context, write.timeoutNanos));
    }

    /**
     * Sends a put or a delete. If a delete's stamp is below the low watermark, reads the current one and stamps the
     * delete again (ADR 0046). If an id that the caller does not know is refused, tries once more with a new one (ADR
     * 0029).
     */
    private Step<WriteResult> send(
            Operation<WriteResult> operation,
            @Nullable V value,
            byte @Nullable [] encoded,
            Context context,
            long leftNanos) {
        Siblings read = context instanceof DocumentContext seen ? seen.read : null;
        Supplier<Write> named =
                () -> operation.named(encoded, read == null ? context : read.context(), value instanceof DocumentValue);
        if (value != null || read == null) {
            return operation.send(named.get(), leftNanos, Step.Done::new, failure -> {
                if (operation.options.id() != null || !mayRenew(operation, failure)) {
                    throw failure;
                }
                return Operation.sendOnce(operation, named.get(), operation.leftNanos());
            });
        }
        return operation.send(
                clearing(operation, named.get(), read, read.lowWatermarkMillis()),
                leftNanos,
                Step.Done::new,
                failure -> {
                    if (!mayRenew(operation, failure)) {
                        throw failure;
                    }
                    long shareNanos = operation.leftNanos() / RENEWAL_REQUESTS;
                    return Step.await(
                            store.bytes().get(operation.key, operation.options, shareNanos),
                            now -> Operation.sendOnce(
                                    operation,
                                    clearing(operation, named.get(), read, now.lowWatermarkMillis()),
                                    shareNanos));
                });
    }

    private static boolean mayRenew(Operation<?> operation, DynamoException failure) {
        return failure instanceof WriteIdException && operation.unconfirmed == null && operation.leftNanos() > 0;
    }

    /** Makes a delete clear the documents that its context has seen (ADR 0045). */
    private Write clearing(Operation<?> operation, Write delete, Siblings read, long lowWatermarkMillis) {
        return TombstoneMetadata.seenBy(read)
                .map(seen -> {
                    // Only operations that are serialized per key may share an actor.
                    boolean isInTurn = operation instanceof QueuedOperation;
                    Document.Dot previous = isInTurn ? documents.lastDot(operation.key) : null;
                    // A retry may have read newer versions, so it is stamped with a new id.
                    Document.Stamped cleared =
                            seen.clear().stamp(store.environment().newWriteId(), lowWatermarkMillis, previous);
                    if (isInTurn) {
                        documents.replaceDot(operation.key, previous, cleared.dot());
                    }
                    return delete.leaving(cleared);
                })
                .orElse(delete);
    }

    /** Does not decode the old value, so it also replaces a value that cannot be read. */
    public Call<WriteResult> replace(String key, @Nullable V value, Option... options) {
        if (value != null) {
            return put(key, value, encodeForPut(value), options);
        }
        // A delete removes only what its read has seen, unless it wins by its timestamp (ADR 0022).
        boolean needsPrimary = store.reconciler() != Reconciler.<V>lastWriteWins();
        Option[] all = needsPrimary ? new Option[] {RequestOptions.needingPrimary(options)} : options;
        var delete = new QueuedOperation<WriteResult>(this, Verb.REMOVE, key, RequestOptions.of(Verb.REMOVE, all));
        return new Call<>(delete, () -> delete.inTurn(null, alone -> readAndSend(delete, null, null)));
    }

    /** Like {@link #replace}, for a value that is already encoded. */
    public Call<WriteResult> put(String key, V value, byte[] encoded, Option... options) {
        CoalescingPut put = new CoalescingPut(this, key, RequestOptions.of(Verb.REPLACE, options));
        put.valueBytes = encoded.length;
        return new Call<>(put, () -> put.first(() -> readAndSend(put, value, encoded)));
    }

    private Step<WriteResult> readAndSend(
            QueuedOperation<WriteResult> write, @Nullable V value, byte @Nullable [] encoded) {
        return Step.await(
                store.bytes().get(write.key, write.options, write.timeForRequest()),
                read -> send(write, value, encoded, DocumentContext.of(read), write.timeForRequest()));
    }

    public Call<Optional<V>> change(String key, UnaryOperator<Optional<V>> change, Option... options) {
        CoalescingUpdate<V> update = new CoalescingUpdate<>(this, key, change, RequestOptions.of(Verb.UPDATE, options));
        update.valueBytes = change instanceof SizedChange<V> sized ? sized.bytes() : 0;
        return new Call<>(update, update::first);
    }
}
