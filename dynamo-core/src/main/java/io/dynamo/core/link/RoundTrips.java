package io.dynamo.core.link;

import java.util.Arrays;

/** Keeps the round-trip times of recent heartbeats to a member. Unlike request latencies, they include no disk I/O. */
final class RoundTrips {

    private final long[] recentNanos = new long[16];
    private long count;
    volatile long shortestNanos;
    volatile long longestNanos;

    /** Records a round-trip time. Must be called on the control lane. */
    void add(long nanos) {
        recentNanos[(int) (count++ % recentNanos.length)] = nanos;
        var recent = Arrays.stream(recentNanos).limit(count).summaryStatistics();
        shortestNanos = recent.getMin();
        longestNanos = recent.getMax();
    }
}
