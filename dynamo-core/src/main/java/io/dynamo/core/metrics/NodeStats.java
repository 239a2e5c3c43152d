package io.dynamo.core.metrics;

import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.core.events.EventSink;
import io.dynamo.proto.MemberStatus.State;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts a node's requests, repairs and events since its start. Thread-safe. */
public final class NodeStats {

    private static final Logger LOG = LoggerFactory.getLogger(NodeStats.class);

    private final LongAdder reads = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder readsWithSiblings = new LongAdder();
    private final LongAdder readRepairs = new LongAdder();
    private volatile long lastPrimaryWaitNanos = Long.MIN_VALUE;
    private final LongAdder shed = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final LongAdder tooOld = new LongAdder();
    private final LongAdder purged = new LongAdder();
    private final LongAdder pruned = new LongAdder();
    private final LongAdder truncations = new LongAdder();
    private final LongAdder reruns = new LongAdder();
    private final LongAdder missedTurns = new LongAdder();
    private final LongAdder hintsDelivered = new LongAdder();
    private final LongAdder exchanges = new LongAdder();
    private final LongAdder exchangesGivenUp = new LongAdder();
    private final LongAdder digestsSent = new LongAdder();
    private final LongAdder exchangeRepairs = new LongAdder();
    private final LongAdder lostPartitions = new LongAdder();
    private final LongAdder suspicions = new LongAdder();
    private final LatencyHistogram latencyHistogram = new LatencyHistogram();
    private final LatencyHistogram loadHistogram = new LatencyHistogram();
    private final WriteBuffer buffer = new WriteBuffer();
    private final List<RequestObserver> observers = new CopyOnWriteArrayList<>();
    private final KeyObservers keyObservers = new KeyObservers();

    public NodeStats() {}

    public KeyObservers keyObservers() {
        return keyObservers;
    }

    /** Counts the events of the node from now on. Everything else is counted by direct calls. */
    public void subscribeTo(EventSink events) {
        events.subscribe(HintDelivered.class, event -> hintsDelivered.increment());
        events.subscribe(TombstoneRemoved.class, event -> purged.increment());
        events.subscribe(ReplicasCompared.class, event -> recordExchange(event.hashesCompared()));
        events.subscribe(MemberChanged.class, event -> {
            if (event.from() == State.UP && event.to() == State.SUSPECTED) {
                suspicions.increment();
            }
        });
    }

    /** Registers an observer of all future requests. */
    public void observe(RequestObserver observer) {
        observers.add(observer);
    }

    public void recordRead(String store, int versions, long nanos) {
        for (RequestObserver observer : observers) {
            observer.onRead(store, nanos);
        }
        reads.increment();
        latencyHistogram.add(nanos);
        if (versions > 1) {
            readsWithSiblings.increment();
        }
    }

    public void recordWrite(String store, long nanos) {
        for (RequestObserver observer : observers) {
            observer.onWrite(store, nanos);
        }
        writes.increment();
        latencyHistogram.add(nanos);
    }

    /** Returns the latencies of successful reads and writes on this coordinator. */
    public LatencyHistogram latencyHistogram() {
        return latencyHistogram;
    }

    /** Returns the latencies minus the expected network delay. Background work slows down when they are high. */
    public LatencyHistogram loadHistogram() {
        return loadHistogram;
    }

    public void recordFailure(String store) {
        for (RequestObserver observer : observers) {
            observer.onFailure(store);
        }
        failures.increment();
    }

    public void onStoreDropped(String store) {
        observers.forEach(observer -> observer.onStoreDropped(store));
    }

    public void recordReadRepair() {
        readRepairs.increment();
    }

    /**
     * Counts an exchange (one anti-entropy comparison of two replicas, Dynamo §4.7) that ended without a result.
     *
     * @param digests the number of digests sent
     * @param isGivenUp whether the other replica did not answer, or refused; otherwise a Merkle tree was not ready
     */
    public void recordIncompleteExchange(long digests, boolean isGivenUp) {
        recordExchange(digests);
        exchangesGivenUp.add(isGivenUp ? 1 : 0);
    }

    private void recordExchange(long digests) {
        exchanges.increment();
        digestsSent.add(digests);
    }

    /** Counts a record that an exchange repaired on one of the two replicas. */
    public void recordExchangeRepair() {
        exchangeRepairs.increment();
    }

