package io.dynamo.core.metrics;

import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.core.events.EventSink;
import io.dynamo.proto.MemberStatus.State;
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
    private final LongAdder siblings = new LongAdder();
    private final LongAdder repairs = new LongAdder();
    private final LongAdder shed = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final LongAdder tooOld = new LongAdder();
    private final LongAdder purged = new LongAdder();
    private final LongAdder pruned = new LongAdder();
    private final LongAdder truncations = new LongAdder();
    private final LongAdder handedOver = new LongAdder();
    private final LongAdder exchanges = new LongAdder();
    private final LongAdder exchangesGivenUp = new LongAdder();
    private final LongAdder hashes = new LongAdder();
    private final LongAdder exchangeRepairs = new LongAdder();
    private final LongAdder lostPartitions = new LongAdder();
    private final LongAdder suspicions = new LongAdder();
    private final LatencyHistogram latencyHistogram = new LatencyHistogram();
    private final LatencyHistogram loadHistogram = new LatencyHistogram();
    private final WriteBuffer buffer = new WriteBuffer();
    private final List<RequestObserver> observers = new CopyOnWriteArrayList<>();

    public NodeStats() {}

    /** Counts the events of the node from now on. Everything else is counted by direct calls. */
    public void subscribeTo(EventSink events) {
        events.subscribe(HintDelivered.class, event -> handedOver.increment());
        events.subscribe(TombstoneRemoved.class, event -> purged.increment());
        events.subscribe(ReplicasCompared.class, event -> exchangeEnded(event.hashesCompared()));
        events.subscribe(MemberChanged.class, event -> {
            if (event.from() == State.UP && event.to() == State.SUSPECTED) {
                suspicions.increment();
            }
        });
    }

    /** Reports each further request to an observer. */
    public void observe(RequestObserver observer) {
        observers.add(observer);
    }

    public void read(String store, int versions, long nanos) {
        for (RequestObserver observer : observers) {
            observer.read(store, nanos);
        }
        reads.increment();
        latencyHistogram.add(nanos);
        if (versions > 1) {
            siblings.increment();
        }
    }

    public void written(String store, long nanos) {
        for (RequestObserver observer : observers) {
            observer.written(store, nanos);
        }
        writes.increment();
        latencyHistogram.add(nanos);
    }

    /** Returns the latencies of successful reads and writes on this coordinator. */
    public LatencyHistogram latencyHistogram() {
        return latencyHistogram;
    }

    /** Returns the latencies less the time that distance explains, for the background throttle. */
    public LatencyHistogram loadHistogram() {
        return loadHistogram;
    }

    public void failed(String store) {
        for (RequestObserver observer : observers) {
            observer.failed(store);
        }
        failures.increment();
    }

    public void storeDropped(String store) {
        observers.forEach(observer -> observer.storeDropped(store));
    }

    public void repaired() {
        repairs.increment();
    }

    /**
     * Counts an anti-entropy exchange (Dynamo §4.7) that ended before the replicas were compared.
     *
     * @param digests the number of digests sent
     * @param isGivenUp whether the other owner did not answer, or refused; otherwise a Merkle tree was not ready
     */
    public void notCompared(long digests, boolean isGivenUp) {
        exchangeEnded(digests);
        exchangesGivenUp.add(isGivenUp ? 1 : 0);
    }

    private void exchangeEnded(long digests) {
        exchanges.increment();
        hashes.add(digests);
    }

    /** Counts a record that an exchange repaired on one of the two replicas. */
    public void repairedByExchange() {
        exchangeRepairs.increment();
    }

    /** Counts partitions that were recovered although no owner had kept its data, and logs which ones. */
    public void lost(String node, List<Integer> partitions) {
        lostPartitions.add(partitions.size());
        LOG.error(
                "data loss: all replicas of partitions {} had lost their data when node {}"
                        + " recovered them; anything written there before is gone",
                partitions,
                node);
    }

    /** Logs the consequences of a forced change, and counts the partitions whose last copy it has removed. */
    public void forced(String node, List<String> consequences, int lost) {
        lostPartitions.add(lost);
        consequences.forEach(consequence -> LOG.error("node {}: a change was forced although {}", node, consequence));
    }

    /** Counts a request that was rejected because of a limit. */
    public void shed() {
        shed.increment();
    }

    /** Counts a frame of another node that was dropped because of a limit. */
    public void dropped() {
        dropped.increment();
    }

    /** Returns the counter of acknowledged writes that are not yet in the engine. */
    public WriteBuffer buffer() {
        return buffer;
    }

    /** Counts a request of another node that was dropped because it may be older than {@code message.lifetime}. */
    public void tooOld() {
        tooOld.increment();
    }

    /** Counts a record from which version-vector entries of ended incarnations were removed. */
    public void pruned() {
        pruned.increment();
    }

    public void truncated() {
        truncations.increment();
    }

    /**
     * Returns all counters.
     *
     * @return a snapshot; not atomic over its fields
     */
    public Stats stats() {
        return new Stats(
                reads.sum(),
                writes.sum(),
                failures.sum(),
                siblings.sum(),
                repairs.sum(),
                shed.sum(),
                dropped.sum(),
                tooOld.sum(),
                purged.sum(),
                pruned.sum(),
                truncations.sum(),
                handedOver.sum(),
                new Exchanges(
                        exchanges.sum(),
                        exchangesGivenUp.sum(),
                        hashes.sum(),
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
     * @param dropped frames of other nodes dropped because of a limit
     * @param tooOld requests of other nodes dropped because they may be older than {@code message.lifetime}
     * @param purged deleted records removed
     * @param pruned records from which entries of ended incarnations were removed
     * @param truncations writes that truncated their version vector
     * @param handedOver records delivered to their owners by hinted handoff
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
            long handedOver,
            Exchanges exchanges,
            long suspicions,
            WriteBuffer.Stats buffer) {}

    /**
     * Counters of anti-entropy exchanges.
     *
     * @param count exchanges that ended
     * @param givenUp exchanges in which the other owner did not answer, or refused
     * @param hashes digests sent
     * @param repaired records repaired on one replica or both
     * @param lost partitions of which no owner had kept its data, or whose last owner was removed by force
     */
    public record Exchanges(long count, long givenUp, long hashes, long repaired, long lost) {}
}
