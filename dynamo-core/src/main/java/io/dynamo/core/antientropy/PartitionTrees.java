package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.Hashes;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Merkle trees of a lane's partitions (Dynamo §4.7). They show finished commits only, never staged records.
 * After a failed commit the trees of its partitions are rebuilt before the next comparison. Confined to the lane.
 */
public final class PartitionTrees implements CommitParticipant {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionTrees.class);

    private final StorageEngine engine;
    private final Set<StoredKey> staged;
    private final PerPartition<Partition> partitions = new PerPartition<>();
    private final MessageDigest sha = Hashes.sha256();

    private static final class Partition {
        @Nullable
        MerkleTreeBuild ready;

        @Nullable
        MerkleTreeBuild build;
    }

    /**
     * Creates the trees of a lane; each is built when it is needed.
     *
     * @param staged a live view of the keys whose changes are not in the engine yet
     */
    public PartitionTrees(StorageEngine engine, Set<StoredKey> staged) {
        this.engine = engine;
        this.staged = staged;
    }

    /** Adds the new digest of a record to the same batch. */
    @Override
    public void staged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (!isOwned) {
            return;
        }
        Digest digest = after.digest(key, sha);
        if (digest.equals(Digest.NONE)) {
            batch.writes().delete(KeySpace.MERKLE, key.treeKey());
        } else {
            batch.writes().put(KeySpace.MERKLE, key.treeKey(), StoredDigest.encode(digest, after.set()));
        }
        Digest old = before.digest(key, sha);
        batch.follow(hasFailed -> {
            if (hasFailed) {
                // The engine may contain the old or the new record.
                partitions.remove(key.partition());
            } else {
                change(key, old, digest);
            }
        });
    }

    private void change(StoredKey key, Digest before, Digest after) {
        Partition partition = partitions.get(key.partition());
        if (partition == null) {
            return;
        }
        if (partition.ready != null) {
            partition.ready.change(key, before, after);
        }
        if (partition.build != null) {
            partition.build.change(key, before, after);
        }
    }

    /**
     * Returns the trees of a partition, by store. An empty store has none. Returns null if the trees have to be built
     * first.
     */
    public @Nullable Map<String, MerkleTree> ready(int partition) {
        Partition known = partitions.get(partition);
        return known == null || known.ready == null ? null : known.ready.trees();
    }

    /**
     * Returns whether {@link #build} has work to do. Trees that are ready need rebuilding if they are too coarse or too
     * fine.
     */
    public boolean isToBeBuilt(int partition) {
        Partition known = partitions.get(partition);
        return known == null || known.ready == null || known.ready.isOutgrown();
    }

    /**
     * Builds the trees of a partition in slices. Trees that are ready stay in use until the new ones are done.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean build(int number, int entriesMax) {

        Partition partition = partitions.get(number);
        if (partition == null) {
            partition = new Partition();
            partitions.put(number, partition);
        }
        if (partition.build == null) {
            if (partition.ready != null && !partition.ready.isOutgrown()) {
                return true;
            }
            partition.build = new MerkleTreeBuild(engine, number, staged);
        }
        if (!partition.build.slice(entriesMax)) {
            return false;
        }
        partition.ready = partition.build;
        partition.build = null;
        return true;
    }

    /** Drops the trees of a partition, as its digests were deleted. */
    public void forget(int partition) {
        partitions.remove(partition);
    }

    /** The digest of one record. */
    public record Leaf(StoredKey key, Digest digest) {

        /** Returns the position after this record, for reading the next page. */
        public byte[] place() {
            byte[] tree = key.treeKey();
            return Arrays.copyOfRange(tree, StoredKey.storeRange(key.store(), key.partition()).length, tree.length);
        }
    }

    /**
     * Some of the records below a node of a tree.
     *
     * @param leaves the records, in the order of their tree positions
     * @param more whether others follow
     */
    public record Page(List<Leaf> leaves, boolean more) {}

    /**
     * Lists the records below a node of a tree, in the order of their tree positions.
     *
     * @param after {@link Leaf#place} of the last record seen; empty to begin
     * @throws StorageException if the storage cannot be read
     */
    public Page page(String store, int partition, TreeNodeId treeNodeId, byte[] after, int limit) {
        byte[] range = StoredKey.storeRange(store, partition);
        byte[] first =
                after.length == 0 ? with(range, treePosition(treeNodeId.first())) : with(range, StoredKey.after(after));
        byte[] end =
                treeNodeId.last() == -1 ? StoredKey.endOf(range) : with(range, treePosition(treeNodeId.last() + 1));
        List<Leaf> leaves = new ArrayList<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, first, end)) {
            while (scan.hasNext()) {
                if (leaves.size() == limit) {
                    return new Page(leaves, true);
                }
                Map.Entry<byte[], byte[]> entry = scan.next();
                leaves.add(new Leaf(StoredKey.ofTreeKey(entry.getKey()), StoredDigest.digest(entry.getValue())));
            }
        }
        return new Page(leaves, false);
    }

    /**
     * Corrects a stored digest that does not match its record, for example after a disk error. Otherwise the partition
     * would differ from its replicas forever.
     *
     * @param durable the record on disk
     * @throws StorageException if the digest cannot be read
     */
    public void repair(StoredKey key, VersionSet durable) {
        if (staged.contains(key)) {
            return;
        }
        byte[] found = engine.get(KeySpace.MERKLE, key.treeKey());
        Digest real = durable.isEmpty() ? Digest.NONE : Digest.of(key.bytes(), durable);
        if (real.equals(found == null ? Digest.NONE : StoredDigest.digest(found))) {
            return;
        }
        LOG.warn("the stored digest of {} did not match its record; it was recomputed", key);
        WriteBatch batch = new WriteBatch();
        engine.write(
                real.equals(Digest.NONE)
                        ? batch.delete(KeySpace.MERKLE, key.treeKey())
                        : batch.put(KeySpace.MERKLE, key.treeKey(), StoredDigest.encode(real, durable)),
                Durability.BUFFERED,
                ignored -> {});
        partitions.remove(key.partition());
    }

    private static byte[] treePosition(long treePosition) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, treePosition).array();
    }

    private static byte[] with(byte[] range, byte[] tail) {
        byte[] place = Arrays.copyOf(range, range.length + tail.length);
        System.arraycopy(tail, 0, place, range.length, tail.length);
        return place;
    }
}
