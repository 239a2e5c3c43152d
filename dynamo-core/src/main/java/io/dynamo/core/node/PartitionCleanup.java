package io.dynamo.core.node;

import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.core.index.Index;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.versioning.VersionSet;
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
 * Deletes the records of which this node is no longer a primary replica. Each store has its own N, so this is decided
 * per partition and store: the cleanup reads the store's first key, deletes the store's whole range unless this node is
 * a primary of that key, and skips to the next store. If any commit has failed, it makes another pass over all
 * partitions. It runs only on the {@link Lane} that owns the partitions.
 */
final class PartitionCleanup implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionCleanup.class);
    private static final int RANGES_PER_COMMIT = 256;
    private static final int INDEXED_BYTES_MAX = 128 << 10;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Sorts after all keys of the last possible partition, because store names are shorter than this. */
    private static final byte[] AFTER_ALL_KEYS = {-1, -1, -1};

    private final LaneServices services;
    private final LaneData data;
    private final IndexEntries indexEntries;
    private final OwnedPartitions owned;
    private final List<Integer> partitions;
    private final Runnable done;
    private int partitionIndex;
    // Where to continue in the current partition; empty at its beginning.
    private byte[] nextKey = {};
    private boolean hasFailed;
    // The ranges and the indexed records that the open commit deletes.
    private int steps;

    /** Starts with the first of a lane's partitions; {@code done} runs when all deletions are committed. */
    PartitionCleanup(NodeLane lane, List<Integer> partitions, Runnable done) {
        this.services = lane.services();
        this.data = lane.data();
        this.indexEntries = lane.indexEntries();
        this.owned = lane.ownership();
        this.partitions = partitions;
        this.done = done;
    }

    /** Cleans a limited number of ranges, and continues after their commit so that the write queue stays short. */
    @Override
    public void run() {
        try {
            TimeSlice slice = services.startSlice();
            for (steps = 0;
                    steps < RANGES_PER_COMMIT && partitionIndex < partitions.size() && slice.hasTime();
                    steps++) {
                cleanNextStore(partitions.get(partitionIndex));
            }
            data.replica().whenCommitted(this::onCommitted);
        } catch (StorageException e) {
            LOG.warn(
                    "cannot delete the records of partitions that moved to other nodes, retrying in 1 s: {}",
                    e.getMessage());
            services.lane().schedule(RETRY_NANOS, this);
        }
    }

    private void onCommitted() {
        if (partitionIndex < partitions.size()) {
            services.lane().schedule(0, this);
        } else if (hasFailed) {
            hasFailed = false;
            partitionIndex = 0;
            services.lane().schedule(RETRY_NANOS, this);
        } else {
            done.run();
        }
    }

    private void cleanNextStore(int partition) {
        byte[] from = nextKey.length == 0 ? StoredKey.partitionRange(partition) : nextKey;
        Map.Entry<byte[], byte[]> record = firstRecord(from, StoredKey.endOfPartition(partition));
        if (record == null) {
            nextKey = new byte[0];
            partitionIndex++;
            return;
        }
        StoredKey key = StoredKey.parse(record.getKey());
        byte[] range = StoredKey.storeRange(key.store(), partition);
        byte[] end = StoredKey.endOf(range);
        if (data.replica().owns(key)) {
            nextKey = end;
        } else if (indexEntries.of(key.store()).isEmpty()) {
            delete(partition, range, end);
            nextKey = end;
        } else {
            deleteIndexed(key, end);
        }
    }

    /** Deletes the next records of a store together with their index entries, which are not sorted by partition. */
    private void deleteIndexed(StoredKey first, byte[] end) {
        CommitBatch batch = data.replica().batch();
        watch(batch, first.partition());
        try (StorageEngine.Scan scan = services.engine().scan(KeySpace.RECORDS, first.bytes(), end)) {
            for (long bytes = 0; scan.hasNext(); ) {
                if (bytes > INDEXED_BYTES_MAX) {
                    steps = RANGES_PER_COMMIT;
                    return;
                }
                Map.Entry<byte[], byte[]> record = scan.next();
                StoredKey key = StoredKey.parse(record.getKey());
                VersionSet set = RecordCodec.decode(key, record.getValue()).set();
                for (Index index : indexEntries.of(key.store())) {
                    index.termsOf(set)
                            .forEach(term -> batch.writes()
                                    .delete(KeySpace.MERKLE, index.entry(term, key, /* isOwned= */ true)));
                }
                batch.writes().delete(KeySpace.RECORDS, key.bytes()).delete(KeySpace.MERKLE, key.treeKey());
                emitDeleted(key.bytes(), StoredKey.after(key.bytes()));
                nextKey = StoredKey.after(key.bytes());
                bytes += record.getValue().length;
                steps++;
            }
        }
        deleteQueuesIfUnowned(batch, first.partition());
        nextKey = end;
    }

    private Map.@Nullable Entry<byte[], byte[]> firstRecord(byte[] from, byte @Nullable [] to) {
        try (StorageEngine.Scan scan =
                services.engine().scan(KeySpace.RECORDS, from, to == null ? AFTER_ALL_KEYS : to)) {
            return scan.hasNext() ? scan.next() : null;
        }
    }

    /** Deletes a range of records and their Merkle tree digests. Hints stay until they are delivered. */
    private void delete(int partition, byte[] from, byte[] to) {
        CommitBatch batch = data.replica().batch();
        batch.writes().deleteRange(KeySpace.RECORDS, from, to).deleteRange(KeySpace.MERKLE, from, to);
        deleteQueuesIfUnowned(batch, partition);
        watch(batch, partition);
        emitDeleted(from, to);
    }

    /** All stores share the partition's queues of tombstones and expiring values. */
    private void deleteQueuesIfUnowned(CommitBatch batch, int partition) {
        if (!owned.contains(partition)) {
            batch.writes()
                    .deleteRange(
                            KeySpace.MERKLE, StoredKey.partitionRange(partition), StoredKey.endOfQueues(partition));
        }
    }

    private void watch(CommitBatch batch, int partition) {
        indexEntries.onRangeDeletion(batch);
        batch.addFollower(isCommitLost -> {
            hasFailed |= isCommitLost;
            data.trees().forget(partition);
        });
    }

    /** After the commit, emits an event for each key of the deleted range that an observer is watching. */
    private void emitDeleted(byte[] from, byte[] to) {
        data.replica()
                .batch()
                .emitAfter(() -> services.events().watched(from, to).forEach(key -> emitDeleted(StoredKey.parse(key))));
    }

    private void emitDeleted(StoredKey key) {
        services.events()
                .emitToWatchers(
                        key.name(),
                        (node, at) -> new RecordChanged(node, at, data.replica().localRecord(key)));
    }
}
