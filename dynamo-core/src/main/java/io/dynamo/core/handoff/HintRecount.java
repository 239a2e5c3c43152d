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
 * Scans the hints that were on disk when the node started, so that they can be counted and delivered. It works in small
 * slices, so that requests are served in between. If a write changes a hint before the scan reaches it, the write
 * counts the hint and calls {@link #markCounted}, and the scan skips it.
 *
 * <p>Not thread-safe, except {@link #isDone}.
 */
final class HintRecount {

    private final StorageEngine engine;
    private final BitSet partitions = new BitSet();
    // Keys that the scan has not reached, but that a change has counted already.
    private final TreeSet<byte[]> countedAhead = new TreeSet<>(Arrays::compareUnsigned);
    // The partition being scanned; -1 if the scan is done, or there is nothing to scan.
    private volatile int partition = -1;
    // The storage key at which the scan continues.
    private byte[] cursor = new byte[0];

    HintRecount(StorageEngine engine) {
        this.engine = engine;
    }

    /** Adds a partition that may contain hints. */
    void addPartition(int candidate) {
        partitions.set(candidate);
        partition = partitions.nextSetBit(0);
        cursor = StoredKey.partitionRange(partition);
    }

    /** Starts over, with some more partitions that may contain hints. */
    void restart(Set<Integer> additional) {
        countedAhead.clear();
        additional.forEach(this::addPartition);
    }

    /** Returns whether all hints are counted. */
    boolean isDone() {
        return partition < 0;
    }

    boolean hasCounted(StoredKey key) {
        return partition < 0
                || key.partition() < partition
                || (key.partition() == partition && Arrays.compareUnsigned(key.bytes(), cursor) < 0)
                || !partitions.get(key.partition())
                || countedAhead.contains(key.bytes());
    }

    void markCounted(StoredKey key) {
        if (!hasCounted(key)) {
            countedAhead.add(key.bytes());
        }
    }

    /**
     * Scans the next slice.
     *
     * @param steps the maximum number of entries and partitions to look at
     * @param onUncounted receives each entry that was not counted yet
     * @return whether there is more to scan
     * @throws StorageException if the storage cannot be read; the slice may be tried again
     */
    boolean scanSlice(int steps, BiConsumer<StoredKey, byte[]> onUncounted) {
        int left = steps;
        while (partition >= 0 && left > 0) {
            left--;
            try (StorageEngine.Scan scan = engine.scan(KeySpace.HINTS, cursor, StoredKey.endOfPartition(partition))) {
                while (left > 0 && scan.hasNext()) {
                    Map.Entry<byte[], byte[]> entry = scan.next();
                    left--;
                    boolean isNew = !countedAhead.contains(entry.getKey());
                    cursor = StoredKey.after(entry.getKey());
                    if (isNew) {
                        onUncounted.accept(StoredKey.parse(entry.getKey()), entry.getValue());
                    }
                }
                if (!scan.hasNext()) {
                    partition = partitions.nextSetBit(partition + 1);
                    cursor = StoredKey.partitionRange(partition);
                }
            }
        }
        if (partition < 0) {
            countedAhead.clear();
        }
        return partition >= 0;
    }
}
