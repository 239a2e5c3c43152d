package io.dynamo.core.metrics;

import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts request latencies in 16 buckets per power of two, which is precise enough for the 99.9th percentiles of the
 * paper (Dynamo §2.2). Counts only grow, so subtract two snapshots to measure an interval. Thread-safe.
 */
public final class LatencyHistogram {

    private static final int SUB_BUCKETS = 16;
    private static final int BUCKET_BITS = 4;
    private final LongAdder[] counts = new LongAdder[Long.SIZE * SUB_BUCKETS];

    public LatencyHistogram() {
        for (int bucket = 0; bucket < counts.length; bucket++) {
            counts[bucket] = new LongAdder();
        }
    }

    public void add(long nanos) {
        counts[bucket(Math.max(SUB_BUCKETS, nanos))].increment();
    }

    /** The highest set bit selects the power of two, and the next four bits select one of its 16 buckets. */
    private static int bucket(long nanos) {
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos);
        return exponent * SUB_BUCKETS + (int) ((nanos >>> (exponent - BUCKET_BITS)) & (SUB_BUCKETS - 1));
    }

    private static long upperBoundNanos(int bucket) {
        int exponent = bucket / SUB_BUCKETS;
        return exponent < BUCKET_BITS
                ? SUB_BUCKETS
                : (long) (SUB_BUCKETS + bucket % SUB_BUCKETS + 1) << (exponent - BUCKET_BITS);
    }

    /** Returns the counts that are not 0, by the upper end of their bucket. */
    public SortedMap<Duration, Long> buckets() {
        SortedMap<Duration, Long> buckets = new TreeMap<>();
        long[] all = snapshot();
        for (int bucket = 0; bucket < all.length; bucket++) {
            if (all[bucket] > 0) {
                buckets.put(Duration.ofNanos(upperBoundNanos(bucket)), all[bucket]);
            }
        }
        return buckets;
    }

    public long[] snapshot() {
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
     * @param ignoreUpTo the number of requests up to which no percentile is computed
     * @return the upper end of its bucket in nanoseconds, at most 7 % too high; 0 if there were too few requests
     */
    public static long p99(long[] before, long[] after, long ignoreUpTo) {
        long total = 0;
        for (int bucket = 0; bucket < after.length; bucket++) {
            total += after[bucket] - before[bucket];
        }
        if (total <= ignoreUpTo) {
            return 0;
        }
        // Walk down from the slowest bucket until more than 1 % of the requests have been counted.
        long onePercent = total / 100;
        int bucket = after.length - 1;
        for (long seen = after[bucket] - before[bucket]; seen <= onePercent; seen += after[bucket] - before[bucket]) {
            bucket--;
        }
        return upperBoundNanos(bucket);
    }
}
