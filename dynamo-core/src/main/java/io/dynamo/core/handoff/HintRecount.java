package io.dynamo.core.handoff;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Counts the hints that were on disk when the node started. Works in small slices, so that the lane can serve requests
 * meanwhile (traps T19). A key that changes before the scan reaches it is counted by that change, and the scan skips
 * it.
 *
 * <p>Confined to the lane, except {@link #isDone}.
 */
final class HintRecount {

    private final StorageEngine engine;
    private final BitSet partitions = new BitSet();
    private final TreeSet<byte[]> ahead = new TreeSet<>(Arrays::compareUnsigned);
    // The partition being scanned; -1 if the scan is done, or there is nothing to scan.
    private volatile int partition = -1;
    private byte[] next = new byte[0];

    HintRecount(StorageEngine engine) {
        this.engine = engine;
    }

    /** Adds a partition that may contain hints. */
    void mayBeIn(int which) {
        partitions.set(which);
        partition = partitions.nextSetBit(0);
        next = StoredKey.partitionRange(partition);
    }

    /** Starts over, with some more partitions that may contain hints. */
    void restart(Set<Integer> more) {
        ahead.clear();
        more.forEach(this::mayBeIn);
    }

    /** Returns whether all hints are counted. */
    boolean isDone() {
        return partition < 0;
    }

    boolean hasCounted(StoredKey key) {
        return partition < 0
                || key.partition() < partition
                || (key.partition() == partition && Arrays.compareUnsigned(key.bytes(), next) < 0)
                || !partitions.get(key.partition())
                || ahead.contains(key.bytes());
    }

    void counted(StoredKey key) {
        if (!hasCounted(key)) {
            ahead.add(key.bytes());
        }
    }

    /**
     * Scans the next slice.
     *
     * @param steps the maximum number of entries and partitions to look at
     * @param found receives each entry that was not counted yet
     * @return whether there is more to scan
     * @throws StorageException if the storage cannot be read; the slice may be tried again
     */
    boolean resume(int steps, BiConsumer<StoredKey, byte[]> found) {
        int left = steps;
        while (partition >= 0 && left > 0) {
            left--;
            try (StorageEngine.Scan scan = engine.scan(KeySpace.HINTS, next, StoredKey.endOfPartition(partition))) {
                while (left > 0 && scan.hasNext()) {
                    Map.Entry<byte[], byte[]> entry = scan.next();
                    left--;
                    boolean isNew = !ahead.contains(entry.getKey());
                    next = StoredKey.after(entry.getKey());
                    if (isNew) {
                        found.accept(StoredKey.parse(entry.getKey()), entry.getValue());
                    }
                }
                if (!scan.hasNext()) {
                    partition = partitions.nextSetBit(partition + 1);
                    next = StoredKey.partitionRange(partition);
                }
            }
        }
        if (partition < 0) {
            ahead.clear();
        }
        return partition >= 0;
    }
}
