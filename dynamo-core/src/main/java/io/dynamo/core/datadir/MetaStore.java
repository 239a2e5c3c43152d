package io.dynamo.core.datadir;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the values of {@link MetaKey}s. A read that fails throws a {@link StorageException}. A write never
 * throws: its callback gets the failure. Thread-safe.
 */
public final class MetaStore {

    private final StorageEngine engine;
    private final Executor callbacks;

    /** Creates a store whose callbacks run on any thread. */
    public MetaStore(StorageEngine engine) {
        this(engine, Runnable::run);
    }

    /** Creates a store whose callbacks run on an executor, such as a lane. */
    public MetaStore(StorageEngine engine, Executor callbacks) {
        this.engine = engine;
        this.callbacks = callbacks;
    }

    public byte @Nullable [] get(MetaKey key) {
        return engine.get(KeySpace.META, key.bytes());
    }

    public boolean contains(MetaKey key) {
        return get(key) != null;
    }

    /** Returns the values of a key for all members or partitions, by member or partition. */
    public Map<String, byte[]> getAll(MetaKey key) {
        Map<String, byte[]> values = new TreeMap<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.META, key.bytes(), StoredKey.endOf(key.bytes()))) {
            scan.forEachRemaining(entry -> values.put(
                    new String(entry.getKey(), StandardCharsets.UTF_8)
                            .substring(key.name().length()),
                    entry.getValue()));
        }
        return values;
    }

    /** Writes a batch so that it survives a power failure. */
    public void sync(WriteBatch batch, Runnable stored, Consumer<StorageException> failed) {
        write(batch, Durability.SYNC, stored, failed);
    }

    /** Writes a batch so that it survives a power failure; the result fails with a {@link StorageException}. */
    public CompletableFuture<Void> sync(WriteBatch batch) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        sync(batch, () -> result.complete(null), result::completeExceptionally);
        return result;
    }

    /** Writes a batch that a power failure may undo. */
    public void buffer(WriteBatch batch, Consumer<StorageException> failed) {
        write(batch, Durability.BUFFERED, () -> {}, failed);
    }

    private void write(WriteBatch batch, Durability durability, Runnable stored, Consumer<StorageException> failed) {
        Consumer<@Nullable StorageException> done =
                failure -> callbacks.execute(failure == null ? stored : () -> failed.accept(failure));
        try {
            engine.write(batch, durability, done);
        } catch (StorageException e) {
            done.accept(e);
        }
    }
}
