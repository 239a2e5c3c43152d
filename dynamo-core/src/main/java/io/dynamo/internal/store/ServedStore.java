package io.dynamo.internal.store;

import io.dynamo.api.Context;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.CompleteRead;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.FieldQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Wraps a store for remote clients. Their requests count towards the same limits as the node's own operations, and
 * complete on the {@code answers} executor instead of the node's threads.
 */
record ServedStore(Environment environment, ByteStore bytes, String name, Executor answers) implements ByteStore {

    @Override
    public String reconciler() {
        return bytes.reconciler();
    }

    @Override
    public boolean refusesBlindPuts() {
        return bytes.refusesBlindPuts();
    }

    @Override
    public void declareClaims() {
        bytes.declareClaims();
    }

    @Override
    public void declareDocuments() {
        bytes.declareDocuments();
    }

    @Override
    public void declareIndexes(List<String> fields) {
        bytes.declareIndexes(fields);
    }

    @Override
    public void dropIndex(String field) {
        bytes.dropIndex(field);
    }

    @Override
    public long generation() {
        return bytes.generation();
    }

    @Override
    public long timeoutNanos(RequestOptions options, boolean isWrite) {
        return bytes.timeoutNanos(options, isWrite);
    }

    @Override
    public CompletableFuture<Siblings> get(String key, RequestOptions options, long leftNanos) {
        return read(Verb.GET, key, options, () -> bytes.get(key, options, leftNanos));
    }

    @Override
    public CompletableFuture<TimedRead> getTimed(String key, RequestOptions options, long leftNanos) {
        return read(Verb.GET, key, options, () -> bytes.getTimed(key, options, leftNanos));
    }

    @Override
    public CompletableFuture<Context> awaitChange(String key, Context seen, long nanos) {
        CompletableFuture<Context> longPoll = bytes.awaitChange(key, seen, nanos);
        return Failures.cancelling(longPoll, longPoll.whenCompleteAsync((newer, failure) -> {}, answers));
    }

    @Override
    public CompletableFuture<GroupChanges> awaitGroup(String prefix, int rank, long cursor, long nanos) {
        CompletableFuture<GroupChanges> longPoll = bytes.awaitGroup(prefix, rank, cursor, nanos);
        return Failures.cancelling(longPoll, longPoll.whenCompleteAsync((changes, failure) -> {}, answers));
    }

    @Override
    public CompletableFuture<Siblings> getAnnounced(
            String key, Context announced, RequestOptions options, long leftNanos) {
        return read(Verb.GET, key, options, () -> bytes.getAnnounced(key, announced, options, leftNanos));
    }

    @Override
    public CompletableFuture<WriteResult> write(String key, Write write, RequestOptions options, long leftNanos) {
        Verb verb = write.value() == null ? Verb.DELETE : Verb.PUT;
        Operation<WriteResult> put = new Operation<>(environment, bytes, name, verb, key, options);
        put.holdValue(write.value() == null ? 0 : write.value().length);
        return put.start(() -> Operation.sendOnce(put, write, leftNanos), answers);
    }

    @Override
    public void endTurn(String key, long caller) {
        bytes.endTurn(key, caller);
    }

    @Override
    public CompletableFuture<List<Optional<Head>>> readBatch(
            List<String> keys, boolean withValues, RequestOptions options, long leftNanos) {
        return read(Verb.GET, keys.get(0), options, () -> bytes.readBatch(keys, withValues, options, leftNanos));
    }

    @Override
    public CompletableFuture<List<Written<WriteResult>>> writeBatch(
            List<Put> puts, RequestOptions options, long leftNanos) {
        Operation<List<Written<WriteResult>>> batch = new Operation<>(
                environment, bytes, name, Verb.PUT_ALL, puts.getFirst().key(), options);
        batch.holdValue(
                puts.stream().mapToInt(put -> put.write().contentBytes()).sum());
        return batch.start(() -> Step.await(bytes.writeBatch(puts, options, leftNanos), Step.Done::new), answers);
    }

    @Override
    public CompletableFuture<Page<String>> keys(byte[] page, RequestOptions options, long leftNanos) {
        return read(Verb.KEYS, "", options, () -> bytes.keys(page, options, leftNanos));
    }

    @Override
    public CompletableFuture<Page<Scanned>> scan(String prefix, byte[] page, RequestOptions options, long leftNanos) {
        return read(Verb.SCAN, prefix, options, () -> bytes.scan(prefix, page, options, leftNanos));
    }

    @Override
    public CompletableFuture<Page<Scanned>> find(
            FieldQuery query, boolean declares, byte[] page, RequestOptions options, long leftNanos) {
        return read(Verb.SCAN, "", options, () -> bytes.find(query, declares, page, options, leftNanos));
    }

    @Override
    public CompletableFuture<Page<Integer>> count(String prefix, byte[] page, RequestOptions options, long leftNanos) {
        return read(Verb.SCAN, prefix, options, () -> bytes.count(prefix, page, options, leftNanos));
    }

    private <T> CompletableFuture<T> read(
            Verb verb, String key, RequestOptions options, Supplier<CompletableFuture<T>> request) {
        Operation<T> read = new Operation<>(environment, bytes, name, verb, key, options);
        return read.start(() -> Step.await(request.get(), Step.Done::new), answers);
    }

    @Override
    public CompletableFuture<CompleteRead> getComplete(String key, long leftNanos) {
        return read(Verb.GET, key, RequestOptions.NONE, () -> bytes.getComplete(key, leftNanos));
    }
}
