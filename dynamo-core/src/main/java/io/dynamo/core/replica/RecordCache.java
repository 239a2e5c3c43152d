package io.dynamo.core.replica;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.Version;
import io.dynamo.spi.StorageEngine;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches decoded records that are durable in the storage engine. Only requests add records; commits update those in the
 * cache. Records received from other nodes are not added: they would displace records that clients read.
 */
public interface RecordCache {

    /** Memory that a value may keep alive without being counted: the rest of its record or message. */
    int LITTLE = 1_024;

    @Nullable
    StoredRecord get(StoredKey key);

    void put(StoredKey key, StoredRecord record);

    /** Updates a record that is in the cache; does nothing if it is not. */
    void replace(StoredKey key, StoredRecord record);

    void remove(StoredKey key);

    void clear();

    /**
     * Returns the source of each lane's cache. All lanes share one, unless the engine is in memory.
     *
     * @param isVirtual whether the node runs in a deterministic simulation
     */
    static Supplier<RecordCache> forLanes(StorageEngine engine, long bytesMax, boolean isVirtual) {
        if (engine.isInMemory()) {
            return RecordCache::last;
        }
        RecordCache shared = isVirtual ? leastRecentlyUsed(bytesMax) : caffeine(bytesMax);
        return () -> shared;
    }

    /**
     * Returns a cache of one record, for in-memory engines: a request reads its record several times. For one lane
     * only.
     */
    static RecordCache last() {
        return new RecordCache() {
            private @Nullable StoredKey lastKey;
            private @Nullable StoredRecord last;

            @Override
            public @Nullable StoredRecord get(StoredKey key) {
                return isLast(key) ? last : null;
            }

            @Override
            public void put(StoredKey key, StoredRecord record) {
                lastKey = key;
                last = record;
            }

            @Override
            public void replace(StoredKey key, StoredRecord record) {
                last = isLast(key) ? record : last;
            }

            @Override
            public void remove(StoredKey key) {
                if (isLast(key)) {
                    clear();
                }
            }

            @Override
            public void clear() {
                lastKey = null;
                last = null;
            }

            private boolean isLast(StoredKey key) {
                StoredKey known = lastKey;
                return known != null && known.equals(key);
            }
        };
    }

    /** Returns the cache for production: it keeps the records that are read often. */
    static RecordCache caffeine(long bytesMax) {
        // Maintenance runs on the caller: the cache has no thread of its own.
        Cache<StoredKey, StoredRecord> cache = Caffeine.newBuilder()
                .maximumWeight(bytesMax)
                .weigher(RecordCache::bytes)
                .executor(Runnable::run)
                .build();
        return new RecordCache() {
            @Override
            public @Nullable StoredRecord get(StoredKey key) {
                return cache.getIfPresent(key);
            }

            @Override
            public void put(StoredKey key, StoredRecord record) {
                cache.put(key, record);
            }

            @Override
            public void replace(StoredKey key, StoredRecord record) {
                var unused = cache.asMap().replace(key, record);
            }

            @Override
            public void remove(StoredKey key) {
                cache.invalidate(key);
            }

            @Override
            public void clear() {
                cache.invalidateAll();
            }
        };
    }

    /** Returns the cache for simulations, which have one thread and must be deterministic. */
    static RecordCache leastRecentlyUsed(long bytesMax) {
        Map<StoredKey, StoredRecord> entries = new LinkedHashMap<>(16, 0.75f, true);
        return new RecordCache() {
            private long bytes;

            @Override
            public @Nullable StoredRecord get(StoredKey key) {
                return entries.get(key);
            }

            @Override
            public void put(StoredKey key, StoredRecord record) {
                StoredRecord before = entries.put(key, record);
                bytes += bytes(key, record) - (before == null ? 0 : bytes(key, before));
                var oldest = entries.entrySet().iterator();
                while (bytes > bytesMax && oldest.hasNext()) {
                    Map.Entry<StoredKey, StoredRecord> dropped = oldest.next();
                    bytes -= bytes(dropped.getKey(), dropped.getValue());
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
                StoredRecord before = entries.remove(key);
                bytes -= before == null ? 0 : bytes(key, before);
            }

            @Override
            public void clear() {
                entries.clear();
                bytes = 0;
            }
        };
    }

    private static int bytes(StoredKey key, StoredRecord record) {
        long bytes = 200L + key.bytes().length;
        for (Version version : record.set().versions()) {
            // Twice: the value, and its encoded form, which the version set may keep.
            bytes += 100 + 2L * version.valueBytes();
            // A version may keep alive the whole record that it arrived in.
            Slice content = version.content();
            bytes += content == null ? 0 : Math.max(0, content.array().length - content.length() - LITTLE);
        }
        return (int) Math.min(Integer.MAX_VALUE, bytes);
    }
}
