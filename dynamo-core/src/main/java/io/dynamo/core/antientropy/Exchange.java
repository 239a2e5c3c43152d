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
 * Compares a partition with another owner and repairs both replicas (Dynamo §4.7). Descends the Merkle trees from the
 * roots to the keys that differ, waits for writes in flight, then compares these records. The steps are listed in the
 * package's description.
 */
final class Exchange {

    /** The number of records that one exchange repairs; the next one does the rest. */
    static final int CANDIDATES_MAX = 10_000;

    /** A write that has reached only one of the replicas looks like a difference: wait for it. */
    static final long IN_FLIGHT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int LEAF_QUESTIONS_MAX = 8;
    private static final int PAGE = 256;

    /** The maximum number of tree nodes reported to listeners. */
    private static final int PATH_MAX = 256;

    private final AntiEntropy antiEntropy;
    private final int partition;
    private final Peer peer;
    private final Consumer<ExchangeResult> done;
    private final ExchangeCalls calls;
    private final Deque<Place> inner = new ArrayDeque<>();
    private final Deque<Place> leaves = new ArrayDeque<>();
    private final Deque<Candidate> candidates = new ArrayDeque<>();
    // Only filled while the node has listeners.
    private final List<String> path = new ArrayList<>(0);
    private int questions;
    private long hashes;
    private final long delayNanos;
    private final long startNanos;
    private PartitionSummary here = PartitionSummary.EMPTY;
    private PartitionSummary there = PartitionSummary.EMPTY;
    private boolean isPeerRecovering;
    private boolean isPartial;
    private boolean hasEnded;
    private @Nullable RangeCopy copy;

    /** What an exchange does besides comparing. */
    enum Mode {
        /** Nothing. */
        COMPARE,
        /** Ends after the roots if a recovering owner lacks most of the partition, as it will copy ranges. */
        YIELD_TO_COPY,
        /** The other owner rebuilds its trees before it compares them. */
        REBUILD,
        /** If this node lacks most of a store, it copies the store in ranges instead. */
        COPY
    }

    /** A tree node whose digests differ. */
    private record Place(String store, TreeNodeId treeNodeId) {}

    /** A key whose records differed when their digests were compared. */
    record Candidate(StoredKey key, Digest theirs) {}

    Exchange(AntiEntropy antiEntropy, int partition, Peer peer, long delayNanos, Consumer<ExchangeResult> done) {
        this.antiEntropy = antiEntropy;
        this.delayNanos = delayNanos;
        this.startNanos = antiEntropy.services.runtime().nanoTime();
        this.partition = partition;
        this.peer = peer;
        this.done = done;
        this.calls = new ExchangeCalls(antiEntropy.requests, peer, this::giveUp);
    }

    /** Returns whether this exchange may still send records of a partition from the given time. */
    boolean mayUse(int other, long beforeNanos) {
        return partition == other && startNanos - beforeNanos <= 0;
    }

    boolean isCopying(int other) {
        return partition == other && copy != null;
    }

