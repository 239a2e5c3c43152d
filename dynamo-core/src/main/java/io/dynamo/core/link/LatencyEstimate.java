package io.dynamo.core.link;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how long a member takes to answer, from the mean and the mean deviation, as TCP does (RFC 6298). Thread: any.
 * A race may lose a sample, which is harmless.
 */
final class LatencyEstimate {

    private static final long OVERDUE_MIN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private volatile long meanNanos;
    private volatile long deviationNanos;
    private final long[] roundTrips = new long[16];
    private long heartbeats;
    volatile long shortestTripNanos;
    volatile long longestTripNanos;

    /** Adds the round trip of a heartbeat, which waits for no disk. Thread: the control lane. */
    void addRoundTrip(long nanos) {
        roundTrips[(int) (heartbeats++ % roundTrips.length)] = nanos;
        var recent = Arrays.stream(roundTrips).limit(heartbeats).summaryStatistics();
        shortestTripNanos = recent.getMin();
        longestTripNanos = recent.getMax();
    }

    void add(long sampleNanos) {
        long mean = meanNanos;
        if (mean == 0) {
            meanNanos = Math.max(1, sampleNanos);
            deviationNanos = sampleNanos / 2;
        } else {
            long deviation = deviationNanos;
            deviationNanos = deviation + (Math.abs(sampleNanos - mean) - deviation) / 4;
            meanNanos = Math.max(1, mean + (sampleNanos - mean) / 8);
        }
    }

    /** Returns the time after which an answer is overdue; 0 before the first sample. */
    long overdueNanos() {
        return meanNanos == 0 ? 0 : meanNanos + 4 * deviationNanos + OVERDUE_MIN_NANOS;
    }
}
