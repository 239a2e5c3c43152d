package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RequestHandlers;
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

    void register(RequestHandlers handlers) {
        handlers.on(CompareTreesRequest.class, (caller, request) -> caller.reply(compared(caller.peer(), request)));
        handlers.on(SubtreesRequest.class, this::subtrees);
        handlers.on(LeafRequest.class, this::leaves);
        handlers.on(RangeRequest.class, this::range);
        handlers.onKey(CompareRecordRequest.class, this::record);
    }

    private CompareTreesResponse compared(Peer from, CompareTreesRequest request) {
        if (request.format() != Digest.FORMAT) {
            return response(request, State.OTHER_FORMAT, List.of(), PartitionSummary.EMPTY);
        }
        if (request.rebuild()) {
            antiEntropy.trees.forget(request.partition());
        }
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.ready(request.partition());
        if (own == null || antiEntropy.awaitsRanges(request.partition())) {
            return response(request, State.BUILDING, List.of(), PartitionSummary.EMPTY);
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
        return response(request, State.READY, differing, antiEntropy.summary(own, request.partition(), from.id()));
    }

    private CompareTreesResponse response(
            CompareTreesRequest request, State state, List<TreeNode> differing, PartitionSummary summary) {
        // The empty name stands for all stores with the default N.
        boolean isRecovering = antiEntropy.services.isRecovering("", request.partition());
        return new CompareTreesResponse(state, differing, isRecovering, summary);
    }

    private void subtrees(Caller caller, SubtreesRequest request) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.ready(request.partition());
        List<TreeNode> nodes = new ArrayList<>(request.treeNodeIds().size());
        if (own != null) {
            MerkleTree tree = own.get(request.store());
            request.treeNodeIds().forEach(treeNodeId -> nodes.add(node(request.store(), tree, treeNodeId)));
        }
        caller.reply(new SubtreesResponse(nodes));
    }

    private static TreeNode node(String store, @Nullable MerkleTree tree, TreeNodeId treeNodeId) {
        return new TreeNode(
                store,
                treeNodeId,
                tree == null || tree.level() <= treeNodeId.depth() ? List.of() : List.of(tree.children(treeNodeId)));
    }

    private void leaves(Caller caller, LeafRequest request) {
        try {
            PartitionTrees.Page page = antiEntropy.trees.page(
                    request.store(), request.partition(), request.treeNodeId(), request.after(), request.limit());
            List<LeafResponse.Entry> entries = new ArrayList<>(page.leaves().size());
            page.leaves()
                    .forEach(leaf ->
                            entries.add(new LeafResponse.Entry(leaf.key().key(), leaf.digest())));
            caller.reply(new LeafResponse(entries, page.more()));
        } catch (StorageException e) {
            caller.reject(e);
        }
    }

    private void range(Caller caller, RangeRequest request) {
        try {
            new RangeSender(antiEntropy, caller, request).send();
        } catch (StorageException e) {
            caller.reject(e);
        }
    }

    private void record(Caller caller, StoredKey key, CompareRecordRequest request) {
        antiEntropy.replica.inspect(key, (set, failure) -> {
            if (set == null) {
                caller.reject(failure);
                return;
            }
            try {
                antiEntropy.trees.repair(key, set);
            } catch (StorageException e) {
                caller.reject(e);
                return;
            }
            Tombstones.Candidate missed = antiEntropy.tombstones.missed(key, set, request.known());
            if (missed != null) {
                caller.reply(CompareRecordResponse.removed(missed.entries()));
                return;
            }
            boolean wanted = lacks(set, request.known());
            VersionSet missing = lacks(request.known(), set) ? set : VersionSet.EMPTY;
            caller.reply(new CompareRecordResponse(missing, wanted));
        });
    }

    /** Returns whether merging {@code more} into {@code less} would change {@code less}. */
    static boolean lacks(VersionSet less, VersionSet more) {
        return less.merge(more) != less;
    }
}