    /** Sends the roots. */
    void start(Mode mode) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.ready(partition);
        // A record of a store that is being dropped could arrive when the store is open again.
        if (own == null || !antiEntropy.services.node().stores().dropping().isEmpty()) {
            end(State.BUSY, 0);
            return;
        }
        List<CompareTreesRequest.Root> roots = new ArrayList<>();
        own.forEach((store, tree) -> {
            if (isShared(store)) {
                roots.add(new CompareTreesRequest.Root(store, tree.root()));
            }
        });
        here = antiEntropy.summary(own, partition, peer.id());
        hashes += roots.size();
        calls.ask(
                new CompareTreesRequest(partition, Digest.FORMAT, roots, mode == Mode.REBUILD),
                CompareTreesResponse.class,
                response -> compared(response, mode));
    }

    private boolean isShared(String store) {
        return antiEntropy.isOfBoth(store, partition, peer.id());
    }

    private void compared(CompareTreesResponse response, Mode mode) {
        isPeerRecovering = response.recovering();
        there = response.summary();
        List<String> lacking = mode == Mode.COPY ? mostlyLacking(response.differing()) : List.of();
        if (response.state() != CompareTreesResponse.State.READY) {
            end(response.state() == CompareTreesResponse.State.BUILDING ? State.BUSY : State.GIVEN_UP, 0);
        } else if (response.differing().isEmpty()) {
            end(State.EQUAL, 0);
        } else if (mode == Mode.YIELD_TO_COPY && isCopyDue()) {
            end(State.BUSY, 0);
        } else if (!lacking.isEmpty()) {
            copy = new RangeCopy(antiEntropy, calls, partition, lacking, this::endCopy);
            copy.resume();
        } else {
            response.differing().forEach(this::take);
            next();
        }
    }

    /** A recovering node yields only to its own copy, so that it never waits for the recovery of another node. */
    private boolean isCopyDue() {
        return antiEntropy.services.recovery().isIncomplete(partition)
                ? RangeCopy.isWorthwhile(here, there)
                : isPeerRecovering && RangeCopy.isWorthwhile(there, here);
    }

    /** Returns the stores for which this node lacks most of the partition's records. */
    private List<String> mostlyLacking(List<TreeNode> roots) {
        return roots.stream()
                .map(TreeNode::store)
                .filter(store -> isShared(store) && count(store) < there.records() - here.records())
                .toList();
    }

    private long count(String store) {
        MerkleTree own = tree(store);
        return own == null ? 0 : own.count();
    }

    /** Adds the children that differ; if one of the trees ends here, compares the keys below. */
    private void take(TreeNode node) {
        hashes += node.children().size();
        TreeNodeId treeNodeId = node.treeNodeId();
        MerkleTree own = tree(node.store());
        if (!isShared(node.store())) {
            return;
        }
        if (node.children().isEmpty() || own == null || own.level() <= treeNodeId.depth()) {
            leaves.add(new Place(node.store(), treeNodeId));
            pass(node.store(), treeNodeId);
            return;
        }
        Digest[] mine = own.children(treeNodeId);
        for (int number = 0; number < TreeNodeId.FAN_OUT; number++) {
            if (!mine[number].equals(node.children().get(number))) {
                Place place = new Place(node.store(), treeNodeId.child(number));
                (own.level() > place.treeNodeId().depth() ? inner : leaves).add(place);
                pass(node.store(), place.treeNodeId());
            }
        }
    }

    private void pass(String store, TreeNodeId treeNodeId) {
        if (path.size() < PATH_MAX) {
            path.add(store + "/" + treeNodeId);
        }
    }

    /**
     * Ends without a result, because the owners change or the peer fails. A range copy is not repeated: its progress
     * counts.
     */
    void giveUp() {
        if (copy == null) {
            end(State.GIVEN_UP, 0);
        } else {
            endCopy();
        }
    }

    private void endCopy() {
        end(State.PARTIAL, Objects.requireNonNull(copy).copied());
    }

    /** Returns the first tree nodes whose hashes differed. */
    List<String> path() {
        return path;
    }

    private @Nullable MerkleTree tree(String store) {
        Map<String, MerkleTree> own = antiEntropy.treeScheduler.ready(partition);
        return own == null ? null : own.get(store);
    }

    private void next() {
        if (hasEnded) {
            return;
        }
        if (candidates.size() >= CANDIDATES_MAX) {
            isPartial |= !inner.isEmpty() || !leaves.isEmpty();
            inner.clear();
            leaves.clear();
        }
        while (!leaves.isEmpty() && questions < LEAF_QUESTIONS_MAX) {
            askLeaves(leaves.remove(), new byte[0]);
        }
        if (questions == 0 && !inner.isEmpty()) {
            askSubtrees();
        } else if (questions == 0) {
            syncRecords();
        }
    }

    private void askSubtrees() {
        String store = inner.element().store();
        List<TreeNodeId> treeNodeIds = new ArrayList<>();
        while (!inner.isEmpty()
                && inner.element().store().equals(store)
                && treeNodeIds.size() < SubtreesRequest.PREFIXES_MAX) {
            treeNodeIds.add(inner.remove().treeNodeId());
        }
        ask(new SubtreesRequest(store, partition, treeNodeIds), SubtreesResponse.class, response -> {
            if (response.nodes().isEmpty()) {
                end(State.BUSY, 0);
            } else {
                response.nodes().forEach(this::take);
                next();
            }
        });
    }

    private void askLeaves(Place place, byte[] after) {
        ask(
                new LeafRequest(place.store(), partition, place.treeNodeId(), after, PAGE),
                LeafResponse.class,
                response -> compareLeaves(place, after, response));
    }

    private <T extends Message.Response> void ask(Message.Request request, Class<T> type, Consumer<T> taken) {
        questions++;
        calls.ask(request, type, response -> {
            questions--;
            taken.accept(response);
        });
    }

    private void compareLeaves(Place place, byte[] after, LeafResponse response) {
        hashes += response.entries().size();
        PartitionTrees.Page mine;
        try {
            mine = antiEntropy.trees.page(place.store(), partition, place.treeNodeId(), after, PAGE);
        } catch (StorageException e) {
            end(State.GIVEN_UP, 0);
            return;
        }
        List<PartitionTrees.Leaf> theirs = new ArrayList<>(response.entries().size());
        for (LeafResponse.Entry entry : response.entries()) {
            theirs.add(new PartitionTrees.Leaf(antiEntropy.key(place.store(), entry.key()), entry.digest()));
        }
        byte[] horizon = horizon(mine, new PartitionTrees.Page(theirs, response.more()));
        Map<byte[], PartitionTrees.Leaf> rest = new TreeMap<>(Arrays::compareUnsigned);
        mine.leaves().forEach(leaf -> rest.put(leaf.place(), leaf));
        for (PartitionTrees.Leaf leaf : theirs) {
            if (isWithin(leaf, horizon)) {
                PartitionTrees.Leaf own = rest.remove(leaf.place());
                if (own == null || !own.digest().equals(leaf.digest())) {
                    candidate(leaf.key(), leaf.digest());
                }
            }
        }
        rest.values().stream()
                .filter(leaf -> isWithin(leaf, horizon))
                .forEach(leaf -> candidate(leaf.key(), Digest.NONE));
        if (horizon != null && candidates.size() < CANDIDATES_MAX) {
            askLeaves(place, horizon);
        } else {
            isPartial |= horizon != null;
            next();
        }
    }

    private void candidate(StoredKey key, Digest theirs) {
        if (key.partition() == partition) {
            candidates.add(new Candidate(key, theirs));
        }
    }

    /** Returns the last key that both pages cover; null if they cover all keys. */
    private static byte @Nullable [] horizon(PartitionTrees.Page one, PartitionTrees.Page other) {
        byte[] first = end(one);
        byte[] second = end(other);
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return Arrays.compareUnsigned(first, second) < 0 ? first : second;
    }

    private static byte @Nullable [] end(PartitionTrees.Page page) {
        return page.more() ? page.leaves().get(page.leaves().size() - 1).place() : null;
    }

    private static boolean isWithin(PartitionTrees.Leaf leaf, byte @Nullable [] horizon) {
        return horizon == null || Arrays.compareUnsigned(leaf.place(), horizon) <= 0;
    }

    private void syncRecords() {
        if (candidates.isEmpty()) {
            end(isPartial ? State.PARTIAL : State.COMPLETE, 0);
            return;
        }
        antiEntropy.lane.schedule(delayNanos, () -> {
            if (!hasEnded) {
                new RecordSync(antiEntropy, calls, candidates, this::synced).resume();
            }
        });
    }

    private void synced(boolean isAllHere, boolean isAllThere, long repaired) {
        boolean isPart = isPartial || !isAllHere;
        end(isPart ? State.PARTIAL : isAllThere ? State.COMPLETE : State.TAKEN, repaired);
    }

    /** Cancels the exchange because the lane is closed. */
    void stop() {
        hasEnded = true;
        calls.stop();
    }

    private void end(State state, long repaired) {
        if (!hasEnded) {
            stop();
            done.accept(new ExchangeResult(state, hashes, repaired, isPeerRecovering, here, there));
        }
    }
}
