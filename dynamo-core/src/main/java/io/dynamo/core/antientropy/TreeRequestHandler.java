package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.tombstone.Tombstones;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse.State;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.MerkleProtocol.TreeNode;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Answers the anti-entropy requests of other owners (Dynamo §4.7). It only reads, so requests may arrive twice. */
final class TreeRequestHandler {

    private final AntiEntropy antiEntropy;

    TreeRequestHandler(AntiEntropy antiEntropy) {
        this.antiEntropy = antiEntropy;
    }

    void compare(Peer from, CompareTreesRequest request) {
        from.send(compared(from, request));
    }

    private CompareTreesResponse compared(Peer from, CompareTreesRequest request) {
        if (request.format() != Digest.FORMAT) {
            return told(request, State.OTHER_FORMAT, List.of(), PartitionSummary.EMPTY);
        }
        if (request.rebuild()) {
            antiEntropy.trees.forget(request.partition());
        }
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.ready(request.partition());
        if (own == null || antiEntropy.awaitsRanges(request.partition())) {
            return told(request, State.BUILDING, List.of(), PartitionSummary.EMPTY);
        }
        Map<String, Digest> theirs = new TreeMap<>();
        own.keySet().forEach(store -> theirs.put(store, Digest.NONE));
        request.roots().forEach(root -> theirs.put(root.store(), root.digest()));
        List<TreeNode> differing = new ArrayList<>();
        theirs.forEach((store, digest) -> {
            MerkleTree tree = own.get(store);
            Digest root = tree == null ? Digest.NONE : tree.root();
            if (!root.equals(digest) && antiEntropy.isOfBoth(store, request.partition(), from.id())) {
                differing.add(node(store, tree, TreeNodeId.ROOT));
            }
        });
        return told(request, State.READY, differing, antiEntropy.summary(own, request.partition(), from.id()));
    }

    private CompareTreesResponse told(
            CompareTreesRequest request, State state, List<TreeNode> differing, PartitionSummary summary) {
        // The empty name stands for all stores that the configuration does not name.
        boolean isRecovering = antiEntropy.services.isRecovering("", request.partition());
        return new CompareTreesResponse(request.request(), state, differing, isRecovering, summary);
    }

    void subtrees(Peer from, SubtreesRequest request) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.ready(request.partition());
        List<TreeNode> nodes = new ArrayList<>(request.treeNodeIds().size());
        if (own != null) {
            MerkleTree tree = own.get(request.store());
            request.treeNodeIds().forEach(treeNodeId -> nodes.add(node(request.store(), tree, treeNodeId)));
        }
        from.send(new SubtreesResponse(request.request(), nodes));
    }

    private static TreeNode node(String store, @Nullable MerkleTree tree, TreeNodeId treeNodeId) {
        return new TreeNode(
                store,
                treeNodeId,
                tree == null || tree.level() <= treeNodeId.depth() ? List.of() : List.of(tree.children(treeNodeId)));
    }

    void leaves(Peer from, LeafRequest request) {
        try {
            PartitionTrees.Page page = antiEntropy.trees.page(
                    request.store(), request.partition(), request.treeNodeId(), request.after(), request.limit());
            List<LeafResponse.Entry> entries = new ArrayList<>(page.leaves().size());
            page.leaves()
                    .forEach(leaf ->
                            entries.add(new LeafResponse.Entry(leaf.key().key(), leaf.digest())));
            from.send(new LeafResponse(request.request(), entries, page.more()));
        } catch (StorageException e) {
            refuse(from, request.request(), e);
        }
    }

    void range(Peer from, RangeRequest request) {
        try {
            new RangeSender(antiEntropy, from, request).send();
        } catch (StorageException e) {
            refuse(from, request.request(), e);
        }
    }

    void record(Peer from, StoredKey key, CompareRecordRequest request) {
        antiEntropy.replica.inspect(key, (set, failure) -> {
            if (set == null) {
                refuse(from, request.request(), failure);
                return;
            }
            try {
                antiEntropy.trees.mend(key, set);
            } catch (StorageException e) {
                refuse(from, request.request(), e);
                return;
            }
            Tombstones.Candidate missed = antiEntropy.tombstones.missed(key, set, request.known());
            if (missed != null) {
                from.send(CompareRecordResponse.removed(request.request(), missed.entries()));
                return;
            }
            boolean wanted = lacks(set, request.known());
            VersionSet told = lacks(request.known(), set) ? set : VersionSet.EMPTY;
            from.send(new CompareRecordResponse(request.request(), told, wanted));
        });
    }

    /** Returns whether merging {@code more} into {@code less} would change {@code less}. */
    static boolean lacks(VersionSet less, VersionSet more) {
        return less.merge(more) != less;
    }

    private static void refuse(Peer from, long request, @Nullable StorageException failure) {
        from.send(new Rejection(request, Rejection.Reason.STORAGE_FAILED, String.valueOf(failure)));
    }
}
