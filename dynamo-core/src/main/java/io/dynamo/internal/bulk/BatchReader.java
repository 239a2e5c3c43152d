package io.dynamo.internal.bulk;

import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.ByteStore.Head;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the keys of a large {@code getAll} in batches. Used by one thread at a time.
 *
 * <p>The keys are divided into consecutive parts of 512. Asking for the first key of a part starts the batch for the
 * whole part, and the other keys share its result. A batch is only a shortcut: if it fails or has no result for a key,
 * {@link Bulk} reads that key with a single get.
 *
 * <p>Unlike a single get, a batch does not ask another replica when one is slow. It is therefore abandoned after the
 * failover delay, the time after which a single get would do so. The next seven parts then go straight to single gets,
 * so that a slow replica does not delay each of them again.
 */
final class BatchReader<V> {
    /** Up to this many keys are read without batches: single gets need one round, and avoid a slow replica. */
    static final int SINGLE_KEYS_MAX = 128;

    private static final int BATCH_KEYS = 512;
    private static final int BATCHES_SKIPPED_WHEN_SLOW = 7;
    // The failover delay is at most a quarter of the timeout.
    private static final int FAILOVER_DIVISOR = 4;

    private final StoreHandle<V> store;
    private final List<String> keys;
    private final RequestOptions options;
    private final Map<String, ReadResult<V>> found;
    /** The batch of the current keys; empty if they are left to single gets. */
    private Optional<CompletableFuture<Map<String, ReadResult<V>>>> batch = Optional.empty();
    /** No batch begins below this index. */
    private volatile int skipUntilIndex;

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
            boolean mayBatch = index >= skipUntilIndex && part.stream().allMatch(Operation::isValidKey);
            batch = mayBatch ? Optional.of(start(part, index)) : Optional.empty();
        }
        String key = keys.get(index);
        return batch.map(started -> started.thenApply(reads -> found.computeIfAbsent(key, reads::get) != null));
    }

    /** Starts a batch. Its result has no keys if it fails or is too slow. */
    private CompletableFuture<Map<String, ReadResult<V>>> start(List<String> part, int index) {
        NodeRuntime runtime = store.environment().runtime;
        var read = new Operation<Map<String, ReadResult<V>>>(
                store.environment(), store.bytes(), store.name(), Verb.GET, part.get(0), options);
        var result = new CompletableFuture<Map<String, ReadResult<V>>>();
        long failoverNanos = Math.min(store.bytes().failoverNanos(), read.timeoutNanos / FAILOVER_DIVISOR);
        NodeRuntime.Cancellable timer = runtime.schedule(failoverNanos, () -> {
            skipUntilIndex = index + BATCH_KEYS * (1 + BATCHES_SKIPPED_WHEN_SLOW);
            result.complete(Map.of());
        });
        var unused = Failures.attempt(() -> read.start(
                        () -> Step.await(
                                store.bytes().readBatch(part, /* withValues= */ true, options, read.timeoutNanos),
                                heads -> new Step.Done<>(decode(part, heads))),
                        runtime.callbacks()))
                .whenComplete((reads, failure) -> {
                    timer.cancel();
                    result.complete(failure == null ? reads : Map.of());
                });
        return result;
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
