package io.dynamo.core.antientropy;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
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

/**
 * Answers the anti-entropy requests of other primary replicas (Dynamo §4.7). A peer compares a partition from the top
 * down: the roots (one Merkle tree per store), inner nodes, the keys below the leaves, and single records. A peer that
 * lacks most records requests whole key ranges instead. All requests are idempotent.
 */
final class TreeRequestHandler {

    private final AntiEntropy antiEntropy;

    TreeRequestHandler(AntiEntropy antiEntropy) {
        this.antiEntropy = antiEntropy;
    }

    void register(RequestHandlers handlers) {
        handlers.on(CompareTreesRequest.class, (caller, request) -> caller.reply(compareRoots(caller.peer(), request)));
        handlers.on(SubtreesRequest.class, this::handleSubtrees);
        handlers.on(LeafRequest.class, this::handleLeaves);
        handlers.on(RangeRequest.class, this::handleRange);
        handlers.onKey(CompareRecordRequest.class, this::handleRecord);
    }

    private CompareTreesResponse compareRoots(Peer from, CompareTreesRequest request) {
        if (request.format() != Digest.FORMAT) {
            return response(request, State.OTHER_FORMAT, List.of(), PartitionSummary.EMPTY);
        }
        if (request.rebuild()) {
            antiEntropy.trees.forget(request.partition());
        }
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.getOrStartBuild(request.partition());
        if (own == null || antiEntropy.isRangeCopyPending(request.partition())) {
            return response(request, State.BUILDING, List.of(), PartitionSummary.EMPTY);
        }
        // A store for which the peer has sent no root is empty there.
        Map<String, Digest> theirs = new TreeMap<>();
        own.keySet().forEach(store -> theirs.put(store, Digest.NONE));
        request.roots().forEach(root -> theirs.put(root.store(), root.digest()));
        List<TreeNode> differing = new ArrayList<>();
        theirs.forEach((store, digest) -> {
            MerkleTree tree = own.get(store);
            Digest root = tree == null ? Digest.NONE : tree.root();
            if (!root.equals(digest) && antiEntropy.isSharedWith(store, request.partition(), from.id())) {
                differing.add(node(store, tree, TreeNodeId.ROOT));
            }
        });
        return response(request, State.READY, differing, antiEntropy.summary(own, request.partition(), from.id()));
    }

    private CompareTreesResponse response(
            CompareTreesRequest request, State state, List<TreeNode> differing, PartitionSummary summary) {
        // A node that is only copying the partition still has its data, if it is a primary for the default N.
        LaneServices services = antiEntropy.services;
        int partition = request.partition();
        boolean isRecovering = services.recovery().hasLost(partition)
                || (services.recovery().isIncomplete(partition)
                        && services.routing().ownRank(partition)
                                >= services.routing().quorum("").n());
        return new CompareTreesResponse(state, differing, isRecovering, summary);
    }

    private void handleSubtrees(Caller caller, SubtreesRequest request) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.getOrStartBuild(request.partition());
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

    private void handleLeaves(Caller caller, LeafRequest request) {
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

    private void handleRange(Caller caller, RangeRequest request) {
        try {
            new RangeSender(antiEntropy, caller, request).send();
        } catch (StorageException e) {
            caller.reject(e);
        }
    }

    private void handleRecord(Caller caller, StoredKey key, CompareRecordRequest request) {
        antiEntropy.replica.readUncached(key, (set, failure) -> {
            if (set == null) {
                caller.reject(failure);
                return;
            }
            try {
                antiEntropy.trees.repairDigest(key, set);
            } catch (StorageException e) {
                caller.reject(e);
                return;
            }
            // If the peer still has a tombstone or vector entries that all members have agreed to remove, tell it so.
            Tombstones.Candidate missed = antiEntropy.tombstones.findMissedPurge(key, set, request.known());
            if (missed != null) {
                caller.reply(CompareRecordResponse.removed(missed.entries()));
                return;
            }
            boolean wantsPeerVersions = lacks(set, request.known());
            VersionSet missingOnPeer = lacks(request.known(), set) ? set : VersionSet.EMPTY;
            caller.reply(new CompareRecordResponse(missingOnPeer, wantsPeerVersions));
        });
    }

    /** Returns whether {@code set} lacks something that {@code other} has, so that a merge would change it. */
    static boolean lacks(VersionSet set, VersionSet other) {
        return set.merge(other) != set;
    }
}
