package io.dynamo.core.antientropy;

import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.MerkleProtocol.TreeNode;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition with another primary replica, the peer, and repairs both replicas (Dynamo §4.7). A partition has
 * one Merkle tree per store, and the two nodes' trees may differ in depth. The steps are:
 *
 * <ol>
 *   <li>Send the root digest of each tree. The peer returns the roots that differ, with their children.
 *   <li>Descend into the children that differ, until one of the two trees has no deeper level.
 *   <li>List the keys below these leaves, page by page. A key whose digests differ is a <em>candidate</em> for repair.
 *   <li>Wait for writes in flight, then let {@link RecordSync} compare and repair the candidates.
 * </ol>
 *
 * <p>A node that lacks most records may replace steps 2 to 4 by a {@link RangeCopy}, a bulk transfer of key ranges.
 */
final class Exchange {

    /** An exchange stops looking for differences once it has found this many; the next exchange finds the rest. */
    static final int CANDIDATES_MAX = 10_000;

    /** The usual wait of step 4: a write that has reached only one replica so far looks like a difference. */
    static final long IN_FLIGHT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int LEAF_REQUESTS_MAX = 8;
    private static final int PAGE_ENTRIES = 256;

    /** The maximum number of tree nodes reported to listeners. */
    private static final int REPORTED_NODES_MAX = 256;

    private final AntiEntropy antiEntropy;
    private final int partition;
    private final Peer peer;
    private final Consumer<ExchangeResult> done;
    private final ExchangeCalls calls;
    private final Deque<Place> innerNodes = new ArrayDeque<>();
    private final Deque<Place> leaves = new ArrayDeque<>();
    private final Deque<Candidate> candidates = new ArrayDeque<>();
    // The first tree nodes whose digests differed, for the event that reports this exchange.
    private final List<String> differingTreeNodes = new ArrayList<>(0);
    private int pendingRequests;
    private long digestsSent;
    // How long step 4 waits.
    private final long delayNanos;
    private final long startNanos;
    private PartitionSummary localSummary = PartitionSummary.EMPTY;
    private PartitionSummary peerSummary = PartitionSummary.EMPTY;
    private boolean isPeerRecovering;
    private boolean isPartial;
    private boolean hasEnded;
    // Null unless this exchange copies ranges instead of comparing records.
    private @Nullable RangeCopy copy;

    /** What an exchange does besides comparing. */
    enum Mode {
        /** Only compares and repairs. */
        COMPARE,
        /** Ends as BUSY after step 1 if either side is recovering lost data and should copy it in ranges first. */
        YIELD_TO_COPY,
        /** The peer rebuilds its trees before it compares them. */
        REBUILD,
        /** If this node lacks most of a store, it copies the store in ranges instead. */
        COPY
    }

    /** A tree node whose digests differ. */
    private record Place(String store, TreeNodeId treeNodeId) {}

    /** A key whose digests differed, and the peer's digest, which is {@link Digest#NONE} if the peer lacks the key. */
    record Candidate(StoredKey key, Digest theirs) {}

    Exchange(AntiEntropy antiEntropy, int partition, Peer peer, long delayNanos, Consumer<ExchangeResult> done) {
        this.antiEntropy = antiEntropy;
        this.delayNanos = delayNanos;
        this.startNanos = antiEntropy.services.runtime().nanoTime();
        this.partition = partition;
        this.peer = peer;
        this.done = done;
        this.calls = new ExchangeCalls(antiEntropy.requests, peer, partition, this::giveUp);
    }

    /** Returns whether this exchange is for the given partition and started at or before the given time. */
    boolean hasStartedBy(int otherPartition, long beforeNanos) {
        return partition == otherPartition && startNanos - beforeNanos <= 0;
    }

    boolean isCopying(int otherPartition) {
        return partition == otherPartition && copy != null;
    }

