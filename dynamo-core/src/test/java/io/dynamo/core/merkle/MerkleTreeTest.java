package io.dynamo.core.merkle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.core.Cases;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Every node of a Merkle tree is the sum of the records below it, at every level (10,000 random cases). */
class MerkleTreeTest {

    private record Leaf(long treePosition, Digest digest) {}

    private static Digest random(SplittableRandom random) {
        return new Digest(random.nextLong(), random.nextLong());
    }

    /** The digest of all leaves below a prefix, the slow way. */
    private static Digest naive(List<Leaf> leaves, TreeNodeId treeNodeId) {
        Digest sum = Digest.NONE;
        for (Leaf leaf : leaves) {
            if (Long.compareUnsigned(leaf.treePosition(), treeNodeId.first()) >= 0
                    && Long.compareUnsigned(leaf.treePosition(), treeNodeId.last()) <= 0) {
                sum = sum.xor(leaf.digest());
            }
        }
        return sum;
    }

    @Test
    void everyNode_isTheSumOfItsLeaves_atEveryLevel() {
        Cases.check(10_000, random -> {
            int level = random.nextInt(4);
            MerkleTree tree = new MerkleTree(level);
            List<Leaf> leaves = new ArrayList<>();
            int count = random.nextInt(100);
            for (int i = 0; i < count; i++) {
                change(tree, leaves, random);
            }
            assertThat(tree.count()).isEqualTo(leaves.size());
            assertThat(tree.root()).isEqualTo(naive(leaves, TreeNodeId.ROOT));
            TreeNodeId treeNodeId = TreeNodeId.ROOT;
            while (treeNodeId.depth() < level) {
                Digest[] children = tree.children(treeNodeId);
                for (int child = 0; child < TreeNodeId.FAN_OUT; child++) {
                    assertThat(children[child]).isEqualTo(naive(leaves, treeNodeId.child(child)));
                }
                treeNodeId = treeNodeId.child(random.nextInt(TreeNodeId.FAN_OUT));
            }
        });
    }

    private static void change(MerkleTree tree, List<Leaf> leaves, SplittableRandom random) {
        if (!leaves.isEmpty() && random.nextInt(3) == 0) {
            Leaf old = leaves.remove(random.nextInt(leaves.size()));
            Digest after = random.nextBoolean() ? Digest.NONE : random(random);
            tree.change(old.treePosition(), old.digest(), after);
            if (!after.equals(Digest.NONE)) {
                leaves.add(new Leaf(old.treePosition(), after));
            }
        } else {
            Leaf fresh = new Leaf(random.nextLong(), random(random));
            tree.change(fresh.treePosition(), Digest.NONE, fresh.digest());
            leaves.add(fresh);
        }
    }

    @Test
    void treesOfDifferentLevels_agreeOnTheNodesTheyShare() {
        SplittableRandom random = new SplittableRandom(7);
        MerkleTree fine = new MerkleTree(4);
        MerkleTree coarse = new MerkleTree(1);
        for (int i = 0; i < 5_000; i++) {
            long treePosition = random.nextLong();
            Digest digest = random(random);
            fine.change(treePosition, Digest.NONE, digest);
            coarse.change(treePosition, Digest.NONE, digest);
        }
        assertThat(fine.root()).isEqualTo(coarse.root());
        assertThat(fine.children(TreeNodeId.ROOT)).isEqualTo(coarse.children(TreeNodeId.ROOT));
    }

    @Test
    void level_growsAndShrinks_withHysteresis() {
        assertThat(MerkleTree.levelFor(0)).isZero();
        assertThat(MerkleTree.levelFor(64)).isZero();
        assertThat(MerkleTree.levelFor(65)).isEqualTo(1);
        assertThat(MerkleTree.levelFor(1_000_000)).isEqualTo(4);
        assertThat(MerkleTree.levelFor(Long.MAX_VALUE)).isEqualTo(MerkleTree.LEVEL_MAX);
        MerkleTree tree = new MerkleTree(1);
        assertThat(tree.isOutgrown()).isTrue();
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 32; i++) {
            tree.change(random.nextLong(), Digest.NONE, random(random));
        }
        assertThat(tree.isOutgrown()).isFalse();
        for (int i = 32; i <= 1_024; i++) {
            tree.change(random.nextLong(), Digest.NONE, random(random));
        }
        assertThat(tree.isOutgrown()).isTrue();
    }

    @Test
    void prefix_namesARangeOfTreePositions() {
        assertThat(TreeNodeId.ROOT.first()).isZero();
        assertThat(TreeNodeId.ROOT.last()).isEqualTo(-1);
        TreeNodeId f0 = TreeNodeId.ROOT.child(15).child(0);
        assertThat(f0.first()).isEqualTo(0xf000_0000_0000_0000L);
        assertThat(f0.last()).isEqualTo(0xf0ff_ffff_ffff_ffffL);
        assertThat(f0).hasToString("f0");
        assertThatThrownBy(() -> new TreeNodeId(1, 16)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new MerkleTree(0).children(TreeNodeId.ROOT))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
