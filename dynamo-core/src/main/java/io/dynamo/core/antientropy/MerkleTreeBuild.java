package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Merkle trees of a partition, one per store, from the record digests on disk. It works in small slices
 * while writes continue. The first pass counts the records of each store, to choose the depth of its tree. The second
 * pass adds their digests. After the build, {@link #applyChange} keeps the trees up to date.
 *
 * <p>While a record is {@linkplain Replica staged}, the storage engine may show its old digest, its new one, or none.
 * So the second pass skips such a record, and {@link #applyChange} adds it after the commit.
 */
final class MerkleTreeBuild {

    private final StorageEngine engine;
    private final int partition;
    private final byte[] start;
    private final byte @Nullable [] end;
    private final Set<StoredKey> staged;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, MerkleTree> trees = new TreeMap<>();
    // Skipped because they were staged; their commits may finish after the build.
    private final Set<StoredKey> skipped = new LinkedHashSet<>();
    // Caches the last look-up in trees, because most partitions contain only one store.
    private String latestStore = "";
    private @Nullable MerkleTree latestTree;
    // The storage key at which the current pass continues.
    private byte[] cursor;
    private boolean isFirstPassDone;
    private boolean isDone;
    private boolean isOutgrown;

    MerkleTreeBuild(StorageEngine engine, int partition, Set<StoredKey> staged) {
        this.engine = engine;
        this.partition = partition;
        this.staged = staged;
        this.start = StoredKey.firstDigestKey(partition);
        this.end = StoredKey.endOfPartition(partition);
        this.cursor = start;
    }

    /** Processes at most {@code entriesMax} more digests; returns whether the build is complete. */
    boolean runSlice(int entriesMax) {
        byte[] from = cursor;
        try {
            return scanDigests(entriesMax);
        } finally {
            // Note the staged keys that this slice has passed. The scan cannot: a new key has no digest on disk yet.
            staged.stream()
                    .filter(key -> key.partition() == partition && hasSecondPassReached(key))
                    .filter(key -> Arrays.compareUnsigned(key.treeKey(), from) >= 0)
                    .forEach(skipped::add);
        }
    }

    private boolean hasSecondPassReached(StoredKey key) {
        return isDone || (isFirstPassDone && Arrays.compareUnsigned(key.treeKey(), cursor) < 0);
    }

    private boolean scanDigests(int entriesMax) {
        int scanned = 0;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, cursor, end)) {
            while (scan.hasNext()) {
                if (scanned++ == entriesMax) {
                    return false;
                }
                Map.Entry<byte[], byte[]> entry = scan.next();
                processDigest(entry.getKey(), entry.getValue());
                cursor = StoredKey.after(entry.getKey());
            }
        }
        if (isFirstPassDone) {
            isDone = true;
            return true;
        }
        isFirstPassDone = true;
        cursor = start;
        counts.forEach((store, count) -> trees.put(store, new MerkleTree(MerkleTree.levelFor(count))));
        isDone = counts.isEmpty();
        return isDone;
    }

    private void processDigest(byte[] treeKey, byte[] digest) {
        StoredKey key = StoredKey.ofTreeKey(treeKey);
        if (!isFirstPassDone) {
            counts.merge(key.store(), 1L, Long::sum);
        } else if (!staged.contains(key)) {
            tree(key.store()).change(key.treePosition(), Digest.NONE, StoredDigest.digest(digest));
        }
    }

    /** Applies a successful commit. Ignores keys that the build has not reached yet: it will read their new digests. */
    void applyChange(StoredKey key, Digest before, Digest after) {
        if (!hasSecondPassReached(key)) {
            return;
        }
        // The old digest of a skipped key was never added to the tree, so it must not be removed.
        boolean wasSkipped = !skipped.isEmpty() && skipped.remove(key);
        MerkleTree tree = tree(key.store());
        tree.change(key.treePosition(), wasSkipped ? Digest.NONE : before, after);
        isOutgrown |= tree.isOutgrown();
    }

    private MerkleTree tree(String store) {
        MerkleTree tree = latestTree;
        if (tree == null || !store.equals(latestStore)) {
            tree = trees.computeIfAbsent(store, ignored -> new MerkleTree(/* level= */ 0));
            latestStore = store;
            latestTree = tree;
        }
        return tree;
    }

    /** Returns whether a tree has become too shallow or too deep for its number of records. */
    boolean isOutgrown() {
        return isOutgrown;
    }

    Map<String, MerkleTree> trees() {
        return trees;
    }
}