    void start(Mode mode) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.getOrStartBuild(partition);
        // Retry later if the trees are not built yet, or while a store is being dropped: a record of that store could
        // otherwise arrive after the drop, and reappear.
        if (own == null || !antiEntropy.services.node().stores().dropping().isEmpty()) {
            end(State.BUSY, /* repaired= */ 0);
            return;
        }
        List<CompareTreesRequest.Root> roots = new ArrayList<>();
        own.forEach((store, tree) -> {
            if (isShared(store)) {
                roots.add(new CompareTreesRequest.Root(store, tree.root()));
            }
        });
        localSummary = antiEntropy.summary(own, partition, peer.id());
        digestsSent += roots.size();
        calls.ask(
                new CompareTreesRequest(partition, Digest.FORMAT, roots, mode == Mode.REBUILD),
                CompareTreesResponse.class,
                response -> onRootsCompared(response, mode));
    }

    private boolean isShared(String store) {
        return antiEntropy.isSharedWith(store, partition, peer.id());
    }

    private void onRootsCompared(CompareTreesResponse response, Mode mode) {
        isPeerRecovering = response.recovering();
        peerSummary = response.summary();
        List<String> lacking = mode == Mode.COPY ? storesToCopy(response.differing()) : List.of();
        if (response.state() != CompareTreesResponse.State.READY) {
            end(response.state() == CompareTreesResponse.State.BUILDING ? State.BUSY : State.GIVEN_UP, 0);
        } else if (response.differing().isEmpty()) {
            end(State.EQUAL, /* repaired= */ 0);
        } else if (mode == Mode.YIELD_TO_COPY && isCopyDue()) {
            end(State.BUSY, /* repaired= */ 0);
        } else if (!lacking.isEmpty()) {
            copy = new RangeCopy(antiEntropy, calls, partition, lacking, this::endCopy);
            copy.requestNextRange();
        } else {
            response.differing().forEach(this::compareChildren);
            advance();
        }
    }

    /**
     * Returns whether a recovering side lacks so many records that a range copy should come first. If this node is
     * recovering, only its own need counts, so that it never waits for the recovery of another node.
     */
    private boolean isCopyDue() {
        return antiEntropy.services.recovery().isIncomplete(partition)
                ? RangeCopy.isWorthwhile(localSummary, peerSummary)
                : isPeerRecovering && RangeCopy.isWorthwhile(peerSummary, localSummary);
    }

    /** Returns the stores to copy: those in which this node has fewer records than it lacks in the whole partition. */
    private List<String> storesToCopy(List<TreeNode> roots) {
        return roots.stream()
                .map(TreeNode::store)
                .filter(store ->
                        isShared(store) && localRecordCount(store) < peerSummary.records() - localSummary.records())
                .toList();
    }

    private long localRecordCount(String store) {
        MerkleTree own = tree(store);
        return own == null ? 0 : own.count();
    }

    /** Queues the children of a peer's node that differ. If either tree ends here, queues the node as a leaf. */
    private void compareChildren(TreeNode node) {
        digestsSent += node.children().size();
        TreeNodeId treeNodeId = node.treeNodeId();
        MerkleTree own = tree(node.store());
        if (!isShared(node.store())) {
            return;
        }
        if (node.children().isEmpty() || own == null || own.level() <= treeNodeId.depth()) {
            leaves.add(new Place(node.store(), treeNodeId));
            recordDifferingNode(node.store(), treeNodeId);
            return;
        }
        Digest[] mine = own.children(treeNodeId);
        for (int number = 0; number < TreeNodeId.FAN_OUT; number++) {
            if (!mine[number].equals(node.children().get(number))) {
                Place place = new Place(node.store(), treeNodeId.child(number));
                (own.level() > place.treeNodeId().depth() ? innerNodes : leaves).add(place);
                recordDifferingNode(node.store(), place.treeNodeId());
            }
        }
    }

    private void recordDifferingNode(String store, TreeNodeId treeNodeId) {
        if (differingTreeNodes.size() < REPORTED_NODES_MAX) {
            differingTreeNodes.add(store + "/" + treeNodeId);
        }
    }

    /**
     * Aborts the exchange, because the primaries change or the peer fails. An interrupted range copy ends as PARTIAL
     * and not as GIVEN_UP, so that the recovery does not start the copy again.
     */
    void giveUp() {
        if (copy == null) {
            end(State.GIVEN_UP, /* repaired= */ 0);
        } else {
            endCopy();
        }
    }

    private void endCopy() {
        end(State.PARTIAL, Objects.requireNonNull(copy).copied());
    }

    List<String> differingTreeNodes() {
        return differingTreeNodes;
    }

    private @Nullable MerkleTree tree(String store) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.getOrStartBuild(partition);
        return own == null ? null : own.get(store);
    }

    /** Sends the next requests of steps 2 and 3, leaves first. Starts step 4 when nothing is left to request. */
    private void advance() {
        if (hasEnded) {
            return;
        }
        if (candidates.size() >= CANDIDATES_MAX) {
            isPartial |= !innerNodes.isEmpty() || !leaves.isEmpty();
            innerNodes.clear();
            leaves.clear();
        }
        while (!leaves.isEmpty() && pendingRequests < LEAF_REQUESTS_MAX) {
            askLeaves(leaves.remove(), /* after= */ new byte[0]);
        }
        if (pendingRequests == 0 && !innerNodes.isEmpty()) {
            askSubtrees();
        } else if (pendingRequests == 0) {
            syncRecords();
        }
    }

    private void askSubtrees() {
        String store = innerNodes.element().store();
        List<TreeNodeId> treeNodeIds = new ArrayList<>();
        while (!innerNodes.isEmpty()
                && innerNodes.element().store().equals(store)
                && treeNodeIds.size() < SubtreesRequest.NODES_MAX) {
            treeNodeIds.add(innerNodes.remove().treeNodeId());
        }
        ask(new SubtreesRequest(store, partition, treeNodeIds), SubtreesResponse.class, response -> {
            if (response.nodes().isEmpty()) { // The peer is rebuilding its trees.
                end(State.BUSY, /* repaired= */ 0);
            } else {
                response.nodes().forEach(this::compareChildren);
                advance();
            }
        });
    }

    private void askLeaves(Place place, byte[] after) {
        ask(
                new LeafRequest(place.store(), partition, place.treeNodeId(), after, PAGE_ENTRIES),
                LeafResponse.class,
                response -> compareLeaves(place, after, response));
    }

    private <T extends Message.Response> void ask(Message.Request request, Class<T> type, Consumer<T> onResponse) {
        pendingRequests++;
        calls.ask(request, type, response -> {
            pendingRequests--;
            onResponse.accept(response);
        });
    }

    /** Compares a page of the peer's keys with the same page of this node, and requests the next page if needed. */
    private void compareLeaves(Place place, byte[] after, LeafResponse response) {
        digestsSent += response.entries().size();
        PartitionTrees.Page mine;
        try {
            mine = antiEntropy.trees.page(place.store(), partition, place.treeNodeId(), after, PAGE_ENTRIES);
        } catch (StorageException e) {
            end(State.GIVEN_UP, /* repaired= */ 0);
            return;
        }
        List<PartitionTrees.Leaf> theirs = new ArrayList<>(response.entries().size());
        for (LeafResponse.Entry entry : response.entries()) {
            theirs.add(new PartitionTrees.Leaf(antiEntropy.storedKey(place.store(), entry.key()), entry.digest()));
        }
        byte[] commonEnd = commonPageEnd(mine, new PartitionTrees.Page(theirs, response.more()));
        Map<byte[], PartitionTrees.Leaf> unmatched = new TreeMap<>(Arrays::compareUnsigned);
        mine.leaves().forEach(leaf -> unmatched.put(leaf.position(), leaf));
        for (PartitionTrees.Leaf leaf : theirs) {
            if (isWithin(leaf, commonEnd)) {
                PartitionTrees.Leaf own = unmatched.remove(leaf.position());
                if (own == null || !own.digest().equals(leaf.digest())) {
                    addCandidate(leaf.key(), leaf.digest());
                }
            }
        }
        unmatched.values().stream()
                .filter(leaf -> isWithin(leaf, commonEnd))
                .forEach(leaf -> addCandidate(leaf.key(), Digest.NONE));
        if (commonEnd != null && candidates.size() < CANDIDATES_MAX) {
            askLeaves(place, commonEnd);
        } else {
            isPartial |= commonEnd != null;
            advance();
        }
    }

    private void addCandidate(StoredKey key, Digest theirs) {
        if (key.partition() == partition) {
            candidates.add(new Candidate(key, theirs));
        }
    }

    /**
     * Returns the sort key up to which both pages are complete, or null if neither has a next page. A key beyond it
     * cannot be compared yet, because the other side may list it in its next page.
     */
    private static byte @Nullable [] commonPageEnd(PartitionTrees.Page one, PartitionTrees.Page other) {
        byte[] first = end(one);
        byte[] second = end(other);
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return Arrays.compareUnsigned(first, second) < 0 ? first : second;
    }

    private static byte @Nullable [] end(PartitionTrees.Page page) {
        return page.more() ? page.leaves().get(page.leaves().size() - 1).position() : null;
    }

    private static boolean isWithin(PartitionTrees.Leaf leaf, byte @Nullable [] commonEnd) {
        return commonEnd == null || Arrays.compareUnsigned(leaf.position(), commonEnd) <= 0;
    }

    private void syncRecords() {
        if (candidates.isEmpty()) {
            end(isPartial ? State.PARTIAL : State.COMPLETE, /* repaired= */ 0);
            return;
        }
        antiEntropy.lane.schedule(delayNanos, () -> {
            if (!hasEnded) {
                new RecordSync(antiEntropy, calls, candidates, this::onRecordsSynced).resume();
            }
        });
    }

    private void onRecordsSynced(boolean selfHasAll, boolean peerHasAll, long repaired) {
        boolean isIncomplete = isPartial || !selfHasAll;
        end(isIncomplete ? State.PARTIAL : peerHasAll ? State.COMPLETE : State.TAKEN, repaired);
    }

    /** Cancels all requests without reporting a result. */
    void stop() {
        hasEnded = true;
        calls.stop();
    }

    private void end(State state, long repaired) {
        if (!hasEnded) {
            stop();
            done.accept(new ExchangeResult(state, digestsSent, repaired, isPeerRecovering, localSummary, peerSummary));
        }
    }
}
