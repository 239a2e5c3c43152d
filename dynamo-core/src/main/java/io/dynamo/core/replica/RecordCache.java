package io.dynamo.core.replica;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.StorageEngine;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches records that are durable in the storage engine. A record is added when a request reads it or overwrites it,
 * and a commit only updates records that are cached already. Background work, which would displace the records that
 * clients read, does not add the records that it reads.
 */
public interface RecordCache {

    @Nullable
    StoredRecord get(StoredKey key);

    void put(StoredKey key, StoredRecord record);

    /** Updates a record that is in the cache; does nothing if it is not. */
    void replace(StoredKey key, StoredRecord record);

    void remove(StoredKey key);

    void clear();

    /**
     * Returns a supplier of the cache for each {@link Lane}. All lanes share one cache, unless the engine is in memory.
     *
     * @param isVirtual whether the node runs in a deterministic simulation
     */
    static Supplier<RecordCache> forLanes(StorageEngine engine, long bytesMax, boolean isVirtual) {
        if (engine.isInMemory()) {
            return RecordCache::recent;
        }
        RecordCache shared = isVirtual ? leastRecentlyUsed(bytesMax) : caffeine(bytesMax);
        return () -> shared;
    }

    /** Returns the cache of one lane for the memory engine. */
    static RecordCache recent() {
        return new RecentRecords();
    }

    /** Returns the cache for production: it keeps the records that are read often. */
    static RecordCache caffeine(long bytesMax) {
        // Maintenance runs on the caller: the cache has no thread of its own.
        Caffeine<StoredKey, PackedRecord> builder = Caffeine.newBuilder()
                .maximumWeight(bytesMax)
                .weigher(PackedRecord::bytes)
                .executor(Runnable::run);
        return new RecordCache() {
            private volatile Cache<StoredKey, PackedRecord> cache = builder.build();

            @Override
            public @Nullable StoredRecord get(StoredKey key) {
                PackedRecord packed = cache.getIfPresent(key);
                return packed == null ? null : packed.unpack();
            }

            @Override
            public void put(StoredKey key, StoredRecord record) {
                cache.put(key, PackedRecord.of(record));
            }

            @Override
            public void replace(StoredKey key, StoredRecord record) {
                var unused = cache.asMap().computeIfPresent(key, (same, before) -> PackedRecord.of(record));
            }

            @Override
            public void remove(StoredKey key) {
                cache.invalidate(key);
            }

            @Override
            public void clear() {
                // Every lane calls this, and invalidateAll() would scan the whole table each time, so replace the cache
                // instead. Another lane may still update the old one. That is harmless: its key is simply missing from
                // the new one.
                cache = builder.build();
            }
        };
    }

    /** Returns the cache for simulations, which have one thread and must be deterministic. */
    static RecordCache leastRecentlyUsed(long bytesMax) {
        Map<StoredKey, PackedRecord> entries = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
        return new RecordCache() {
            private long bytes;

            @Override
            public @Nullable StoredRecord get(StoredKey key) {
                PackedRecord packed = entries.get(key);
                return packed == null ? null : packed.unpack();
            }

            @Override
            public void put(StoredKey key, StoredRecord record) {
                PackedRecord packed = PackedRecord.of(record);
                PackedRecord before = entries.put(key, packed);
                bytes += PackedRecord.bytes(key, packed) - (before == null ? 0 : PackedRecord.bytes(key, before));
                var oldest = entries.entrySet().iterator();
                while (bytes > bytesMax && oldest.hasNext()) {
                    Map.Entry<StoredKey, PackedRecord> dropped = oldest.next();
                    bytes -= PackedRecord.bytes(dropped.getKey(), dropped.getValue());
                    oldest.remove();
                }
            }

            @Override
            public void replace(StoredKey key, StoredRecord record) {
                if (entries.containsKey(key)) {
                    put(key, record);
                }
            }

            @Override
            public void remove(StoredKey key) {
                PackedRecord before = entries.remove(key);
                bytes -= before == null ? 0 : PackedRecord.bytes(key, before);
            }

            @Override
            public void clear() {
                entries.clear();
                bytes = 0;
            }
        };
    }
}
