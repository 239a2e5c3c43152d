package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.model.ClusterOverview.Config;
import io.dynamo.examples.dashboard.control.Durations.Latency;
import java.util.concurrent.TimeUnit;

/**
 * Measures staleness and latency for one setting of N, R and W.
 *
 * <p>Thread-safe.
 */
final class MeasuredSetting {

    /**
     * The measurements.
     *
     * @param reads how many reads directly followed a write
     * @param stale how many of those reads missed the write
     */
    record Result(int n, int r, int w, long reads, long stale, Latency readMicros, Latency writeMicros) {}

    private final Config config;
    private final Durations readMicros = new Durations();
    private final Durations writeMicros = new Durations();
    private long reads;
    private long stale;

    MeasuredSetting(Config config) {
        this.config = config;
    }

    synchronized void wrote(long nanos) {
        writeMicros.add(TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    synchronized void read(long nanos, boolean isStale) {
        readMicros.add(TimeUnit.NANOSECONDS.toMicros(nanos));
        reads++;
        stale += isStale ? 1 : 0;
    }

    synchronized Result result() {
        return new Result(
                config.n(), config.r(), config.w(), reads, stale, readMicros.latency(), writeMicros.latency());
    }
}
