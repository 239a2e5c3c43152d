package io.dynamo.core.node;

import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes this node's records of the stores and partitions that it no longer owns. Reads one key of each store in a
 * partition, and checks the owners each time. Confined to the lane.
 */
final class FormerRecords implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(FormerRecords.class);
    private static final int SLICE = 256;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Sorts after all keys of the last possible partition, because store names are shorter than this. */
    private static final byte[] LAST = {-1, -1, -1};

    private final LaneServices services;
    private final LaneData data;
    private final OwnedPartitions owned;
    private final List<Integer> partitions;
    private final Runnable done;
    private int at;
    // Where to continue in the current partition; empty at its beginning.
    private byte[] next = {};
    private boolean hasFailed;

    /** Starts with the first of a lane's partitions; {@code done} runs when all deletions are committed. */
    FormerRecords(NodeLane lane, List<Integer> partitions, Runnable done) {
        this.services = lane.services();
        this.data = lane.data();
        this.owned = lane.owned();
        this.partitions = partitions;
        this.done = done;
    }

    /** Deletes one slice. The next one waits for its commit, as engines refuse writes while many others wait. */
    @Override
    public void run() {
        try {

            for (int looked = 0; looked < SLICE && at < partitions.size(); looked++) {
                look(partitions.get(at));
            }
            data.replica().whenCommitted(this::committed);
        } catch (StorageException e) {
            LOG.warn(
                    "cannot delete the records of partitions that moved to other nodes, retrying in 1 s: {}",
                    e.getMessage());
            services.lane().schedule(RETRY_NANOS, this);
        }
    }

    private void committed() {
        if (at < partitions.size()) {
            services.lane().schedule(0, this);
        } else if (hasFailed) {
            hasFailed = false;
            at = 0;
            services.lane().schedule(RETRY_NANOS, this);
        } else {
            done.run();
        }
    }

    private void look(int partition) {
        byte[] from = next.length == 0 ? StoredKey.partitionRange(partition) : next;
        Map.Entry<byte[], byte[]> record = first(from, StoredKey.endOfPartition(partition));
        if (record == null) {
            next = new byte[0];
            at++;
            return;
        }
        StoredKey key = StoredKey.parse(record.getKey());
        byte[] range = StoredKey.storeRange(key.store(), partition);
        byte[] end = StoredKey.endOf(range);
        if (!data.replica().owns(key)) {
            delete(partition, range, end);
            emitDeleted(key.bytes(), end);
        }
        next = end;
    }

    private Map.@Nullable Entry<byte[], byte[]> first(byte[] from, byte @Nullable [] to) {
        try (StorageEngine.Scan scan = services.engine().scan(KeySpace.RECORDS, from, to == null ? LAST : to)) {
            return scan.hasNext() ? scan.next() : null;
        }
    }

    /** Deletes records and digests. Hints stay until they are delivered. */
    private void delete(int partition, byte[] from, byte[] to) {
        CommitBatch batch = data.replica().batch();
        // The entries for purging sort before all digests, and are not ordered by store.
        byte[] notes = owned.contains(partition) ? from : StoredKey.partitionRange(partition);
        batch.writes().deleteRange(KeySpace.RECORDS, from, to).deleteRange(KeySpace.MERKLE, notes, to);
        batch.follow(isLost -> {
            hasFailed |= isLost;
            data.trees().forget(partition);
        });
    }

    private void emitDeleted(byte[] from, byte[] to) {
        data.replica()
                .batch()
                .emitAfter(() -> services.events().watched(from, to).forEach(key -> emitDeleted(StoredKey.parse(key))));
    }

    private void emitDeleted(StoredKey key) {
        services.events()
                .emitToWatchers(
                        key.toString(),
                        (node, at) -> new RecordChanged(node, at, data.replica().show(key)));
    }
}
