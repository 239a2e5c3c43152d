package peers;

import java.time.Duration;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** Counts the outcomes and latencies of operations. Each thread has its own, and adds it to a shared one at the end. */
final class Tally {
    private final Histogram readMicros = new Histogram(2);
    private final Histogram writeMicros = new Histogram(2);
    private long misses;
    private long errors;

    void read(long nanos, boolean found) {
        readMicros.recordValue(nanos / 1000);
        if (!found) {
            misses++;
        }
    }

    void wrote(long nanos) {
        writeMicros.recordValue(nanos / 1000);
    }

    void failed(RuntimeException e) {
        if (errors++ == 0) {
            e.printStackTrace();
        }
    }

    synchronized void add(Tally other) {
        readMicros.add(other.readMicros);
        writeMicros.add(other.writeMicros);
        misses += other.misses;
        errors += other.errors;
    }

    String toJson(Duration time) {
        Histogram allMicros = readMicros.copy();
        allMicros.add(writeMicros);
        return String.format(
                Locale.ROOT,
                "{\"operations\": %d, \"errors\": %d, \"misses\": %d, \"seconds\": %f,"
                        + " \"read\": %s, \"write\": %s, \"all\": %s}",
                allMicros.getTotalCount(),
                errors,
                misses,
                time.toNanos() / 1e9,
                toJson(readMicros),
                toJson(writeMicros),
                toJson(allMicros));
    }

    private static String toJson(Histogram micros) {
        return String.format(
                Locale.ROOT,
                "{\"mean\": %.0f, \"p50\": %d, \"p99\": %d, \"p99.9\": %d}",
                micros.getMean(),
                micros.getValueAtPercentile(50),
                micros.getValueAtPercentile(99),
                micros.getValueAtPercentile(99.9));
    }
}
