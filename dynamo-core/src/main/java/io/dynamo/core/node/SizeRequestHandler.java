package io.dynamo.core.node;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerContext;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.Rejection;
import io.dynamo.core.wire.SizeRequest;
import io.dynamo.core.wire.SizeResponse;
import io.dynamo.core.wire.SizeResponse.StoreSize;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells how much this node stores of a partition. A small store is counted. Of a large one only the beginning is read, so
 * that requests on the same lane do not wait long.
 */
final class SizeRequestHandler {

    private static final int RECORDS_MAX = 1_024;
    private static final int BYTES_MAX = 4 << 20;
    /** Estimates the number of keys with a standard error of 1.6 %. */
    private static final int DIGESTS_MAX = 4_096;

    private SizeRequestHandler() {}

    static void answer(PeerContext shared, Peer from, SizeRequest request) {
        from.send(response(shared, request.request(), request.partition()));
    }

    /** Returns the sizes; a rejection if this node does not know them. */
    static Message.Response response(PeerContext shared, long request, int partition) {
        if (shared.recovery().isAfterLoss() && shared.recovery().isIncomplete(partition)) {
            return new Rejection(request, Rejection.Reason.RECOVERING, "of partition " + partition);
        }
        try {
            return new SizeResponse(request, sizes(shared.engine(), partition));
        } catch (StorageException e) {
            return new Rejection(request, Rejection.Reason.STORAGE_FAILED, String.valueOf(e));
        }
    }

    private static List<StoreSize> sizes(StorageEngine engine, int partition) {
        List<StoreSize> sizes = new ArrayList<>();
        String store = firstStore(engine, StoredKey.partitionRange(partition), partition);
        while (store != null) {
            byte[] range = StoredKey.storeRange(store, partition);
            sizes.add(size(engine, store, range));
            store = firstStore(engine, StoredKey.endOf(range), partition);
        }
        return sizes;
    }

    private static @Nullable String firstStore(StorageEngine engine, byte[] from, int partition) {
        try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, from, StoredKey.endOfPartition(partition))) {
            return scan.hasNext() ? StoredKey.parse(scan.next().getKey()).store() : null;
        }
    }

    private static StoreSize size(StorageEngine engine, String store, byte[] range) {
        long records = 0;
        long bytes = 0;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, range, StoredKey.endOf(range))) {
            for (; scan.hasNext(); records++) {
                if (records == RECORDS_MAX || bytes > BYTES_MAX) {
                    long keys = Math.max(records, keys(engine, range));
                    return new StoreSize(store, keys, bytes / records * keys);
                }
                Map.Entry<byte[], byte[]> record = scan.next();
                bytes += record.getKey().length + record.getValue().length;
            }
        }
        return new StoreSize(store, records, bytes);
    }

    /** Digests are sorted by a hash of their keys, so the position of the last one read tells which share of all was read. */
    private static long keys(StorageEngine engine, byte[] range) {
        long count = 0;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, range, StoredKey.endOf(range))) {
            while (scan.hasNext()) {
                byte[] treeKey = scan.next().getKey();
                if (++count == DIGESTS_MAX) {
                    double share = (double) (StoredKey.ofTreeKey(treeKey).treePosition() >>> 1) / Long.MAX_VALUE;
                    return Math.round(count / share);
                }
            }
        }
        return count;
    }
}
