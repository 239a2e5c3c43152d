package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.RecordHasher;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Merkle trees (Dynamo §4.7) of one {@link Lane}, one tree per partition and store. Each record's digest is
 * stored in the same commit as the record, and the trees in memory are updated when that commit has finished. After a
 * failed commit, the trees of its partitions are rebuilt from the stored digests before the next comparison. Confined
 * to the lane.
 *
 * <p>The digests are stored in the order of their keys' <em>tree positions</em>. These are 64-bit hashes whose leading
 * bits are the path from the root, so the records below a tree node are one range on disk.
 */
public final class PartitionTrees implements CommitParticipant {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionTrees.class);

    private final StorageEngine engine;
    private final Set<StoredKey> staged;
    private final PerPartition<Partition> partitions = new PerPartition<>();
    private final RecordHasher hasher = new RecordHasher();

    /** The finished build whose trees are in use, and the build in progress. Each is null if there is none. */
    private static final class Partition {
        @Nullable
        MerkleTreeBuild current;

        @Nullable
        MerkleTreeBuild inProgress;
    }

    /** Creates no trees yet. {@code staged} is a live view of the keys whose writes are not yet committed. */
    public PartitionTrees(StorageEngine engine, Set<StoredKey> staged) {
        this.engine = engine;
        this.staged = staged;
    }

    /** Adds a changed record's digest to the batch that commits it. Hints ({@code isOwned} is false) have none. */
    @Override
    public void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (!isOwned) {
            return;
        }
        Digest digest = after.digest(key, hasher);
        if (digest.equals(Digest.NONE)) {
            batch.writes().delete(KeySpace.MERKLE, key.treeKey());
        } else {
            batch.writes().put(KeySpace.MERKLE, key.treeKey(), StoredDigest.encode(digest, after.set()));
        }
        Digest old = before.digest(key, hasher);
        batch.addFollower(hasFailed -> {
            if (hasFailed) {
                // The engine may contain the old or the new record.
                partitions.remove(key.partition());
            } else {
                applyChange(key, old, digest);
            }
        });
    }

    private void applyChange(StoredKey key, Digest before, Digest after) {
        Partition partition = partitions.get(key.partition());
        if (partition == null) {
            return;
        }
        if (partition.current != null) {
            partition.current.applyChange(key, before, after);
        }
        if (partition.inProgress != null) {
            partition.inProgress.applyChange(key, before, after);
        }
    }

    /** Returns the trees of a partition by store (an empty store has none), or null if they are not built yet. */
    public @Nullable Map<String, MerkleTree> treesIfBuilt(int partition) {
        Partition known = partitions.get(partition);
        return known == null || known.current == null ? null : known.current.trees();
    }

    /** Returns whether a partition has no trees, or trees whose depth no longer suits the number of records. */
    public boolean needsBuild(int partition) {
        Partition known = partitions.get(partition);
        return known == null || known.current == null || known.current.isOutgrown();
    }

    /**
     * Runs one slice of a partition's build, and returns whether the build is complete. Existing trees stay in use
     * until then.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean buildSlice(int number, int entriesMax) {
        Partition partition = partitions.get(number);
        if (partition == null) {
            partition = new Partition();
            partitions.put(number, partition);
        }
        if (partition.inProgress == null) {
            if (partition.current != null && !partition.current.isOutgrown()) {
                return true;
            }
            partition.inProgress = new MerkleTreeBuild(engine, number, staged);
        }
        if (!partition.inProgress.runSlice(entriesMax)) {
            return false;
        }
        partition.current = partition.inProgress;
        partition.inProgress = null;
        return true;
    }

    /** Drops the trees of a partition, so that they are rebuilt from the stored digests. */
    public void forget(int partition) {
        partitions.remove(partition);
    }

    /** The digest of one record. */
    public record Leaf(StoredKey key, Digest digest) {

        /** Returns the sort key of this record within its store's tree. The next page starts after it. */
        public byte[] position() {
            byte[] tree = key.treeKey();
            return Arrays.copyOfRange(tree, StoredKey.storeRange(key.store(), key.partition()).length, tree.length);
        }
    }

    /** Some of the records below a tree node, ordered by tree position. {@code more} is true if others follow. */
    public record Page(List<Leaf> leaves, boolean more) {}

    /**
     * Lists the records below a node of a tree, in the order of their tree positions.
     *
     * @param after {@link Leaf#position} of the last record seen; empty to begin
     * @throws StorageException if the storage cannot be read
     */
    public Page page(String store, int partition, TreeNodeId treeNodeId, byte[] after, int limit) {
        byte[] range = StoredKey.storeRange(store, partition);
        byte[] first = after.length == 0
                ? concat(range, treePosition(treeNodeId.first()))
                : concat(range, StoredKey.after(after));
        // A last position of -1 is the highest unsigned value, so the scan runs to the end of the store.
        byte[] end =
                treeNodeId.last() == -1 ? StoredKey.endOf(range) : concat(range, treePosition(treeNodeId.last() + 1));
        List<Leaf> leaves = new ArrayList<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, first, end)) {
            while (scan.hasNext()) {
                if (leaves.size() == limit) {
                    return new Page(leaves, /* more= */ true);
                }
                Map.Entry<byte[], byte[]> entry = scan.next();
                leaves.add(new Leaf(StoredKey.ofTreeKey(entry.getKey()), StoredDigest.digest(entry.getValue())));
            }
        }
        return new Page(leaves, /* more= */ false);
    }

    /**
     * Corrects a stored digest that does not match its record, for example after a disk error. Otherwise the partition
     * would differ from its replicas forever.
     *
     * @param durable the record on disk
     * @throws StorageException if the digest cannot be read
     */
    public void repairDigest(StoredKey key, VersionSet durable) {
        if (staged.contains(key)) {
            return;
        }
        byte[] stored = engine.get(KeySpace.MERKLE, key.treeKey());
        Digest actual = durable.isEmpty() ? Digest.NONE : Digest.of(key.bytes(), durable);
        if (actual.equals(stored == null ? Digest.NONE : StoredDigest.digest(stored))) {
            return;
        }
        LOG.warn("the stored digest of {} did not match its record; it was recomputed", key);
        WriteBatch batch = new WriteBatch();
        engine.write(
                actual.equals(Digest.NONE)
                        ? batch.delete(KeySpace.MERKLE, key.treeKey())
                        : batch.put(KeySpace.MERKLE, key.treeKey(), StoredDigest.encode(actual, durable)),
                Durability.BUFFERED,
                ignored -> {});
        partitions.remove(key.partition());
    }

    private static byte[] treePosition(long treePosition) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, treePosition).array();
    }

    private static byte[] concat(byte[] range, byte[] tail) {
        byte[] joined = Arrays.copyOf(range, range.length + tail.length);
        System.arraycopy(tail, 0, joined, range.length, tail.length);
        return joined;
    }
}
