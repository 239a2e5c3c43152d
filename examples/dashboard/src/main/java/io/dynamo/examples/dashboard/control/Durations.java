package io.dynamo.examples.dashboard.control;

import java.util.Arrays;

/** Keeps the last 2,000 measurements, in microseconds. Not thread-safe. */
final class Durations {
    private static final int KEPT = 2_000;

    /** The median and the 99th percentile, in microseconds. */
    record Latency(long median, long p99) {}

    private final long[] micros = new long[KEPT];
    private long count;

    void add(long value) {
        micros[(int) (count++ % KEPT)] = value;
    }

    Latency latency() {
        long[] sorted = Arrays.copyOf(micros, (int) Math.min(count, KEPT));
        Arrays.sort(sorted);
        return count == 0
                ? new Latency(0, 0)
                : new Latency(sorted[sorted.length / 2], sorted[sorted.length * 99 / 100]);
    }
}
