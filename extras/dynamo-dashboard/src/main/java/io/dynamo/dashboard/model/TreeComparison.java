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
 * @param levels the root, then for each level the 16 children of the first tree node that differs; empty if a tree is
 *     not built or a node is down
 * @param keys the keys at the end of that branch; with few keys, directly below the root
 * @param keyCount how many keys the first replica has in the partition; 0 if there are too many to count
 */
public record TreeComparison(List<List<Hashes>> levels, List<Hashes> keys, int keyCount) {

    public static final TreeComparison NONE = new TreeComparison(List.of(), List.of(), 0);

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
        return new TreeComparison(walked.levels(), walked.keys(), count(a, store, partition));
    }

    /** A node lists at most 100 keys at once, so larger partitions are counted by the children of the root. */
    private static int count(NodeAccess node, String store, int partition) {
        int all = get(node.leaves(store, partition, "")).size();
        if (all < LEAVES_MAX) {
            return all;
        }
        List<Integer> parts = IntStream.range(0, CHILDREN)
                .mapToObj(child -> get(node.leaves(store, partition, Integer.toHexString(child)))
                        .size())
                .takeWhile(part -> part < LEAVES_MAX)
                .toList();
        return parts.size() < CHILDREN
                ? 0
                : parts.stream().mapToInt(part -> part).sum();
    }

    private static TreeComparison walk(NodeAccess a, NodeAccess b, String store, int partition) {
        List<List<Hashes>> levels = new ArrayList<>();
        @Nullable String path = "";
        while (path != null && levels.size() < LEVELS_MAX) {
            List<TreeNode> one = get(a.tree(store, partition, path));
            List<TreeNode> other = get(b.tree(store, partition, path));
            if (one.isEmpty() || one.size() != other.size()) {
                return ending(levels, get(a.leaves(store, partition, path)), get(b.leaves(store, partition, path)));
            }
            if (path.isEmpty()) {
                levels.add(root(one.stream().map(TreeNode::hash), other.stream().map(TreeNode::hash)));
            }
            List<Hashes> children = new ArrayList<>();
            for (int i = 0; i < one.size(); i++) {
                children.add(new Hashes(
                        one.get(i).path(), one.get(i).hash(), other.get(i).hash()));
            }
            levels.add(children);
            path = children.stream()
                    .filter(Hashes::differ)
                    .map(Hashes::path)
                    .findFirst()
                    .orElse(null);
        }
        return new TreeComparison(levels, List.of(), 0);
    }

    private static TreeComparison ending(List<List<Hashes>> levels, List<Leaf> a, List<Leaf> b) {
        if (levels.isEmpty() && Math.max(a.size(), b.size()) >= LEAVES_MAX) {
            return NONE; // so many keys have a tree, which is not built yet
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
        return new TreeComparison(levels, List.copyOf(keys.values()), 0);
    }

    private static List<Hashes> root(Stream<String> a, Stream<String> b) {
        return List.of(new Hashes("", xor(a), xor(b)));
    }

    /** The hash of a tree node is the XOR of those below it. */
    private static String xor(Stream<String> hashes) {
        BigInteger all = hashes.map(hash -> new BigInteger(hash, 16)).reduce(BigInteger.ZERO, BigInteger::xor);
        String digits = all.toString(16);
        return "0".repeat(Math.max(0, 32 - digits.length())) + digits;
    }

    /** A node that closes meanwhile counts as having no tree. */
    private static <T> List<T> get(CompletionStage<List<T>> stage) {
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