    /** Counts and logs partitions that this node could not recover, because all replicas had lost their data. */
    public void recordLostPartitions(String node, List<Integer> partitions, Collection<String> stores) {
        lostPartitions.add(partitions.size());
        LOG.error(
                "data loss: all replicas of partitions {} had lost their data when node {}"
                        + " recovered them; anything written there before is gone from the stores {}",
                partitions,
                node,
                stores.stream()
                        .map(name -> name.isEmpty() ? "(any with the default N)" : name)
                        .toList());
    }

    /** Logs the risks of a membership change that was forced, and counts the partitions that lost their last copy. */
    public void recordForcedChange(String node, List<String> consequences, int lost) {
        lostPartitions.add(lost);
        consequences.forEach(consequence -> LOG.error("node {}: a change was forced although {}", node, consequence));
    }

    /** Records that a request with a quorum has stopped waiting for a primary replica that did not answer. */
    public void recordPrimaryWait(long nowNanos) {
        lastPrimaryWaitNanos = nowNanos;
    }

    /** Returns whether {@link #recordPrimaryWait} has been called at or after a time. */
    public boolean hasAwaitedPrimarySince(long nanos) {
        return lastPrimaryWaitNanos >= nanos;
    }

    /** Counts a request that was rejected because of a limit. */
    public void shed() {
        shed.increment();
    }

    /** Counts a message from another node that was dropped because of a limit. */
    public void dropped() {
        dropped.increment();
    }

    /** Returns the counter of acknowledged writes that are not yet in the engine. */
    public WriteBuffer buffer() {
        return buffer;
    }

    /** Counts a request from another node that was dropped because it may be older than {@code message.lifetime}. */
    public void tooOld() {
        tooOld.increment();
    }

    /** Counts a record whose version vector was pruned of entries from earlier runs of nodes. */
    public void pruned() {
        pruned.increment();
    }

    public void recordTruncation() {
        truncations.increment();
    }

    /** Counts the write of an update that this node has refused, so that its function runs again. */
    public void recordRerun() {
        reruns.increment();
    }

    /** Counts the write of an update that goes on without its turn, because of a fault. */
    public void recordMissedTurn() {
        missedTurns.increment();
    }

    /** Returns a snapshot of all counters; its fields may be from slightly different moments. */
    public Stats stats() {
        return new Stats(
                reads.sum(),
                writes.sum(),
                failures.sum(),
                readsWithSiblings.sum(),
                readRepairs.sum(),
                shed.sum(),
                dropped.sum(),
                tooOld.sum(),
                purged.sum(),
                pruned.sum(),
                truncations.sum(),
                reruns.sum(),
                missedTurns.sum(),
                hintsDelivered.sum(),
                new Exchanges(
                        exchanges.sum(),
                        exchangesGivenUp.sum(),
                        digestsSent.sum(),
                        exchangeRepairs.sum(),
                        lostPartitions.sum()),
                suspicions.sum(),
                buffer.stats());
    }

    /**
     * Counters since the node started.
     *
     * @param reads successful reads
     * @param writes acknowledged writes
     * @param siblings reads that found several versions
     * @param repairs replicas updated by read repair
     * @param shed requests rejected because of a limit
     * @param dropped messages of other nodes dropped because of a limit
     * @param tooOld requests of other nodes dropped because they may be older than {@code message.lifetime}
     * @param purged tombstones that were removed permanently
     * @param pruned records whose version vector was pruned of entries from earlier runs of nodes
     * @param truncations writes that truncated their version vector
     * @param reruns writes of updates that were refused, so that their functions ran again
     * @param missedTurns writes of updates that went on without their turn
     * @param handedOver records delivered to their replicas by hinted handoff
     * @param exchanges anti-entropy exchanges that this node started
     * @param suspicions times a member was suspected because it did not answer
     * @param buffer acknowledged writes that are not yet in the engine
     */
    public record Stats(
            long reads,
            long writes,
            long failures,
            long siblings,
            long repairs,
            long shed,
            long dropped,
            long tooOld,
            long purged,
            long pruned,
            long truncations,
            long reruns,
            long missedTurns,
            long handedOver,
            Exchanges exchanges,
            long suspicions,
            WriteBuffer.Stats buffer) {}

    /**
     * Counters of anti-entropy exchanges.
     *
     * @param count exchanges that ended
     * @param givenUp exchanges in which the other replica did not answer, or refused
     * @param hashes digests sent
     * @param repaired records repaired on one replica or both
     * @param lost partitions of which no replica had kept its data, or whose last replica was removed by force
     */
    public record Exchanges(long count, long givenUp, long hashes, long repaired, long lost) {}
}
