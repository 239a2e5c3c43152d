package io.dynamo.dashboard.model;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Keeps the last 2,000 measurements, in microseconds. Thread: one at a time. */
public final class Durations {

    private static final int KEPT = 2_000;
    private static final int SAMPLE = 200;

    private final long[] micros = new long[KEPT];
    private long count;

    public void add(long value) {
        micros[(int) (count++ % KEPT)] = value;
    }

    private long[] sorted() {
        long[] sorted = Arrays.copyOf(micros, (int) Math.min(count, KEPT));
        Arrays.sort(sorted);
        return sorted;
    }

    public Latency latency() {
        return Latency.ofSorted(sorted());
    }

    /** Returns at most 200 evenly spaced measurements, shortest first. */
    List<Long> sample() {
        long[] sorted = sorted();
        int shown = Math.min(sorted.length, SAMPLE);
        return IntStream.range(0, shown)
                .mapToObj(i -> sorted[(int) ((i + 0.5) * sorted.length / shown)])
                .toList();
    }
}
