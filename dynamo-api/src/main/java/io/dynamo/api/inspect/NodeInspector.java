package io.dynamo.api.inspect;

import io.dynamo.api.DynamoNode;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Exposes the state and data of one node, for tools and tests. Only {@link #compareNow} involves other nodes.
 *
 * <p>Thread-safe.
 */
public interface NodeInspector {

    /**
     * {@return the inspector of a node}
     *
     * @throws IllegalArgumentException if the node is a wrapper or a proxy
     */
    static NodeInspector of(DynamoNode node) {
        return Inspectable.of(node).inspect();
    }

    /** {@return the assignment of the ring's partitions to members (Dynamo §4.2, §6.2)} */
    Placement placement();

    /** Returns the position of a key on the ring, and its preference list. */
    PlacedKey place(String store, String key);

    /**
     * Reads this node's record of a key, as a primary replica or as a fallback node.
     *
     * @return the record, without versions if there is none; completed exceptionally if the storage cannot be read
     */
    CompletionStage<LocalRecord> record(String store, String key);

    /**
     * Reads the roots of this node's Merkle trees (Dynamo §4.7). Primary replicas with equal roots store the same
     * versions.
     *
     * @return a root for each partition of which this node is a primary replica, except those whose tree is not built
     *     yet
     */
    CompletionStage<List<Root>> roots(String store);

    /**
     * Reads the hashes below a node of this node's Merkle tree (Dynamo §4.7).
     *
     * @param path the path of the tree node, in hexadecimal digits: empty for the root, then one digit for each step
     *     down
     * @return the tree node's 16 children; empty if the tree ends there, if there is no data, or if the tree is not
     *     built yet
     * @throws IllegalArgumentException if there is no such partition or path
     */
    CompletionStage<List<TreeNode>> tree(String store, int partition, String path);

    /**
     * Reads the hashes of the keys below a node of this node's Merkle tree. Replicas compare these hashes once they
     * reach a tree node without children. In a partition with few keys, that is already the root.
     *
     * @param path the path of the tree node, as for {@link #tree}
     * @return the first 100 keys, in the order of the tree; completed exceptionally if the storage cannot be read
     * @throws IllegalArgumentException if there is no such partition or path
     */
    CompletionStage<List<Leaf>> leaves(String store, int partition, String path);

    /**
     * Compares a partition with its other primary replicas immediately, and repairs the differences. That takes a few
     * seconds, as writes in flight are given time to arrive.
     *
     * @return completes when all primary replicas were compared, with the number of keys that had to be repaired on any
     *     replica; a primary replica that does not respond adds none. Does not complete if the node is closed meanwhile
     * @throws IllegalArgumentException if there is no such partition
     */
    CompletionStage<Long> compareNow(int partition);

    /**
     * The root of a partition's Merkle tree.
     *
     * @param hash the hash over all its keys, in 32 hexadecimal digits; all 0 if there are none
     */
    record Root(int partition, String hash) {}

    /**
     * One node of a Merkle tree.
     *
     * @param path its position in the tree, in hexadecimal digits
     * @param hash the hash over all keys below it, in 32 hexadecimal digits; all 0 if there are none
     */
    record TreeNode(String path, String hash) {}

    /**
     * One key of a Merkle tree.
     *
     * @param hash the hash over its versions, in 32 hexadecimal digits
     */
    record Leaf(String key, String hash) {}

    /**
     * The assignment of partitions to members.
     *
     * @param members the ids of all members, sorted
     * @param owners the id of each partition's first primary replica, by the partition's number
     */
    record Placement(List<String> members, List<String> owners) {

        /** Copies the lists. */
        public Placement {
            members = List.copyOf(members);
            owners = List.copyOf(owners);
        }

        /**
         * Returns how many partitions the ring has.
         *
         * @return the number (Q in the paper), which never changes during the life of the cluster
         */
        public int partitions() {
            return owners.size();
        }
    }

    /**
     * A key on the ring.
     *
     * @param position the upper half of the key's hash, in 16 hexadecimal digits; 0 is the top of the ring
     * @param partition the number of its partition
     * @param preferenceList all members in the order in which they are responsible for the key
     * @param n how many of them are its primary replicas; the others are fallback nodes
     */
    record PlacedKey(String position, int partition, List<String> preferenceList, int n) {

        /** Copies the list. */
        public PlacedKey {
            preferenceList = List.copyOf(preferenceList);
        }
    }
}
