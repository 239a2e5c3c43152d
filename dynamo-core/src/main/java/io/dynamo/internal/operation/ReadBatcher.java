package io.dynamo.internal.operation;

import io.dynamo.api.RequestOptions;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Siblings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Groups reads. Without values, a result of a batch has only a context, which is all that a put needs. */
final class ReadBatcher extends Batcher<Siblings, ReadBatcher.Read> {
    /** A batch leaves half of the time to the single reads that may follow it. */
    private static final int TIMEOUT_DIVISOR = 2;

    private final boolean withValues;
    private final WriteBatcher writes;

    /** {@code writes} takes the writes that follow the reads. */
    ReadBatcher(
            Environment environment,
            ByteStore store,
            String name,
            boolean isBulk,
            boolean withValues,
            WriteBatcher writes) {
        super(environment, store, "get " + name, isBulk);
        this.withValues = withValues;
        this.writes = writes;
    }

    CompletableFuture<Siblings> read(String key, RequestOptions options, long leftNanos, long nowNanos) {
        Read read = new Read(key, options, nowNanos + leftNanos);
        return options.allowsBatch() ? submit(read, nowNanos) : submitAlone(read, leftNanos);
    }

    @Override
    Function<String, ?> destinations(RequestOptions shared) {
        return store.batchDestinations(shared, /* isWrite= */ false);
    }

    @Override
    CompletableFuture<Runnable> send(List<Read> batch, RequestOptions shared, long leftNanos) {
        List<String> keys = new ArrayList<>(batch.size());
        batch.forEach(read -> keys.add(read.key));
        return Failures.attempt(() -> store.readBatch(keys, withValues, shared, leftNanos / TIMEOUT_DIVISOR))
                .handle((heads, failure) -> failure == null
                        ? () -> writes.collectDuring(() -> deliver(batch, heads))
                        : () -> batch.forEach(read -> read.batchFailure = Failures.unwrap(failure)));
    }

    private void deliver(List<Read> batch, List<Optional<Head>> heads) {
        for (int i = 0; i < batch.size() && heads.size() == batch.size(); i++) {
            if (heads.get(i).isPresent()) {
                batch.get(i).complete(heads.get(i).get().toSiblings());
            }
        }
    }

    final class Read extends BatchedRequest<Siblings> {
        Read(String key, RequestOptions options, long deadlineNanos) {
            super(key, options, deadlineNanos, ByteStore.batchedBytes(key, /* valueBytes= */ 0));
        }

        @Override
        CompletableFuture<Siblings> sendAlone(long leftNanos) {
            return store.get(key, options, leftNanos);
        }
    }
}
