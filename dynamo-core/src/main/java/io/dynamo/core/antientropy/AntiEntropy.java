package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PartitionListener;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.Tombstones;
import io.dynamo.core.wire.MerkleProtocol.CompareOwnersRequest;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs anti-entropy for the partitions of one lane (Dynamo §4.7): starts exchanges with other owners and answers
 * theirs.
 */
public final class AntiEntropy implements PartitionListener {

    final LaneServices services;
    final BackgroundRateLimiter limiter;
    final AtomicInteger exchanges;
    final PendingRequests requests;
    final Lane lane;
    final Replica replica;
    final Tombstones tombstones;
    final PartitionTrees trees;
    final MerkleTreeScheduler treeScheduler;
    private final ExchangeScheduler scheduler;
    private final PartitionRecovery recovery;
    private final SortedSet<Integer> partitions = new TreeSet<>();

    /**
     * @param limiter limits the rate of exchanges and of tree builds on the node
     * @param exchanges counts the exchanges that are running on the node
     */
    public AntiEntropy(
            LaneServices services,
            PartitionTrees trees,
            Tombstones tombstones,
            BackgroundRateLimiter limiter,
            AtomicInteger exchanges) {
        this.services = services;
        this.limiter = limiter;
        this.exchanges = exchanges;
        this.requests = services.requests();
        this.lane = services.lane();
        this.replica = services.replica();
        this.tombstones = tombstones;
        this.trees = trees;
        this.treeScheduler = new MerkleTreeScheduler(lane, trees, limiter);
        this.scheduler = new ExchangeScheduler(this, requests.number());
        this.recovery = new PartitionRecovery(this, scheduler);
    }

    @Override
    public void gained(int partition) {
        partitions.add(partition);
        // The digests may have been deleted since this node lost the partition.
        trees.forget(partition);
    }

    @Override
    public void lost(int partition) {
        partitions.remove(partition);
        trees.forget(partition);
    }

    /** Aborts all running exchanges. Call it just before the owners change. */
    public void ownersChange() {
        scheduler.giveUpAll();
    }

    /** Exchanges partitions with their new owners, and recovers the partitions that this node has gained. */
    public void ownersChanged() {
        scheduler.schedule(partitions);
        recovery.begin(partitions);
    }

    /** Starts the exchanges of the partitions that this node owns. */
    public void start() {
        scheduler.schedule(partitions);
    }

    /**
     * Compares a partition with all its other owners at once, whether or not an exchange is due.
     *
     * @param done called on this lane with the result for each owner
     */
    public void compareNow(int partition, Consumer<ExchangeResult> done) {
        scheduler.compareNow(partition, done);
    }

    /** Suspends the regular exchanges of a partition for the given time. */
    public void postpone(int partition, long nanos) {
        scheduler.postpone(partition, nanos);
    }

    /** Recovers the incomplete partitions after a loss of data, however long that takes. */
    public void recover() {
        recovery.begin(partitions);
    }

    /**
     * Returns the members with which partitions must still be compared before they are recovered. Thread-safe.
     *
     * @return node ids, as of the last round
     */
    public List<String> waitingFor() {
        return recovery.waitingFor();
    }

    /** Registers the handlers for the requests of other owners. */
    public void register(RequestHandlers handlers) {
        new TreeRequestHandler(this).register(handlers);
        handlers.on(CompareOwnersRequest.class, new CompareOwnersHandler(scheduler)::serve);
    }

    /**
     * Returns whether a running exchange of a partition started before the given time, and so may still send records
     * from that time.
     *
     * @return true for the exchanges of a recovery too
     */
    public boolean isComparing(int partition, long beforeNanos) {
        return scheduler.isComparing(partition, beforeNanos);
    }

    /** Cancels all exchanges; they are repeated after the next start. */
    public void close() {
        recovery.close();
        scheduler.close();
        treeScheduler.close();
    }

    /** Returns whether this node copies a partition in ranges, or is about to: no peer should send it record by record. */
    boolean awaitsRanges(int partition) {
        return recovery.source(partition) != null || scheduler.isCopying(partition);
    }

    /** Returns the stored key for a key that another owner sent. */
    StoredKey key(String store, byte[] key) {
        return StoredKey.of(store, key, services.node().partitions());
    }

    /** Returns the policy for records that another owner sent: they bypass the write buffer. */
    RecordPolicy policy(String store) {
        return services.policy(store).policy().written();
    }

    /**
     * Returns whether this node and another are both owners of a store's partition. Fallbacks do not take part (traps
     * T10, T21).
     */
    boolean isOfBoth(String store, int partition, String other) {
        if (!StoredKey.isStoreName(store)) {
            return false;
        }
        StoredKey any = StoredKey.parse(StoredKey.storeRange(store, partition));
        return services.owners().owns(any) && services.owners().owner(any, other) != null;
    }

    /** Summarizes the trees of a partition whose stores this node and another both own. */
    PartitionSummary summary(Map<String, MerkleTree> trees, int partition, String other) {
        PartitionSummary summary = PartitionSummary.EMPTY;
        for (Map.Entry<String, MerkleTree> tree : trees.entrySet()) {
            if (isOfBoth(tree.getKey(), partition, other)) {
                summary = summary.plus(tree.getValue());
            }
        }
        return summary;
    }
}
