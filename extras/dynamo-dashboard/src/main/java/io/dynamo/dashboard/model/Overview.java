package io.dynamo.dashboard.model;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.internal.admin.PlainValues;
import io.dynamo.internal.runtime.Threads;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Samples the status of a cluster for the dashboard's first page, and keeps ten minutes of rates and latencies. The
 * page is served from these samples, and causes no requests to the cluster. Thread-safe.
 */
public final class Overview implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int POINTS_MAX = 300;

    /**
     * The answer to {@code GET api/overview}.
     *
     * @param nowMillis the current time on the monotonic clock that all times in this response use
     * @param status the latest status; null before the first one
     * @param statusMillis when it arrived
     * @param failure why the latest attempt has failed; null if it has not
     */
    public record Page(
            long nowMillis,
            @Nullable Map<String, Object> status,
            long statusMillis,
            @Nullable String failure,
            List<Point> history) {}

    /**
     * The requests per second between two samples, and their latencies, which are null if there was no request.
     *
     * @param partial whether a member is missing from these figures
     */
    public record Point(
            long atMillis,
            double reads,
            double writes,
            double failed,
            @Nullable Double p50Millis,
            @Nullable Double p99Millis,
            boolean partial) {}

    private final Supplier<ClusterAdmin> admin;
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("dashboard-overview"));
    private final Deque<Point> history = new ArrayDeque<>();
    private @Nullable ClusterStatus latest;
    private long latestMillis;
    private @Nullable String failure;

    /** Starts sampling. {@code admin} is called for each sample, and may throw while no node runs. */
    public Overview(Supplier<ClusterAdmin> admin) {
        this.admin = admin;
        var unused = sampler.scheduleWithFixedDelay(this::sample, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** {@return the latest status and the history} */
    public synchronized Page page() {
        return new Page(
                nowMillis(),
                latest == null ? null : PlainValues.of(latest),
                latestMillis,
                failure,
                List.copyOf(history));
    }

    private void sample() {
        try {
            add(admin.get().status().toCompletableFuture().get());
        } catch (ExecutionException | RuntimeException e) {
            recordFailure(e instanceof ExecutionException ? Objects.requireNonNull(e.getCause()) : e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void add(ClusterStatus status) {
        latestMillis = nowMillis();
        if (latest != null) {
            history.add(pointBetween(latest, status, latestMillis));
        }
        if (history.size() > POINTS_MAX) {
            history.remove();
        }
        latest = status;
        failure = null;
    }

    private synchronized void recordFailure(Throwable cause) {
        failure = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    /**
     * Computes the rates and latencies between two samples. A member counts only if it is in both and has not restarted
     * in between. The elapsed time is the growth of the member's uptime.
     */
    static Point pointBetween(ClusterStatus before, ClusterStatus after, long atMillis) {
        double reads = 0;
        double writes = 0;
        double failed = 0;
        int counted = 0;
        SortedMap<Long, Long> latencies = new TreeMap<>();
        for (NodeStatus node : after.getNodesList()) {
            NodeStatus earlier = before.getNodesList().stream()
                    .filter(one -> isSameRun(one, node))
                    .findFirst()
                    .orElse(null);
            if (earlier != null) {
                double seconds = (node.getUptimeMillis() - earlier.getUptimeMillis()) / 1_000.0;
                reads += (node.getReads() - earlier.getReads()) / seconds;
                writes += (node.getWrites() - earlier.getWrites()) / seconds;
                failed += (node.getFailed() - earlier.getFailed()) / seconds;
                node.getLatenciesMap()
                        .forEach((end, count) -> latencies.merge(
                                end, count - earlier.getLatenciesMap().getOrDefault(end, 0L), Long::sum));
                counted++;
            }
        }
        boolean isPartial = counted < after.getMembership().getMembersCount();
        return new Point(
                atMillis, reads, writes, failed, percentile(latencies, 0.5), percentile(latencies, 0.99), isPartial);
    }

    /** Returns whether both samples are of the same node, with no restart (which resets its counters) between them. */
    private static boolean isSameRun(NodeStatus earlier, NodeStatus later) {
        return later.getId().equals(earlier.getId())
                && later.getUptimeMillis() > earlier.getUptimeMillis()
                && later.getReads() >= earlier.getReads()
                && later.getWrites() >= earlier.getWrites()
                && later.getFailed() >= earlier.getFailed();
    }

    /**
     * Returns a percentile in milliseconds; null if there was no request. {@code latencies} is a histogram, which maps
     * the upper bound of each bucket, in nanoseconds, to its number of requests.
     */
    private static @Nullable Double percentile(SortedMap<Long, Long> latencies, double share) {
        double remaining =
                share * latencies.values().stream().mapToLong(Long::longValue).sum();
        for (Map.Entry<Long, Long> bucket : latencies.entrySet()) {
            remaining -= bucket.getValue();
            if (bucket.getValue() > 0 && remaining <= 0) {
                return bucket.getKey() / 1e6;
            }
        }
        return null;
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
