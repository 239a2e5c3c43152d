package io.dynamo.internal.update;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.DocumentValue;
import io.dynamo.internal.operation.Call;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.PutContext;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.ExpiredDocument;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the puts, deletes and updates of one store, and holds the state that they share. Thread-safe.
 *
 * <p>A put or delete with a context needs no read, because the context already says which versions it replaces. Without
 * a context, the operation first reads the key to get one: a blind write would replace nothing, and become a sibling of
 * the stored value. The store's codec is not applied to that read, so an unreadable value can still be replaced. Like
 * updates, operations without a context run one at a time per key, in the {@link UpdateQueue}.
 *
 * <p>The delete of a {@link Document} is stamped like any change to it. The cluster refuses a stamp that is older than
 * its low watermark. Every write also has a {@link WriteId}.
 */
public final class StoreWriter<V> {
    /** Stamping a refused delete again takes a read and a write, which share the remaining time equally. */
    private static final int RESTAMP_REQUESTS = 2;

    public final StoreHandle<V> store;
    final UpdateQueue queue;
    final LastDots lastDots;
    final CompactionPolicy compaction;
    final FailedUpdates failedUpdates;
    /** Identifies the queue to the sequencers of its keys. */
    final long caller;
    /** Whether updates take turns with those of other nodes and clients. Those of counters and carts commute. */
    final boolean takesTurns;

    /** Whether the codec, the reconciler and the function of each update are the library's own. */
    final boolean isForCounters;

    public StoreWriter(StoreHandle<V> store, FailedUpdates failedUpdates) {
        this.store = store;
        this.queue = new UpdateQueue();
        this.lastDots = new LastDots();
        this.compaction = new CompactionPolicy(store.environment());
        this.failedUpdates = failedUpdates;
        this.caller = store.environment().newCaller();
        this.takesTurns = store.reconciler() != AddWinsCart.RECONCILER;
        this.isForCounters = false;
    }

    private StoreWriter(StoreHandle<V> view, StoreWriter<V> original, boolean isForCounters) {
        this.store = view;
        this.queue = original.queue;
        this.lastDots = original.lastDots;
        this.compaction = original.compaction;
        this.failedUpdates = original.failedUpdates;
        this.caller = original.caller;
        this.takesTurns = original.takesTurns && !isForCounters;
        this.isForCounters = isForCounters;
    }

    /** Returns a writer for another view of the same store. The writes of both are ordered together. */
    public StoreWriter<V> forView(StoreHandle<V> view) {
        return new StoreWriter<>(view, this, isForCounters);
    }

    /** Returns a writer for the increments of counters, which commute, and so take no turns. */
    public StoreWriter<V> forCounters() {
        return new StoreWriter<>(store, this, /* isForCounters= */ true);
    }

    /** Encodes the value of a put, or refuses a value that only an update may write. */
    public byte[] encodeForPut(String key, V value) {
        CartRule.checkPut(value);
        return store.encode(key, value);
    }

    /** Prepares a put that replaces the versions of a context. */
    public Call<WriteResult> put(String key, V value, Context context, Option... options) {
        Operation<WriteResult> put = store.operation(Verb.PUT, key, options);
        byte[] encoded = encodeForPut(key, value);
        put.holdValue(encoded.length);
        return new Call<>(put, () -> sendPut(put, value, encoded, context, put.timeoutNanos));
    }

    /** Prepares a put that replaces whatever a read of the key finds. */
    public Call<WriteResult> put(String key, V value, Option... options) {
        return putEncoded(key, value, encodeForPut(key, value), options);
    }

    /** Prepares a put without a context, for a value that {@link #encodeForPut} has already encoded. */
    public Call<WriteResult> putEncoded(String key, V value, byte[] encoded, Option... options) {
        CoalescingPut put = new CoalescingPut(this, key, RequestOptions.of(Verb.REPLACE, options));
        put.holdValue(encoded.length);
        Supplier<Step<WriteResult>> readAndWrite =
                () -> readContext(put, context -> sendPut(put, value, encoded, context, put.timeForRequest()));
        return new Call<>(put, () -> put.firstStep(readAndWrite));
    }

    /** Prepares a delete of the versions of a context. */
    public Call<WriteResult> delete(String key, Context context, Option... options) {
        Operation<WriteResult> delete = store.operation(Verb.DELETE, key, options);
        return new Call<>(delete, () -> sendDelete(delete, context, delete.timeoutNanos));
    }

    /** Prepares a delete of whatever a read of the key finds. */
    public Call<WriteResult> delete(String key, Option... options) {
        // A delete removes only what its read has seen, so that read needs a primary replica: a fallback may lack the
        // value. In a last-write-wins store, the delete wins by its timestamp instead (ADR 0022).
        Option[] all = isLastWriteWins() ? options : new Option[] {RequestOptions.needingPrimary(options)};
        boolean isOfRecord = takesTurns && store.reconciler() == Document.RECONCILER;
        DeleteByKey delete = new DeleteByKey(this, key, RequestOptions.of(Verb.REMOVE, all), isOfRecord);
        return new Call<>(delete, delete::firstStep);
    }

    /** Prepares an update, which replaces the value of a key by the result of a function. */
    public Call<Optional<V>> update(String key, UnaryOperator<Optional<V>> change, Option... options) {
        // Last-write-wins merges nothing, so an update that started from a fallback's "not found" would erase the
        // value.
        Option[] all = isLastWriteWins() ? new Option[] {RequestOptions.needingPrimary(options)} : options;
        CoalescingUpdate<V> update = new CoalescingUpdate<>(this, key, change, RequestOptions.of(Verb.UPDATE, all));
        if (change instanceof SizedChange<V> sized) {
            update.holdValue(sized.bytes());
        }
        return new Call<>(update, update::beginTry);
    }

