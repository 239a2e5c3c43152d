package io.dynamo.core.handoff;

import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and counts the stored hints (Dynamo §4.6) of one {@link Lane}. {@link PendingHandoffs} changes and deletes
 * them. Confined to the lane.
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
        this.counts = new HintCounters(quota, recount, this::readFromDisk);
    }

    HintCounters counts() {
        return counts;
    }

    void addPartitionToRecount(int partition) {
        recount.addPartition(partition);
    }

    /** Counts a slice of the hints that were on disk at startup; returns whether there are more. */
    boolean countMore(int slice) {
        return recount.scanSlice(slice, (key, bytes) -> {
            StoredRecord record = decode(key, bytes);
            if (record != null) {
                counts.countExisting(key, record);
            }
        });
    }

    /** Returns the committed hint of a key: {@link StoredRecord#NONE} if there is none, null if it is unreadable. */
    @Nullable
    StoredRecord readFromDisk(StoredKey key) {
        try {
            byte[] bytes = engine.get(KeySpace.HINTS, key.bytes());
            return bytes == null ? StoredRecord.NONE : decode(key, bytes);
        } catch (StorageException e) {
            LOG.warn("cannot read the hint of {}: {}", key, e.getMessage());
            return null;
        }
    }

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
        long bytesLeft = bytesMax;
        int partition = counts.nextPartitionWithHints(StoredKey.partitionOf(from));
        while (partition >= 0 && entries.size() < entriesMax && bytesLeft > 0) {
            if (partition != StoredKey.partitionOf(from)) {
                from = StoredKey.partitionRange(partition);
            }
            try (StorageEngine.Scan scan = engine.scan(KeySpace.HINTS, from, StoredKey.endOfPartition(partition))) {
                while (scan.hasNext() && entries.size() < entriesMax && bytesLeft > 0) {
                    var entry = scan.next();
                    StoredKey key = StoredKey.parse(entry.getKey());
                    StoredRecord record = decode(key, entry.getValue());
                    if (record != null) {
                        entries.add(new Entry(key, record));
                        bytesLeft -= entry.getValue().length;
                    }
                }
            }
            partition = counts.nextPartitionWithHints(partition + 1);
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
