package io.dynamo.core.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.Hint;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Merkle trees match the committed records, even if records change while the trees are built (traps T10). */
class PartitionTreesTest {

    private static final int ALL = 1 << 20;

    private final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", Map.of()))
            .open();
    private final Set<StoredKey> staged = new LinkedHashSet<>();
    private final PartitionTrees trees = new PartitionTrees(engine, staged);

    private static StoredKey key(int number) {
        // Every third is in another store of the same partition.
        String store = number % 3 == 0 ? "carts" : "notes";
        return StoredKey.of(store, ("key-" + number).getBytes(StandardCharsets.UTF_8), 1);
    }

    private static StoredRecord write(int number) {
        Dot dot = new Dot(new Actor(7, 7, 7), number);
        Version version = new Version(dot, number, 0, new WriteId(1, number), new byte[] {1});
        return new StoredRecord(VersionSet.of(CausalContext.EMPTY.with(dot), List.of(version)), null, Hint.NONE);
    }

    private CommitBatch staged(int number, StoredRecord before, StoredRecord after) {
        CommitBatch batch = new CommitBatch();
        trees.onStaged(key(number), before, after, true, batch);
        staged.add(key(number));
        return batch;
    }

    private void apply(CommitBatch batch) {
        engine.write(
                batch.writes(),
                Durability.BUFFERED,
                failure -> assertThat(failure).isNull());
    }

    private void end(CommitBatch batch, int number) {
        staged.remove(key(number));
        batch.notifyFollowers();
    }

    private void put(int number, StoredRecord before, StoredRecord after) {
        CommitBatch batch = staged(number, before, after);
        apply(batch);
        end(batch, number);
    }

    private void build(int slice) {
        while (!trees.buildSlice(0, slice)) {
            assertThat(slice).isPositive();
        }
    }

