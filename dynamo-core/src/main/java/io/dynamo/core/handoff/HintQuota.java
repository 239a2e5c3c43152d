package io.dynamo.core.handoff;

import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total size of this node's hints, keys included, to the setting {@code hints.bytes}. When the limit is
 * reached, new hints are rejected; stored hints are never dropped. Thread-safe.
 *
 * <p>It also sums up the counts of all {@linkplain Lane lanes}. These include {@linkplain MissedWrites missed writes}.
 */
public final class HintQuota {

    private static final Logger LOG = LoggerFactory.getLogger(HintQuota.class);

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder refused = new LongAdder();
    private final LongAdder damaged = new LongAdder();
    private final List<HintCounters> lanes = new CopyOnWriteArrayList<>();
    private final MissedWrites missedWrites = new MissedWrites();

    /** Creates an unused quota. With a limit of 0, no hints are accepted. */
    public HintQuota(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(HintCounters lane) {
        lanes.add(lane);
    }

    /** Reserves space; returns false if there is too little. */
    boolean reserve(long more) {
        long before = bytes.get();
        while (before + more <= bytesMax) {
            if (bytes.compareAndSet(before, before + more)) {
                return true;
            }
            before = bytes.get();
        }
        refused.increment();
        return false;
    }

    /** Adds or subtracts bytes regardless of the limit. */
    void add(long more) {
        bytes.addAndGet(more);
    }

    /** Counts a corrupt hint, and logs which one it is. */
    void damaged(StorageException cause) {
        damaged.increment();
        LOG.warn("{}; it stays on disk", cause.getMessage());
    }

    long bytesMax() {
        return bytesMax;
    }

    MissedWrites missedWrites() {
        return missedWrites;
    }

    /**
     * Returns whether there are hints for a node from before the given time, or writes that it missed. Hints from
     * before the last start count only after {@link HintRecount} has found them.
     */
    public boolean isAnyFor(String target, long untilMillis) {
        return missedWrites.countFor(target) > 0
                || lanes.stream()
                        .map(lane -> lane.waitingFor(target))
                        .anyMatch(waiting -> waiting.count() > 0 && waiting.oldestMillis() <= untilMillis);
    }

    /** Returns whether there are hints for a node, or may be some that are not counted yet. */
    public boolean mayHaveHintsFor(String target) {
        return lanes.stream()
                .anyMatch(lane -> !lane.isComplete() || lane.waitingFor(target).count() > 0);
    }

    public boolean hasMissedWritesFor(String target) {
        return missedWrites.countFor(target) > 0;
    }

    /** Returns whether there are hints, or may be some from before the last start that are not counted yet. */
    public boolean mayHaveAny() {
        return lanes.stream().anyMatch(HintCounters::mayHaveAny);
    }

    /** Returns a snapshot; its fields may be from slightly different moments. */
    public Stats stats() {
        SortedMap<String, Waiting> byTarget = new TreeMap<>();
        long count = 0;
        for (HintCounters lane : lanes) {
            count += lane.count();
            lane.addTo(byTarget);
        }
        return new Stats(count, bytes.get(), refused.sum(), damaged.sum(), byTarget, missedWrites.stats());
    }

    /**
     * The hints and missed writes of a node.
     *
     * @param count the number of keys with a hint
     * @param bytes the size of these keys and records
     * @param refused the number of writes rejected because {@code hints.bytes} was reached, since the start
     * @param damaged the number of corrupt hints, since the start; they stay on disk
     * @param byTarget the hints by the node they are for
     * @param missedWrites the writes that other primaries missed
     */
    public record Stats(
            long count,
            long bytes,
            long refused,
            long damaged,
            Map<String, Waiting> byTarget,
            MissedWriteStats missedWrites) {

        public Waiting waitingFor(String target) {
            return byTarget.getOrDefault(target, new Waiting(0, 0));
        }

        /** Returns the number of keys whose latest write another node has missed. */
        public long missedBy(String target) {
            return missedWrites.byTarget().getOrDefault(target, 0L);
        }
    }

    /**
     * Keys that this node has written and another primary has not acknowledged.
     *
     * @param bytes the approximate memory used
     * @param dropped the number of keys that were not recorded for lack of room, since the start
     * @param byTarget the number of keys by the node that missed them
     */
    public record MissedWriteStats(long bytes, long dropped, Map<String, Long> byTarget) {

        /** Returns the number of keys, counted once for each node that missed them. */
        public long count() {
            return byTarget.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /**
     * The hints for one node.
     *
     * @param count the number of keys
     * @param oldestMillis when the oldest was stored, or earlier, in milliseconds since 1970; 0 if there is none
     */
    public record Waiting(long count, long oldestMillis) {

        Waiting plus(Waiting more) {
            // If one side has no hints, its time is 0, and the sum is the time of the other side.
            long oldest = oldestMillis == 0 || more.oldestMillis == 0
                    ? oldestMillis + more.oldestMillis
                    : Math.min(oldestMillis, more.oldestMillis);
            return new Waiting(count + more.count, oldest);
        }
    }
}
