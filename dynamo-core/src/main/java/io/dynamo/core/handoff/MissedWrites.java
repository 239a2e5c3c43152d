package io.dynamo.core.handoff;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the missed writes of all lanes, and limits their memory. Only an optimization: anti-entropy finds the writes
 * that are not recorded here, or that are forgotten in a restart.
 *
 * <p>Thread-safe.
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
    boolean reserve(long more) {
        if (bytes.addAndGet(more) <= bytesMax) {
            return true;
        }
        bytes.addAndGet(-more);
        dropped.increment();
        return false;
    }

    void release(long less) {
        bytes.addAndGet(-less);
    }

    void count(String target, int more) {
        byTarget.computeIfAbsent(target, ignored -> new LongAdder()).add(more);
    }

    long countFor(String target) {
        LongAdder count = byTarget.get(target);
        return count == null ? 0 : count.sum();
    }

    HintQuota.MissedWriteStats missed() {
        SortedMap<String, Long> counts = new TreeMap<>();
        byTarget.forEach((target, count) -> counts.put(target, count.sum()));
        return new HintQuota.MissedWriteStats(bytes.get(), dropped.sum(), counts);
    }
}
