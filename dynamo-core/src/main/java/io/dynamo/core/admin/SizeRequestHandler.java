package io.dynamo.core.admin;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.proto.PartitionSize;
import io.dynamo.proto.PartitionSize.StoreSize;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports the size of this node's copy of a partition, per store. A small store is counted. A large one is estimated
 * from its first Merkle tree leaves (digests), so that other requests do not have to wait long. The leaves are
 * sorted by a hash of their keys, so the first ones are a random sample.
 */
final class SizeRequestHandler {

    private static final int RECORDS_MAX = 256;
    private static final int BYTES_MAX = 4 << 20;
    /** A sample of this size estimates the number of keys with a standard error of 1.6 %. */
    private static final int DIGESTS_MAX = 4_096;
    /** The stores of a partition share these limits, but each gets at least 1/PARTS_MAX of them. */
    private static final int PARTS_MAX = 32;

    private SizeRequestHandler() {}

    /** Returns the sizes of all stores in a partition. Throws while the partition is recovering from data loss. */
    static PartitionSize measure(NodeServices services, int partition) {
        if (services.recovery().hasLost(partition)) {
            throw new UnavailableException("it is recovering partition " + partition);
        }
        return PartitionSize.newBuilder()
                .addAllStores(sizes(
                        services.engine(), partition, services.readLatency().startSlice()))
                .build();
    }

    private static List<StoreSize> sizes(StorageEngine engine, int partition, TimeSlice slice) {
        List<String> stores = new ArrayList<>();
        String next = firstStore(engine, StoredKey.firstDigestKey(partition), partition);
        while (next != null) {
            stores.add(next);
            next = firstStore(engine, StoredKey.endOf(StoredKey.storeRange(next, partition)), partition);
        }
        int parts = Math.min(stores.size(), PARTS_MAX);
        return stores.stream()
                .map(store -> size(engine, store, partition, parts, slice))
                .toList();
    }

    private static @Nullable String firstStore(StorageEngine engine, byte[] from, int partition) {
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, from, StoredKey.endOfPartition(partition))) {
            return scan.hasNext() ? StoredKey.ofTreeKey(scan.next().getKey()).store() : null;
        }
    }

    /** Measures a store, using at most {@code 1 / parts} of each limit. */
    private static StoreSize size(StorageEngine engine, String store, int partition, int parts, TimeSlice slice) {
        byte[] range = StoredKey.storeRange(store, partition);
        long keys = 0;
        long records = 0;
        long bytes = 0;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, range, StoredKey.endOf(range))) {
            while (scan.hasNext()) {
                StoredKey key = StoredKey.ofTreeKey(scan.next().getKey());
                if (records < RECORDS_MAX / parts && bytes < BYTES_MAX / parts && (slice.hasTime() || records == 0)) {
                    byte[] record = engine.get(KeySpace.RECORDS, key.bytes());
                    records++;
                    bytes += record == null ? 0 : key.bytes().length + record.length;
                }
                if (++keys == DIGESTS_MAX / parts) {
                    // Extrapolate: the position of the last digest shows what fraction of the hash range was read.
                    keys = Math.round(keys * (double) Long.MAX_VALUE / (key.treePosition() >>> 1));
                    break;
                }
            }
        }
        return StoreSize.newBuilder()
                .setStore(store)
                .setKeys(keys)
                .setBytes(Math.round((double) bytes / Math.max(1, records) * keys))
                .build();
    }
}