    boolean isLastWriteWins() {
        return store.reconciler() == Reconciler.<V>lastWriteWins();
    }

    private Step<WriteResult> readContext(
            QueuedOperation<WriteResult> write, Function<Context, Step<WriteResult>> then) {
        return write.readBeforeWriting(
                leftNanos -> store.batching().getContext(write.key, write.options, leftNanos),
                write.timeForRequest(),
                read -> then.apply(read.context()),
                failure -> {
                    throw failure;
                });
    }

    private Step<WriteResult> sendPut(
            Operation<WriteResult> put, V value, byte[] encoded, Context context, long leftNanos) {
        Context seen = DocumentContext.versionsOf(context);
        return send(
                put,
                () -> newWrite(put, encoded, seen, value instanceof DocumentValue),
                leftNanos,
                result -> new Step.Done<>(PutContext.addTo(result, encoded)));
    }

    Step<WriteResult> sendDelete(Operation<WriteResult> delete, Context context, long leftNanos) {
        if (context instanceof DocumentContext withDocuments) {
            return sendDocumentDelete(delete, withDocuments.read, leftNanos);
        }
        // A put has not read the low watermark, so the node stamps this delete, from the outline in the token.
        Context seen = context instanceof PutContext ? Context.ofBytes(context.toBytes()) : context;
        return send(delete, () -> newDelete(delete, seen), leftNanos, Step.Done::new);
    }

    /**
     * Sends a write. A generated id contains the time, so it is refused if a client has missed a jump of the cluster's
     * clock. The refusal corrects the client's clock, and the write is sent once more with a new id (ADR 0029).
     */
    private static Step<WriteResult> send(
            Operation<WriteResult> operation,
            Supplier<Write> newWrite,
            long leftNanos,
            Function<WriteResult, Step<WriteResult>> then) {
        return operation.send(newWrite.get(), leftNanos, then, failure -> {
            if (operation.hasCallerId() || !mayRebuild(operation, failure)) {
                throw failure;
            }
            return operation.send(newWrite.get(), operation.leftNanos(), then, again -> {
                throw again;
            });
        });
    }

    /**
     * Sends the delete of a document. If the context is old, the delete may be stamped below the cluster's low
     * watermark, and be refused. It then reads the current low watermark, and is stamped and sent once more.
     */
    private Step<WriteResult> sendDocumentDelete(Operation<WriteResult> delete, Siblings read, long leftNanos) {
        Write first = newDocumentDelete(delete, read, read.lowWatermarkMillis());
        return delete.send(first, leftNanos, Step.Done::new, failure -> {
            if (!mayRebuild(delete, failure)) {
                throw failure;
            }
            long shareNanos = delete.leftNanos() / RESTAMP_REQUESTS;
            return Step.await(
                    store.bytes().get(delete.key, delete.options, shareNanos),
                    now -> Operation.sendOnce(
                            delete, newDocumentDelete(delete, read, now.lowWatermarkMillis()), shareNanos));
        });
    }

    /** Returns whether a write was refused because of its id or stamp, and there is time to send another one. */
    private static boolean mayRebuild(Operation<?> operation, DynamoException failure) {
        return failure instanceof WriteIdException && !operation.mayBeApplied() && operation.leftNanos() > 0;
    }

    /** Builds a delete whose {@link TombstoneMetadata} removes the documents that a read has seen. */
    private Write newDocumentDelete(Operation<?> operation, Siblings read, long lowWatermarkMillis) {
        Write delete = newDelete(operation, read.context());
        return ExpiredDocument.mergeInto(TombstoneMetadata.mergedDocument(read), read)
                .map(seen -> {
                    // Only queued operations may continue the key's actor: concurrent ones could use a counter twice.
                    boolean isInTurn = operation instanceof QueuedOperation;
                    Document.Dot previous = isInTurn ? lastDots.lastDot(operation.key) : null;
                    // A retry may have read newer versions, which makes it another change. So the stamp gets a new id.
                    // A delete by key is a new call even if the key is gone, and so wins over an earlier put.
                    Document.Stamped cleared = (isInTurn ? seen.clear().markWhole() : seen.clear())
                            .stamp(store.environment().newWriteId(), lowWatermarkMillis, previous);
                    if (isInTurn) {
                        lastDots.replaceDot(operation.key, previous, cleared.dot());
                    }
                    return delete.leaving(cleared);
                })
                .orElse(delete);
    }

    private static Write newDelete(Operation<?> operation, Context seen) {
        return newWrite(operation, /* value= */ null, seen, /* isDocument= */ false);
    }

    /** Builds a write with the caller's id or a new one. The time in a caller's id counts as a document's stamp. */
    private static Write newWrite(Operation<?> operation, byte @Nullable [] value, Context seen, boolean isDocument) {
        Expiry expiry = operation.options.expiry();
        RequestOptions.Id given = operation.options.id();
        Write write;
        if (given == null) {
            WriteId id = operation.environment.newWriteId();
            write = new Write(value, seen, expiry, id, Attempt.ANONYMOUS, Operation.UNSTAMPED, null);
        } else {
            Attempt attempt = given.isRetry() ? Attempt.RETRY_ELSEWHERE : Attempt.FIRST;
            long sinceMillis = isDocument ? given.id().epochMillis() : Operation.UNSTAMPED;
            write = new Write(value, seen, expiry, given.id(), attempt, sinceMillis, null);
        }
        return operation instanceof QueuedOperation ? write.byKey() : write;
    }
}
