package io.dynamo.dashboard.model;

/**
 * How long requests take, in microseconds.
 *
 * @param median half of them take less
 * @param p99 one in a hundred takes more
 */
public record Latency(long median, long p99) {

    static Latency ofSorted(long[] micros) {
        int count = micros.length;
        return count == 0 ? new Latency(0, 0) : new Latency(micros[count / 2], micros[(int) (count * 0.99)]);
    }
}
