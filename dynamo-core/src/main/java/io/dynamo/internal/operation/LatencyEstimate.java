package io.dynamo.internal.operation;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long a member takes to answer, from the mean and the mean deviation, as TCP does (RFC 6298). Thread-safe.
 * A race may lose a sample, which is harmless.
 */
public final class LatencyEstimate {

    private static final long OVERDUE_MIN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** The mean before the first sample. A measured mean is at least 1. */
    private static final long UNMEASURED = 0;

    private volatile long meanNanos = UNMEASURED;
    private volatile long deviationNanos;

    /** Adds the time that one answer took. */
    public void add(long sampleNanos) {
        long mean = meanNanos;
        if (mean == UNMEASURED) {
            meanNanos = Math.max(1, sampleNanos);
            deviationNanos = sampleNanos / 2;
        } else {
            long deviation = deviationNanos;
            deviationNanos = deviation + (Math.abs(sampleNanos - mean) - deviation) / 4;
            meanNanos = Math.max(1, mean + (sampleNanos - mean) / 8);
        }
    }

    /** Returns the time after which an answer is overdue; 0 before the first sample. */
    public long overdueNanos() {
        return meanNanos == UNMEASURED ? 0 : meanNanos + 4 * deviationNanos + OVERDUE_MIN_NANOS;
    }
}
