package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import io.dynamo.dashboard.backend.NodeAccess;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle trees of two replicas, along the first branch that differs (Dynamo §4.7).
 *
 * @param levels one list per level: first the root, then the 16 children of the first differing hash of the level
 *     above. Empty if a tree is not built or a replica is down
 * @param keys the keys at the end of that branch. In a small partition, they are directly below the root
 * @param keyCount how many keys the first replica has in the partition; 0 if there are too many to count
 */
public record TreeComparison(List<List<Hashes>> levels, List<Hashes> keys, int keyCount) {

    public static final TreeComparison NONE = new TreeComparison(List.of(), List.of(), /* keyCount= */ 0);

    private static final int CHILDREN = 16;
    private static final int LEVELS_MAX = 5;
    private static final int LEAVES_MAX = 100;
    private static final long ANSWER_MILLIS_MAX = 1_000;

    /**
     * One position in both trees.
     *
     * @param path hexadecimal digits, empty for the root; for a key, its name
     * @param a the hash of the first replica; empty if it lacks the key
     * @param b the hash of the second replica; empty if it lacks the key
     */
    public record Hashes(String path, String a, String b) {
        boolean differ() {
            return !a.equals(b);
        }
    }

    public static TreeComparison of(NodeAccess a, NodeAccess b, String store, int partition) {
        TreeComparison walked = walk(a, b, store, partition);
        return new TreeComparison(walked.levels(), walked.keys(), countKeys(a, store, partition));
    }

    /**
     * Counts a partition's keys. A node lists at most 100 keys at once, so a larger partition is counted separately
     * under each child of the root. Returns 0 if a child also has too many.
     */
    private static int countKeys(NodeAccess node, String store, int partition) {
        int all = awaitOrEmpty(node.leaves(store, partition, /* path= */ "")).size();
        if (all < LEAVES_MAX) {
            return all;
        }
        List<Integer> parts = IntStream.range(0, CHILDREN)
                .mapToObj(child -> awaitOrEmpty(node.leaves(store, partition, Integer.toHexString(child)))
                        .size())
                .takeWhile(part -> part < LEAVES_MAX)
                .toList();
        return parts.size() < CHILDREN
                ? 0
                : parts.stream().mapToInt(part -> part).sum();
    }

    /** Descends into the first child that differs, until no child differs or the trees end in keys. */
    private static TreeComparison walk(NodeAccess a, NodeAccess b, String store, int partition) {
        List<List<Hashes>> levels = new ArrayList<>();
        @Nullable String path = ""; // Starts at the root, and becomes null when no child differs.
        while (path != null && levels.size() < LEVELS_MAX) {
            List<TreeNode> inA = awaitOrEmpty(a.tree(store, partition, path));
            List<TreeNode> inB = awaitOrEmpty(b.tree(store, partition, path));
            if (inA.isEmpty() || inA.size() != inB.size()) {
                return compareLeaves(
                        levels,
                        awaitOrEmpty(a.leaves(store, partition, path)),
                        awaitOrEmpty(b.leaves(store, partition, path)));
            }
            if (path.isEmpty()) {
                levels.add(root(inA.stream().map(TreeNode::hash), inB.stream().map(TreeNode::hash)));
            }
            List<Hashes> children = new ArrayList<>();
            for (int i = 0; i < inA.size(); i++) {
                children.add(new Hashes(
                        inA.get(i).path(), inA.get(i).hash(), inB.get(i).hash()));
            }
            levels.add(children);
            path = children.stream()
                    .filter(Hashes::differ)
                    .map(Hashes::path)
                    .findFirst()
                    .orElse(null);
        }
        return new TreeComparison(levels, List.of(), /* keyCount= */ 0);
    }

    /** Pairs the keys of both replicas where the trees end. If they end at the root, also adds the root level. */
    private static TreeComparison compareLeaves(List<List<Hashes>> levels, List<Leaf> a, List<Leaf> b) {
        if (levels.isEmpty() && Math.max(a.size(), b.size()) >= LEAVES_MAX) {
            return NONE; // A partition with this many keys has a tree. None was returned, so it is not built yet.
        }
        Map<String, Hashes> keys = new LinkedHashMap<>();
        a.forEach(leaf -> keys.put(leaf.key(), new Hashes(leaf.key(), leaf.hash(), "")));
        b.forEach(leaf -> keys.merge(
                leaf.key(),
                new Hashes(leaf.key(), "", leaf.hash()),
                (one, other) -> new Hashes(leaf.key(), one.a(), other.b())));
        if (levels.isEmpty()) {
            levels.add(root(a.stream().map(Leaf::hash), b.stream().map(Leaf::hash)));
        }
        return new TreeComparison(levels, List.copyOf(keys.values()), /* keyCount= */ 0);
    }

    private static List<Hashes> root(Stream<String> a, Stream<String> b) {
        return List.of(new Hashes(/* path= */ "", xor(a), xor(b)));
    }

    /** The hash of a tree node is the XOR of those below it. */
    private static String xor(Stream<String> hashes) {
        BigInteger all = hashes.map(hash -> new BigInteger(hash, 16)).reduce(BigInteger.ZERO, BigInteger::xor);
        String digits = all.toString(16);
        return "0".repeat(Math.max(0, 32 - digits.length())) + digits;
    }

    /** Waits for a response. Returns an empty list if the node fails or times out, but rethrows denied access. */
    private static <T> List<T> awaitOrEmpty(CompletionStage<List<T>> stage) {
        try {
            return stage.toCompletableFuture()
                    .completeOnTimeout(List.of(), ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof SecurityException denied) {
                throw denied;
            }
            return List.of();
        }
    }
}
