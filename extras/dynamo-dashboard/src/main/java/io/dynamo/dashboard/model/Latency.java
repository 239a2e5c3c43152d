package io.dynamo.dashboard.model;

/** The median and the 99th percentile of request latency, in microseconds. */
public record Latency(long median, long p99) {

    static Latency ofSorted(long[] micros) {
        int count = micros.length;
        return count == 0 ? new Latency(0, 0) : new Latency(micros[count / 2], micros[(int) (count * 0.99)]);
    }
}