    /** Compares the trees with the sums of all digests on disk. */
    private void isAsOnDisk() {
        Map<String, MerkleTree> ready = trees.treesIfBuilt(0);
        assertThat(ready).isNotNull();
        for (String store : List.of("carts", "notes")) {
            Digest sum = Digest.NONE;
            long count = 0;
            byte[] range = StoredKey.storeRange(store, 0);
            try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, range, StoredKey.endOf(range))) {
                while (scan.hasNext()) {
                    sum = sum.xor(Digest.parse(scan.next().getValue()));
                    count++;
                }
            }
            MerkleTree tree = ready.getOrDefault(store, new MerkleTree(0));
            assertThat(tree.root()).isEqualTo(sum);
            assertThat(tree.count()).isEqualTo(count);
        }
    }

    @Test
    void emptyPartition_isReadyAtOnce() {
        assertThat(trees.treesIfBuilt(0)).isNull();

        assertThat(trees.buildSlice(0, 1)).isTrue();

        assertThat(trees.treesIfBuilt(0)).isEmpty();
    }

    @Test
    void readyTree_ignoresStagedWrites_untilCommitted() {
        build(ALL);
        put(1, StoredRecord.NONE, write(1));
        put(2, StoredRecord.NONE, write(2));
        Digest before = trees.treesIfBuilt(0).get("notes").root();

        CommitBatch batch = staged(1, write(1), write(3));
        assertThat(trees.treesIfBuilt(0).get("notes").root()).isEqualTo(before);
        apply(batch);
        end(batch, 1);

        isAsOnDisk();
        assertThat(trees.treesIfBuilt(0).get("notes").root()).isNotEqualTo(before);
    }

    @Test
    void severalChangesOfAKeyInOneCommit_countOnce() {
        build(ALL);
        CommitBatch batch = staged(1, StoredRecord.NONE, write(1));
        trees.onStaged(key(1), write(1), write(2), true, batch);
        apply(batch);
        end(batch, 1);

        isAsOnDisk();
    }

    @Test
    void deletedRecord_hasNoDigest() {
        build(ALL);
        put(1, StoredRecord.NONE, write(1));

        put(1, write(1), StoredRecord.NONE);

        isAsOnDisk();
        assertThat(trees.treesIfBuilt(0).get("notes").root()).isEqualTo(Digest.NONE);
    }

    /** Covers both orders of commit and scan, at each slice of the build. */
    @Test
    void writesDuringABuild_areCountedOnce() {
        for (int moment = 0; moment < 12; moment++) {
            for (boolean isShown : new boolean[] {false, true}) {
                PartitionTreesTest one = new PartitionTreesTest();
                for (int i = 0; i < 5; i++) {
                    one.put(i, StoredRecord.NONE, write(i + 1));
                }
                one.buildWhileKeysChange(moment, isShown);
            }
        }
    }

    private void buildWhileKeysChange(int moment, boolean isShown) {
        boolean isDone = false;
        for (int i = 0; i < moment && !isDone; i++) {
            isDone = trees.buildSlice(0, 1);
        }
        CommitBatch first = staged(2, write(3), write(10));
        CommitBatch second = staged(2, write(10), write(11));
        CommitBatch fresh = staged(9, StoredRecord.NONE, write(12));
        if (isShown) {
            apply(first);
        }
        for (int i = 0; i < 4; i++) {
            trees.buildSlice(0, 1);
        }
        if (!isShown) {
            apply(first);
        }
        first.notifyFollowers();
        apply(second);
        apply(fresh);
        build(1);
        end(second, 2);
        end(fresh, 9);
        build(1);
        isAsOnDisk();
    }

    @Test
    void failedCommit_rebuildsTheTrees() {
        build(ALL);
        put(1, StoredRecord.NONE, write(1));
        CommitBatch lost = staged(1, write(1), write(2));
        CommitBatch later = staged(1, write(2), write(3));

        lost.end(new StorageException("the disk is full", null));
        lost.notifyFollowers();

        assertThat(trees.treesIfBuilt(0)).isNull();
        build(ALL);
        apply(later);
        end(later, 1);
        isAsOnDisk();
    }

    @Test
    void commitThatFollowsAFailedFirstWrite_addsTheRecord() {
        CommitBatch lost = staged(1, StoredRecord.NONE, write(1));
        CommitBatch later = staged(1, write(1), write(2));
        lost.end(new StorageException("the disk is full", null));
        lost.notifyFollowers();

        build(ALL);
        apply(later);
        end(later, 1);

        isAsOnDisk();
    }

    /** The engine shows a purge before the lane hears of its commit. Covers each key, and all slices between the two. */
    @Test
    void purgeDuringABuild_isCountedOnce() {
        for (int purged = 0; purged < 4; purged++) {
            for (int shown = 0; shown < 10; shown++) {
                for (int slices = 0; slices < 10; slices++) {
                    new PartitionTreesTest().buildWhilePurging(purged, shown, slices);
                }
            }
        }
    }

    private void buildWhilePurging(int purged, int slicesBefore, int slicesBetween) {
        IntStream.range(0, 4).forEach(number -> put(number, StoredRecord.NONE, write(1)));
        IntStream.range(0, slicesBefore).forEach(slice -> trees.buildSlice(0, 1));
        CommitBatch purge = staged(purged, write(1), StoredRecord.NONE);
        apply(purge);
        IntStream.range(0, slicesBetween).forEach(slice -> trees.buildSlice(0, 1));
        end(purge, purged);
        build(1);
        isAsOnDisk();
    }

    @Test
    void largerTree_isBuilt_whileTheOldOneStaysInUse() {
        build(ALL);
        for (int i = 0; i < 100; i++) {
            put(i, StoredRecord.NONE, write(i + 1));
        }
        assertThat(trees.needsBuild(0)).isTrue();

        assertThat(trees.buildSlice(0, 10)).isFalse();
        put(1, write(2), write(100));
        isAsOnDisk();
        build(10);

        isAsOnDisk();
        assertThat(trees.treesIfBuilt(0).get("notes").level()).isEqualTo(1);
        assertThat(trees.treesIfBuilt(0).get("carts").level()).isZero();
        assertThat(trees.needsBuild(0)).isFalse();
    }

    @Test
    void pages_listARangeInTreeOrder() {
        for (int i = 0; i < 150; i++) {
            put(i, StoredRecord.NONE, write(i + 1));
        }
        List<String> all = new ArrayList<>();
        for (int child = 0; child < TreeNodeId.FAN_OUT; child++) {
            TreeNodeId treeNodeId = TreeNodeId.ROOT.child(child);
            byte[] after = new byte[0];
            PartitionTrees.Page page;
            do {
                page = trees.page("notes", 0, treeNodeId, after, 3);
                for (PartitionTrees.Leaf leaf : page.leaves()) {
                    assertThat(Long.compareUnsigned(leaf.key().treePosition(), treeNodeId.first()))
                            .isNotNegative();
                    assertThat(Long.compareUnsigned(leaf.key().treePosition(), treeNodeId.last()))
                            .isNotPositive();
                    all.add(leaf.key().toString());
                    after = leaf.position();
                }
            } while (page.more());
        }
        assertThat(all).doesNotHaveDuplicates().hasSize(100);
    }
}
