package io.dynamo.core.handoff;

import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the stored hints of one lane, and keeps count of them (Dynamo §4.6). Confined to the lane.
 *
 * <p>{@link PendingHandoffs#handedOver} deletes a hint after its delivery.
 */
final class HintStore {

    private static final Logger LOG = LoggerFactory.getLogger(HintStore.class);

    private final StorageEngine engine;
    private final HintQuota quota;
    private final HintRecount recount;
    private final HintCounters counts;

    HintStore(StorageEngine engine, HintQuota quota) {
        this.engine = engine;
        this.quota = quota;
        this.recount = new HintRecount(engine);
        this.counts = new HintCounters(quota, recount, this::onDisk);
    }

    HintCounters counts() {
        return counts;
    }

    void mayBeIn(int partition) {
        recount.mayBeIn(partition);
    }

    /** Counts a slice of the hints from before the start; returns whether there are more. */
    boolean countMore(int slice) {
        return recount.resume(slice, (key, bytes) -> {
            StoredRecord record = decode(key, bytes);
            if (record != null) {
                counts.found(key, record);
            }
        });
    }

    /** Returns the hint on disk, ignoring staged changes; null if it cannot be read. */
    @Nullable
    StoredRecord onDisk(StoredKey key) {
        try {
            byte[] bytes = engine.get(KeySpace.HINTS, key.bytes());
            return bytes == null ? StoredRecord.NONE : decode(key, bytes);
        } catch (StorageException e) {
            LOG.warn("cannot read the hint of {}: {}", key, e.getMessage());
            return null;
        }
    }

    /** A key and its hint. */
    record Entry(StoredKey key, StoredRecord record) {}

    /**
     * Reads the next hints, in the order of their keys.
     *
     * @param next the key to begin with
     * @param bytesMax the approximate maximum size
     * @return the hints; empty at the end
     * @throws StorageException if the storage cannot be read
     */
    List<Entry> read(byte[] next, int entriesMax, long bytesMax) {
        List<Entry> entries = new ArrayList<>();
        byte[] from = next;
        long left = bytesMax;
        int partition = counts.partitionFrom(StoredKey.partitionOf(from));
        while (partition >= 0 && entries.size() < entriesMax && left > 0) {
            if (partition != StoredKey.partitionOf(from)) {
                from = StoredKey.partitionRange(partition);
            }
            try (StorageEngine.Scan scan = engine.scan(KeySpace.HINTS, from, StoredKey.endOfPartition(partition))) {
                while (scan.hasNext() && entries.size() < entriesMax && left > 0) {
                    var entry = scan.next();
                    StoredKey key = StoredKey.parse(entry.getKey());
                    StoredRecord record = decode(key, entry.getValue());
                    if (record != null) {
                        entries.add(new Entry(key, record));
                        left -= entry.getValue().length;
                    }
                }
            }
            partition = counts.partitionFrom(partition + 1);
        }
        return entries;
    }

    private @Nullable StoredRecord decode(StoredKey key, byte[] bytes) {
        try {
            return HintCodec.decode(key, bytes);
        } catch (StorageException e) {
            quota.damaged(e);
            return null;
        }
    }
}
