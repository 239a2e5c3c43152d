package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches the records that one lane has last read from the memory engine, so that the write which follows a read need not
 * decode them again. A new record evicts the one in its slot. Not thread-safe.
 */
final class RecentRecords implements RecordCache {
    /** Enough for a lane's part of a batch. The engine copies only values below 4 KiB, so they take at most 512 KiB. */
    private static final int SLOTS = 128;

    private final @Nullable StoredKey[] keys = new StoredKey[SLOTS];
    private final @Nullable StoredRecord[] records = new StoredRecord[SLOTS];
    private @Nullable StoredKey lastWritten;

    @Override
    public @Nullable StoredRecord get(StoredKey key) {
        StoredRecord record = records[slotOf(key)];
        return record != null && key.equals(keys[slotOf(key)]) ? record : null;
    }

    @Override
    public void put(StoredKey key, StoredRecord record) {
        keys[slotOf(key)] = key;
        records[slotOf(key)] = record;
    }

    /** Keeps only the last written record, because each keeps the whole message that it arrived in. */
    @Override
    public void replace(StoredKey key, StoredRecord record) {
        if (get(key) != null) {
            remove(Objects.requireNonNullElse(lastWritten, key));
            put(key, record);
            lastWritten = key;
        }
    }

    @Override
    public void remove(StoredKey key) {
        if (get(key) != null) {
            records[slotOf(key)] = null;
        }
    }

    @Override
    public void clear() {
        Arrays.fill(records, null);
    }

    private static int slotOf(StoredKey key) {
        return key.hashCode() & (SLOTS - 1);
    }
}
