package io.dynamo.core.metrics;

import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Histogram of request latencies with 16 buckets per power of two, as the paper reports 99.9th percentiles (Dynamo
 * §2.2). Counts only grow: compare two snapshots for an interval. Thread-safe.
 */
public final class LatencyHistogram {

    private static final int BUCKETS = 16;
    private static final int BUCKET_BITS = 4;
    private final LongAdder[] counts = new LongAdder[Long.SIZE * BUCKETS];

    public LatencyHistogram() {
        for (int bucket = 0; bucket < counts.length; bucket++) {
            counts[bucket] = new LongAdder();
        }
    }

    public void add(long nanos) {
        counts[bucket(Math.max(BUCKETS, nanos))].increment();
    }

    private static int bucket(long nanos) {
        int doublings = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos);
        return doublings * BUCKETS + (int) ((nanos >>> (doublings - BUCKET_BITS)) & (BUCKETS - 1));
    }

    private static long end(int bucket) {
        int doublings = bucket / BUCKETS;
        return doublings < BUCKET_BITS ? BUCKETS : (long) (BUCKETS + bucket % BUCKETS + 1) << (doublings - BUCKET_BITS);
    }

    /** Returns the counts that are not 0, by the upper end of their bucket. */
    public SortedMap<Duration, Long> buckets() {
        SortedMap<Duration, Long> buckets = new TreeMap<>();
        long[] all = counted();
        for (int bucket = 0; bucket < all.length; bucket++) {
            if (all[bucket] > 0) {
                buckets.put(Duration.ofNanos(end(bucket)), all[bucket]);
            }
        }
        return buckets;
    }

    public long[] counted() {
        long[] all = new long[counts.length];
        for (int bucket = 0; bucket < all.length; bucket++) {
            all[bucket] = counts[bucket].sum();
        }
        return all;
    }

    /**
     * Returns the 99th percentile of an interval.
     *
     * @param before the counts at its beginning
     * @param after the counts at its end
     * @param few the largest number of requests that is still too few
     * @return the upper end of its bucket in nanoseconds, at most 7 % too high; 0 if there were too few requests
     */
    public static long p99(long[] before, long[] after, long few) {
        long all = 0;
        for (int bucket = 0; bucket < after.length; bucket++) {
            all += after[bucket] - before[bucket];
        }
        if (all <= few) {
            return 0;
        }
        long above = all / 100;
        int bucket = after.length - 1;
        for (long seen = after[bucket] - before[bucket]; seen <= above; seen += after[bucket] - before[bucket]) {
            bucket--;
        }
        return end(bucket);
    }
}
