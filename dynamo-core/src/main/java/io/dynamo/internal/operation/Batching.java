package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the reads and writes of one store like its {@link ByteStore}, but lets concurrent ones share batches. Single
 * and bulk calls both come here, and each kind of request has a {@link Batcher}. Thread-safe.
 */
public final class Batching {
    private final NodeRuntime runtime;
    private final Batchers single;
    private final Batchers bulk;

    private record Batchers(ReadBatcher values, ReadBatcher contexts, WriteBatcher writes) {}

    public Batching(Environment environment, ByteStore store, String name) {
        this.runtime = environment.runtime;
        this.single = batchers(environment, store, name, /* isBulk= */ false);
        this.bulk = batchers(environment, store, name, /* isBulk= */ true);
    }

    private static Batchers batchers(Environment environment, ByteStore store, String name, boolean isBulk) {
        WriteBatcher writes = new WriteBatcher(environment, store, name, isBulk);
        return new Batchers(
                new ReadBatcher(environment, store, name, isBulk, /* withValues= */ true, writes),
                new ReadBatcher(environment, store, name, isBulk, /* withValues= */ false, writes),
                writes);
    }

    private Batchers of(RequestOptions options) {
        return options.isBulk() ? bulk : single;
    }

    /** See {@link ByteStore#get}. */
    public CompletableFuture<Siblings> get(String key, RequestOptions options, long leftNanos) {
        return of(options).values.read(key, options, leftNanos, runtime.nanoTime());
    }

    /** Reads a key for its {@link Context} alone. The rest of the result may be missing. */
    public CompletableFuture<Siblings> getContext(String key, RequestOptions options, long leftNanos) {
        return of(options).contexts.read(key, options, leftNanos, runtime.nanoTime());
    }

    /** See {@link ByteStore#write}. The result of a bulk call's write may have nothing but its id. */
    public CompletableFuture<WriteResult> write(String key, Write write, RequestOptions options, long leftNanos) {
        return of(options).writes.write(key, write, options, leftNanos, runtime.nanoTime());
    }

    /** Sends the requests of bulk calls that wait for more. Call it when no more are at hand. */
    public void flush() {
        bulk.values.flush();
        bulk.contexts.flush();
        bulk.writes.flush();
    }
}
