package io.dynamo.internal.bulk;

import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.internal.ByteStore.Head;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the keys of a {@code getAll} in batches. Used by one thread at a time.
 *
 * <p>The keys are divided into consecutive parts of 512. Asking for the first key of a part starts the batch for the
 * whole part, and the other keys share its result. A batch is only a shortcut: if it fails or has no result for a key,
 * {@link Bulk} reads that key with a single get.
 */
final class BatchReader<V> {
    /** Up to this many keys are read without a batch, which would save nothing. */
    static final int SINGLE_KEYS_MAX = 4;

    private static final int BATCH_KEYS = 512;

    private final StoreHandle<V> store;
    private final List<String> keys;
    private final RequestOptions options;
    private final Map<String, ReadResult<V>> found;
    /** The batch of the current keys; empty if they are left to single gets. */
    private Optional<CompletableFuture<Map<String, ReadResult<V>>>> batch = Optional.empty();
    /** {@code found} gets the results, on any thread. */
    BatchReader(StoreHandle<V> store, List<String> keys, RequestOptions options, Map<String, ReadResult<V>> found) {
        this.store = store;
        this.keys = keys;
        this.options = options;
        this.found = found;
    }

    /**
     * Returns a future that reports whether the batch has read a key; empty if the key is in no batch. The keys must be
     * requested in their order.
     */
    Optional<CompletableFuture<Boolean>> read(int index) {
        if (index % BATCH_KEYS == 0) {
            List<String> part = keys.subList(index, Math.min(keys.size(), index + BATCH_KEYS));
            boolean mayBatch = part.stream().allMatch(Operation::isValidKey);
            batch = mayBatch ? Optional.of(start(part)) : Optional.empty();
        }
        String key = keys.get(index);
        return batch.map(started -> started.thenApply(reads -> found.computeIfAbsent(key, reads::get) != null));
    }

    /** Starts a batch. Its result has no keys if it fails. */
    private CompletableFuture<Map<String, ReadResult<V>>> start(List<String> part) {
        var read = new Operation<Map<String, ReadResult<V>>>(
                store.environment(), store.bytes(), store.name(), Verb.GET, part.get(0), options);
        return Failures.attempt(() -> read.start(
                        () -> Step.await(
                                store.bytes().readBatch(part, /* withValues= */ true, options, read.timeoutNanos),
                                heads -> new Step.Done<>(decode(part, heads))),
                        store.environment().runtime.callbacks()))
                .exceptionally(failure -> Map.of());
    }

    private Map<String, ReadResult<V>> decode(List<String> part, List<Optional<Head>> heads) {
        Map<String, ReadResult<V>> reads = new HashMap<>();
        for (int i = 0; i < part.size(); i++) {
            String key = part.get(i);
            heads.get(i)
                    .map(Head::read)
                    .map(read -> new TypedReadResult<>(store, key, read))
                    // If a concurrent delete has cancelled all stored values, a single get must clean them up.
                    .filter(result ->
                            result.siblings().isEmpty() == result.read.values().isEmpty())
                    .ifPresent(result -> reads.put(key, result));
        }
        return reads;
    }
}
