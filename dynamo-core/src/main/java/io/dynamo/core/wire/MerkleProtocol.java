package io.dynamo.core.wire;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;

/**
 * The messages with which two {@linkplain io.dynamo.api primaries} compare a partition: anti-entropy, Dynamo §4.7. They
 * compare the Merkle roots, descend into the subtrees that differ, list the keys there, and finally compare each
 * differing {@linkplain VersionSet record}. Keys are the application's, without a storage prefix.
 */
public final class MerkleProtocol {
    private MerkleProtocol() {}

    /**
     * Compares the Merkle roots of a partition with another replica (Dynamo §4.7).
     *
     * @param format the version of the digest function
     * @param roots the sender's roots of the stores that both replicas own
     * @param rebuild whether the responder must first rebuild its trees, because they may be out of date
     */
    public record CompareTreesRequest(int partition, int format, List<Root> roots, boolean rebuild)
            implements Message.PartitionRequest {

        /** The Merkle root of a store. */
        public record Root(String store, Digest digest) {}

        public CompareTreesRequest {
            roots = List.copyOf(roots);
        }
    }

    /**
     * Lists the stores in which two replicas differ.
     *
     * @param differing the responder's roots that differ; empty if the replicas are equal
     * @param recovering whether the responder has lost data and is still copying it back
     * @param summary the responder's record count and Merkle root; empty unless the trees were compared
     */
    public record CompareTreesResponse(
            State state, List<TreeNode> differing, boolean recovering, PartitionSummary summary)
            implements Message.Response {

        /** Whether the trees could be compared. The order is part of the protocol: append, never reorder. */
        public enum State {
            /** The trees were compared. */
            READY,
            /** The responder is still building its tree, or is about to copy the whole partition. Retry later. */
            BUILDING,
            /** The responder uses another version of the digest function, so the trees cannot be compared. */
            OTHER_FORMAT
        }

        public CompareTreesResponse {
            differing = List.copyOf(differing);
        }
    }

    /** Reads the child digests of some nodes of another replica's Merkle tree (Dynamo §4.7). */
    public record SubtreesRequest(String store, int partition, List<TreeNodeId> treeNodeIds)
            implements Message.StoreRequest {

        /** The maximum number of nodes in one request. */
        public static final int NODES_MAX = 64;

        public SubtreesRequest {
            treeNodeIds = List.copyOf(treeNodeIds);
            if (treeNodeIds.isEmpty() || treeNodeIds.size() > NODES_MAX) {
                throw new IllegalArgumentException(treeNodeIds.size() + " tree nodes; allowed: 1 to " + NODES_MAX);
            }
        }
    }

    /**
     * Returns the requested nodes of a Merkle tree.
     *
     * @param nodes the nodes, in the order of the request; empty if the tree is no longer available
     */
    public record SubtreesResponse(List<TreeNode> nodes) implements Message.Response {

        public SubtreesResponse {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * A node of a Merkle tree with the digests of its children.
     *
     * @param children the digests of the children; empty for a leaf
     */
    public record TreeNode(String store, TreeNodeId treeNodeId, List<Digest> children) {

        public TreeNode {
            children = List.copyOf(children);
            if (!children.isEmpty() && children.size() != TreeNodeId.FAN_OUT) {
                throw new IllegalArgumentException(
                        "a tree node has " + children.size() + " children; must be 0 or " + TreeNodeId.FAN_OUT);
            }
        }
    }

    /**
     * Reads the keys and record digests below a node of another replica's Merkle tree (Dynamo §4.7).
     *
     * @param after the last record of the previous page, as the 8-byte hash by which the tree sorts it, and its key;
     *     empty for the first page
     * @param limit the maximum number of records in a page
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record LeafRequest(String store, int partition, TreeNodeId treeNodeId, byte[] after, int limit)
            implements Message.StoreRequest {

        /** The highest {@code limit}. */
        public static final int LIMIT_MAX = 1024;

        public LeafRequest {
            if (limit < 1 || limit > LIMIT_MAX) {
                throw new IllegalArgumentException("limit = " + limit + "; allowed: 1 to " + LIMIT_MAX);
            }
            if (after.length > 0 && after.length < Long.BYTES) {
                throw new IllegalArgumentException(
                        "after has " + after.length + " bytes; must be empty or start with an 8-byte position");
            }
        }
    }

    /**
     * Returns a page of keys below a node of a Merkle tree, with the digests of their records.
     *
     * @param entries the records, in the order of the tree
     * @param more whether another page follows
     */
    public record LeafResponse(List<Entry> entries, boolean more) implements Message.Response {

        /** A key and the digest of its record. */
        @SuppressWarnings("ArrayRecordComponent") // never modified or compared
        public record Entry(byte[] key, Digest digest) {}

        public LeafResponse {
            entries = List.copyOf(entries);
            if (more && entries.isEmpty()) {
                throw new IllegalArgumentException("an empty page cannot have a successor");
            }
        }
    }

    /**
     * Compares one record with another replica during anti-entropy (Dynamo §4.7). Sends versions without values, so
     * that only missing values are transferred.
     *
     * @param known the sender's versions without values; empty if it does not know the key
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record CompareRecordRequest(String store, byte[] key, VersionSet known) implements Message.KeyRequest {}

    /**
     * Returns the versions that the requesting replica lacks, and says whether the responder lacks some itself.
     *
     * @param set the responder's versions; empty if the requester already has them
     * @param wanted whether the responder lacks versions of the requester
     * @param purged whether the responder has {@linkplain io.dynamo.core.tombstone.Tombstones purged} the same
     *     tombstone; the requester may purge it, too
     * @param pruned the version-vector entries that the responder has pruned; the requester may prune them, too
     */
    public record CompareRecordResponse(VersionSet set, boolean wanted, boolean purged, CausalContext pruned)
            implements Message.Response {

        /** Creates the response for a record from which nothing was purged or pruned. */
        public CompareRecordResponse(VersionSet set, boolean wanted) {
            this(set, wanted, false, CausalContext.EMPTY);
        }

        /**
         * Creates the response that lets the requester purge or prune too.
         *
         * @param pruned the pruned version-vector entries; empty if the whole record was purged
         */
        public static CompareRecordResponse removed(CausalContext pruned) {
            return new CompareRecordResponse(VersionSet.EMPTY, false, pruned.isEmpty(), pruned);
        }
    }

    /** Asks a primary to compare a partition with all its other primaries now. */
    public record ComparePrimariesRequest(int partition) implements Message.PartitionRequest {}

    /**
     * Reports that the comparisons with the other primaries have ended.
     *
     * @param isComplete whether every comparison has repaired both of its replicas
     */
    public record ComparePrimariesResponse(boolean isComplete) implements Message.Response {}
}
