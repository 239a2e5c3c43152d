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
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesRequest;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs anti-entropy (Dynamo §4.7) for one {@link Lane}. It starts {@linkplain Exchange exchanges} and answers those of
 * other nodes. The classes that do the work use this class's fields.
 */
public final class AntiEntropy implements PartitionListener {

    final LaneServices services;
    final BackgroundRateLimiter limiter;
    final AtomicInteger runningExchanges;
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
        this.runningExchanges = exchanges;
        this.requests = services.requests();
        this.lane = services.lane();
        this.replica = services.replica();
        this.tombstones = tombstones;
        this.trees = trees;
        this.treeScheduler = new MerkleTreeScheduler(lane, trees, limiter);
        this.scheduler = new ExchangeScheduler(this, requests.laneNumber());
        this.recovery = new PartitionRecovery(this, scheduler);
    }

    @Override
    public void gained(int partition) {
        partitions.add(partition);
        // If this node has owned the partition before, its old trees may count records that were deleted since.
        trees.forget(partition);
    }

    @Override
    public void lost(int partition) {
        partitions.remove(partition);
        trees.forget(partition);
    }

    /** Aborts all running exchanges. Call it just before the primaries change. */
    public void beforePrimariesChange() {
        scheduler.giveUpAll();
    }

    /** Schedules exchanges with the new primaries, and recovers the partitions that this node has gained. */
    public void primariesChanged() {
        scheduler.schedule(partitions);
        recovery.begin(partitions);
    }

    /** Schedules the periodic exchanges of the partitions of which this node is a primary. */
    public void start() {
        scheduler.schedule(partitions);
    }

    /** Compares a partition with all its other primaries now. Calls {@code done} on this lane once per primary. */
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

    /** Returns the ids of the members with which the recovery must still compare a partition. Thread-safe. */
    public List<String> waitingFor() {
        return recovery.waitingFor();
    }

    /** Registers the handlers for the requests of other primaries. */
    public void register(RequestHandlers handlers) {
        new TreeRequestHandler(this).register(handlers);
        handlers.on(ComparePrimariesRequest.class, new ComparePrimariesHandler(scheduler)::serve);
    }

    /**
     * Returns whether an exchange of a partition that started by the given time is still running, including those of a
     * recovery. Such an exchange may still send records as they were at that time.
     */
    public boolean isComparing(int partition, long beforeNanos) {
        return scheduler.isComparing(partition, beforeNanos);
    }

    /** Cancels all exchanges; they run again after the next start. */
    public void close() {
        recovery.close();
        scheduler.close();
        treeScheduler.close();
    }

    /**
     * Returns whether this node is copying a partition in bulk ({@link RangeCopy}), or is about to. Peers must not
     * repair it record by record meanwhile.
     */
    boolean isRangeCopyPending(int partition) {
        return recovery.copySource(partition) != null || scheduler.isCopying(partition);
    }

    StoredKey storedKey(String store, byte[] key) {
        return StoredKey.of(store, key, services.node().partitions());
    }

    /** Returns how to store records that another primary has sent: directly, bypassing the write buffer (§6.1). */
    RecordPolicy policy(String store) {
        return services.policy(store).policy().unbuffered();
    }

    /**
     * Returns whether this node and another are both primaries of a store's partition; each store may have its own N.
     * Fallback nodes, which only hold hints, do not take part in anti-entropy.
     */
    boolean isSharedWith(String store, int partition, String other) {
        if (!StoredKey.isStoreName(store)) {
            return false;
        }
        StoredKey sampleKey = StoredKey.parse(StoredKey.storeRange(store, partition));
        return services.primaries().owns(sampleKey) && services.primaries().primary(sampleKey, other) != null;
    }

    /** Summarizes a partition's trees for the stores of which both this node and the other are primaries. */
    PartitionSummary summary(Map<String, MerkleTree> trees, int partition, String other) {
        PartitionSummary summary = PartitionSummary.EMPTY;
        for (Map.Entry<String, MerkleTree> tree : trees.entrySet()) {
            if (isSharedWith(tree.getKey(), partition, other)) {
                summary = summary.plus(tree.getValue());
            }
        }
        return summary;
    }
}
