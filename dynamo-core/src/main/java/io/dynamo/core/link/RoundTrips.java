package io.dynamo.core.link;

import java.util.Arrays;

/** Keeps the round trips of the last heartbeats to a member. Unlike a request, a heartbeat waits for no disk. */
final class RoundTrips {

    private final long[] recentNanos = new long[16];
    private long count;
    volatile long shortestNanos;
    volatile long longestNanos;

    /** Thread: the control lane. */
    void add(long nanos) {
        recentNanos[(int) (count++ % recentNanos.length)] = nanos;
        var recent = Arrays.stream(recentNanos).limit(count).summaryStatistics();
        shortestNanos = recent.getMin();
        longestNanos = recent.getMax();
    }
}
