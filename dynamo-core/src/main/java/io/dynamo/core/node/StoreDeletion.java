package io.dynamo.core.node;

import io.dynamo.core.index.Index;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.QueueCleanup;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the requests, records, hints, Merkle trees and indexes of dropped stores in the partitions of one {@link Lane}
 * (ADR 0057). It runs only on that lane.
 *
 * @param done runs when the deletion is durable
 */
record StoreDeletion(NodeLane lane, Set<String> stores, List<Integer> partitions, Runnable done) {

    private static final Logger LOG = LoggerFactory.getLogger(StoreDeletion.class);
    private static final int PARTITIONS_PER_SYNC = 256;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    void start() {
        lane.coordinator().abort(stores);
        deleteFrom(0);
    }

    private void deleteFrom(int first) {
        // An in-memory engine deletes a range key by key, which delays the requests of other stores.
        int slice = lane.services().engine().isInMemory() ? 1 : PARTITIONS_PER_SYNC;
        int end = Math.min(partitions.size(), first + slice);
        CommitBatch batch = lane.data().replica().batch();
        for (int partition : partitions.subList(first, end)) {
            for (String store : stores) {
                byte[] range = StoredKey.storeRange(store, partition);
                List.of(KeySpace.RECORDS, KeySpace.HINTS, KeySpace.MERKLE)
                        .forEach(space -> batch.writes().deleteRange(space, range, StoredKey.endOf(range)));
            }
        }
        for (String store : stores) {
            if (!lane.indexEntries().of(store).isEmpty()) {
                Index.delete(batch.writes(), Index.storeRange(store));
            }
        }
        batch.requireDurability(Durability.SYNC);
        batch.whenEnded(failure -> {
            if (failure == null) {
                lane.lane().schedule(0, end < partitions.size() ? () -> deleteFrom(end) : this::finish);
            } else {
                LOG.warn("cannot delete the dropped stores {}, retrying in 1 s: {}", stores, failure.getMessage());
                lane.lane().schedule(RETRY_NANOS, () -> deleteFrom(first));
            }
        });
    }

    /** Aborts the transfers that may still carry the stores' records, and deletes the stores' pending purges. */
    private void finish() {
        lane.data().replica().clearCache();
        lane.handoff().abort();
        lane.antiEntropy().beforePrimariesChange(); // aborts the running exchanges
        partitions.forEach(lane.data().trees()::forget);
        new QueueCleanup(lane.purge(), stores, partitions).start();
        done.run();
    }
}
