package io.dynamo.json;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.document.Document;
import io.dynamo.internal.bulk.BulkCall;
import io.dynamo.internal.observe.Calls;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Offers the operations of {@link Records} without blocking. Threading and error handling are the same as for
 * {@link AsyncStore}.
 */
public final class AsyncRecords<R extends Record> {
    private final TypedStore<Document> typed;
    private final AsyncStore<Document> store;
    private final StoreWriter<Document> writer;
    private final TypedStore<Document> lenient;
    private final RecordMapper<R> mapper;
    private final Calls calls;

    AsyncRecords(TypedStore<Document> store, TypedStore<Document> lenient, RecordMapper<R> mapper, Calls calls) {
        this.typed = store;
        this.store = store.async();
        this.writer = store.writer();
        this.lenient = lenient;
        this.mapper = mapper;
        this.calls = calls;
    }

    /** Reads a record; see {@link Records#get}. */
    public CompletionStage<Optional<R>> get(String key, Option... options) {
        return calls.start("get", () -> store.get(key, options).thenApply(result -> mapper.read(key, result)));
    }

    /** Changes a record; see {@link Records#update}. */
    public CompletionStage<R> update(String key, UnaryOperator<R> change, Option... options) {
        return calls.start("update", () -> {
            var update = mapper.update(key, change);
            return store.update(key, update::applyOrCreate, options)
                    .thenApply(changed -> update.result(changed.orElseThrow()));
        });
    }

    /** Changes a record, and returns the one before; see {@link Records#getAndUpdate}. */
    public CompletionStage<R> getAndUpdate(String key, UnaryOperator<R> change, Option... options) {
        return calls.start("getAndUpdate", () -> {
            var update = mapper.update(key, change);
            return store.update(key, update.returningPrevious(), options).thenApply(update::previous);
        });
    }

    /** Changes a record that exists; see {@link Records#updateIfPresent}. */
    public CompletionStage<Optional<R>> updateIfPresent(String key, UnaryOperator<R> change, Option... options) {
        return calls.start("updateIfPresent", () -> {
            var update = mapper.update(key, change);
            return store.update(key, stored -> stored.map(update::apply), RequestOptions.needingPrimary(options))
                    .thenApply(changed -> changed.map(update::result));
        });
    }

    /** Stores a record; see {@link Records#put}. */
    public CompletionStage<Void> put(String key, R record, Option... options) {
        return calls.start(
                "put",
                () -> lenient.async()
                        .update(key, mapper.put(key, record), RequestOptions.needingPrimary(options))
                        .thenAccept(changed -> {}));
    }

    /** Stores many records; see {@link Records#putAll}, and {@link AsyncStore#putAll} for cancellation. */
    public CompletionStage<Long> putAll(Stream<? extends Map.Entry<String, ? extends R>> entries, Option... options) {
        return calls.start("putAll", () -> BulkCall.start(preparePutAll(entries, options)));
    }

    Supplier<BulkCall<Long>> preparePutAll(
            Stream<? extends Map.Entry<String, ? extends R>> entries, Option... options) {
        Objects.requireNonNull(entries, "entries");
        Option all = RequestOptions.needingPrimary(options);
        return () -> BulkCall.<R>putAllDocuments(lenient.writer(), entries, mapper::put, all);
    }

    /** Changes many records; see {@link Records#updateAll}, and {@link AsyncStore#putAll} for cancellation. */
    public CompletionStage<Long> updateAll(Stream<String> keys, UnaryOperator<R> change, Option... options) {
        return calls.start("updateAll", () -> BulkCall.start(prepareUpdateAll(keys, change, options)));
    }

    Supplier<BulkCall<Long>> prepareUpdateAll(Stream<String> keys, UnaryOperator<R> change, Option... options) {
        Objects.requireNonNull(keys, "keys");
        Objects.requireNonNull(change, "change");
        Option all = RequestOptions.needingPrimary(options);
        return () -> BulkCall.updateAll(
                writer, keys, (key, stored) -> mapper.update(key, change).apply(stored), all);
    }

    /** Deletes a record; see {@link Records#delete}. */
    public CompletionStage<Void> delete(String key, Option... options) {
        return calls.start("delete", () -> store.delete(key, options).thenAccept(written -> {}));
    }

    /** Deletes all records whose keys begin with a prefix; see {@link AsyncStore#deleteAll}. */
    public CompletionStage<Long> deleteAll(String prefix, Option... options) {
        return calls.start("deleteAll", () -> store.deleteAll(prefix, options));
    }

    /** Reads the first records whose keys begin with a prefix; see {@link AsyncStore#scan}. */
    public CompletionStage<List<Map.Entry<String, R>>> scan(String prefix, int limit, Option... options) {
        return calls.start(
                "scan",
                () -> store.scan(prefix, limit, options)
                        .thenApply(page -> page.stream().map(mapper::read).toList()));
    }

    /**
     * Finds the first records whose field has a value; see {@link Records#find}. To read the next ones, pass the last key
     * to {@link Option#after}.
     *
     * @param limit the maximum number of records to return, at least 1
     */
    public CompletionStage<List<Map.Entry<String, R>>> find(String field, Object value, int limit, Option... options) {
        Objects.requireNonNull(field, "field");
        Objects.requireNonNull(value, "value");
        return calls.start(
                "find",
                () -> Failures.attempt(() -> {
                    var lookup = mapper.lookup(field, value);
                    return typed.firstMatches(lookup.query(), limit, lookup::match, options);
                }));
    }

    /** Counts the records whose keys begin with a prefix; see {@link Records#count}. */
    public CompletionStage<Long> count(String prefix, Option... options) {
        return calls.start("count", () -> store.count(prefix, options));
    }

    /** Reads many records; see {@link Records#getAll}. Cancelling the returned stage stops further reads. */
    public CompletionStage<Map<String, R>> getAll(Collection<String> keys, Option... options) {
        return calls.start("getAll", () -> {
            List<String> given = List.copyOf(keys);
            var reads = store.getAll(given, options).toCompletableFuture();
            return Failures.cancelling(reads, reads.thenApply(result -> mapper.read(given, result)));
        });
    }
}
