package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.StoredDigest;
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
 * Builds the Merkle trees of a partition from the digests on disk, in slices, while writes continue. The first pass
 * counts the records of each store, to choose the level of its tree. The second pass adds them.
 *
 * <p>If a record is staged when the second pass reaches its place, the engine may show the old digest, the new one,
 * or none. Such a record is skipped and added when its commit has finished.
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
    // The tree that changed last: most partitions contain one store only.
    private String latestStore = "";
    private @Nullable MerkleTree latest;
    private byte[] next;
    private boolean isCounted;
    private boolean isDone;
    private boolean isOutgrown;

    MerkleTreeBuild(StorageEngine engine, int partition, Set<StoredKey> staged) {
        this.engine = engine;
        this.partition = partition;
        this.staged = staged;
        this.start = StoredKey.digestsOf(partition);
        this.end = StoredKey.endOfPartition(partition);
        this.next = start;
    }

    /** Processes the next digests. */
    boolean slice(int entriesMax) {
        byte[] from = next;
        try {
            return read(entriesMax);
        } finally {
            staged.stream()
                    .filter(key -> key.partition() == partition && hasPassed(key))
                    .filter(key -> Arrays.compareUnsigned(key.treeKey(), from) >= 0)
                    .forEach(skipped::add);
        }
    }

    private boolean hasPassed(StoredKey key) {
        return isDone || (isCounted && Arrays.compareUnsigned(key.treeKey(), next) < 0);
    }

    private boolean read(int entriesMax) {
        int looked = 0;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, next, end)) {
            while (scan.hasNext()) {
                if (looked++ == entriesMax) {
                    return false;
                }
                Map.Entry<byte[], byte[]> entry = scan.next();
                take(entry.getKey(), entry.getValue());
                next = StoredKey.after(entry.getKey());
            }
        }
        if (isCounted) {
            isDone = true;
            return true;
        }
        isCounted = true;
        next = start;
        counts.forEach((store, count) -> trees.put(store, new MerkleTree(MerkleTree.levelFor(count))));
        isDone = counts.isEmpty();
        return isDone;
    }

    private void take(byte[] treeKey, byte[] digest) {
        StoredKey key = StoredKey.ofTreeKey(treeKey);
        if (!isCounted) {
            counts.merge(key.store(), 1L, Long::sum);
        } else if (!staged.contains(key)) {
            tree(key.store()).change(key.treePosition(), Digest.NONE, StoredDigest.digest(digest));
        }
    }

    /** Applies a successful commit. Ignores keys that the build has not reached yet: it will read their new digests. */
    void change(StoredKey key, Digest before, Digest after) {
        if (!hasPassed(key)) {
            return;
        }
        boolean wasSkipped = !skipped.isEmpty() && skipped.remove(key);
        MerkleTree tree = tree(key.store());
        tree.change(key.treePosition(), wasSkipped ? Digest.NONE : before, after);
        isOutgrown |= tree.isOutgrown();
    }

    private MerkleTree tree(String store) {
        MerkleTree tree = latest;
        if (tree == null || !store.equals(latestStore)) {
            tree = trees.computeIfAbsent(store, ignored -> new MerkleTree(0));
            latestStore = store;
            latest = tree;
        }
        return tree;
    }

    /** Returns whether one of the trees should be rebuilt at another level. */
    boolean isOutgrown() {
        return isOutgrown;
    }

    Map<String, MerkleTree> trees() {
        return trees;
    }
}
