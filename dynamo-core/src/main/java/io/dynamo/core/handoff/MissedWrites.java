package io.dynamo.core.handoff;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts a node's missed writes, and limits their memory. A missed write is a key whose write another primary has not
 * acknowledged, and for which no hint exists. Tracking them is only an optimization: anti-entropy repairs those that do
 * not fit, or that are forgotten in a restart. Thread-safe.
 */
final class MissedWrites {

    private static final long BYTES_MAX = 16 << 20;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder dropped = new LongAdder();
    private final Map<String, LongAdder> byTarget = new ConcurrentSkipListMap<>();

    MissedWrites() {
        this(BYTES_MAX);
    }

    MissedWrites(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Reserves memory for one more key; returns false if there is too little. */
    boolean reserve(long entryBytes) {
        if (bytes.addAndGet(entryBytes) <= bytesMax) {
            return true;
        }
        bytes.addAndGet(-entryBytes);
        dropped.increment();
        return false;
    }

    void release(long entryBytes) {
        bytes.addAndGet(-entryBytes);
    }

    void addToCount(String target, int delta) {
        byTarget.computeIfAbsent(target, ignored -> new LongAdder()).add(delta);
    }

    long countFor(String target) {
        LongAdder count = byTarget.get(target);
        return count == null ? 0 : count.sum();
    }

    HintQuota.MissedWriteStats stats() {
        SortedMap<String, Long> counts = new TreeMap<>();
        byTarget.forEach((target, count) -> counts.put(target, count.sum()));
        return new HintQuota.MissedWriteStats(bytes.get(), dropped.sum(), counts);
    }
}
