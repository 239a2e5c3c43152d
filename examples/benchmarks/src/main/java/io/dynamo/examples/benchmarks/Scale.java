package io.dynamo.examples.benchmarks;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.proto.NodeStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;

/**
 * Measures how operations on a whole cluster scale with the number of keys. It loads three {@link Servers}, backs them
 * up, replaces a wiped node, adds a fourth node, restores into a new cluster, and checks every key in both clusters.
 * Meanwhile a second client sends 100 requests per second, whose latency counts from their scheduled start.
 */
public final class Scale implements AutoCloseable {
    private static final int VALUE_BYTES = 200;
    private static final int LIGHT_KEYS = 1_000;
    private static final long BETWEEN_REQUESTS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int REPORT_SECONDS = 30;
    private static final int FAILURES_SHOWN = 5;

    private final int keys;
    private final Servers servers;
    private final DynamoClient client;
    private final DynamoClient lightClient;
    private final Store<byte[]> store;
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final Recorder latencies = new Recorder(3);
    private final AtomicLong failed = new AtomicLong();

    private interface Step {
        void run() throws Exception;
    }

    private Scale(int keys, Servers servers) {
        this.keys = keys;
        this.servers = servers;
        this.client = servers.connect();
        this.lightClient = servers.connect();
        this.store = client.store("data", Codec.bytes(), Reconciler.siblings());
    }

    /**
     * Prints a CSV line for each step, and the progress to standard error. Run it from the root of the repository.
     *
     * @param args the number of keys (500000)
     * @throws Exception if a step fails, or a key is wrong; the data and the logs are then kept
     */
    public static void main(String[] args) throws Exception {
        int keys = args.length > 0 ? Integer.parseInt(args[0]) : 500_000;
        Path directory = Files.createTempDirectory("scale");
        Path file = directory.resolve("backup.jsonl.gz");
        System.err.println("data and logs are in " + directory);
        System.out.println("step,seconds,us_per_key,light_p99_ms,light_failed,disk_max_mib,peak_rss_mib");
        try (Servers servers = new Servers(directory.resolve("first"));
                Scale run = new Scale(keys, servers)) {
            run.begin();
            run.measure("load", run::load);
            run.measure("backup", () -> Backup.of(run.client).store("data").writeTo(file));
            System.err.println("the backup has " + (Files.size(file) >> 20) + " MiB");
            servers.wipe("c");
            run.measure("replace", () -> run.start("c"));
            run.measure("join", () -> run.start("d"));
            // Without a and b, every key has to come from a node that has copied it.
            run.timer.shutdown();
            servers.kill("a");
            servers.kill("b");
            run.measure("check copies", () -> run.check(1));
        }
        try (Servers servers = new Servers(directory.resolve("second"));
                Scale run = new Scale(keys, servers)) {
            run.begin();
            run.measure("restore", () -> Restore.from(file).into(run.client));
            run.measure("check restore", () -> run.check(2));
        }
        Directories.delete(directory);
    }

    /** Waits for the cluster, and starts the light load and the progress reports. */
    private void begin() {
        awaitReady();
        AsyncStore<byte[]> light = lightClient
                .store("light", Codec.bytes(), Reconciler.lastWriteWins())
                .async();
        AtomicLong sent = new AtomicLong();
        long startNanos = System.nanoTime();
        var unusedLoad = timer.scheduleAtFixedRate(
                () -> send(light, sent.getAndIncrement(), startNanos), 0, BETWEEN_REQUESTS_NANOS, TimeUnit.NANOSECONDS);
        var unusedReports =
                timer.scheduleWithFixedDelay(this::report, REPORT_SECONDS, REPORT_SECONDS, TimeUnit.SECONDS);
        // The first requests load classes and open connections.
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
    }

    private void send(AsyncStore<byte[]> light, long number, long startNanos) {
        String key = "key" + (number / 2 % LIGHT_KEYS);
        CompletionStage<?> request = number % 2 == 0 ? light.get(key) : light.put(key, value(number), Context.none());
        var unused = request.whenComplete((done, failure) -> {
            latencies.recordValue(System.nanoTime() - startNanos - number * BETWEEN_REQUESTS_NANOS);
            if (failure != null && failed.incrementAndGet() <= FAILURES_SHOWN) {
                System.err.println("a light request failed: " + failure);
            }
        });
    }

    private void report() {
        System.err.println(status().stream()
                .map(node -> String.format(
                        Locale.ROOT,
                        "%s: %d entries, share %.2f",
                        node.getId(),
                        node.getEntries(),
                        node.getBackgroundWork().getRateFraction()))
                .toList());
    }

    private void measure(String name, Step step) throws Exception {
        latencies.reset();
        failed.set(0);
        long startNanos = System.nanoTime();
        step.run();
        long nanos = System.nanoTime() - startNanos;
        System.out.printf(
                Locale.ROOT,
                "%s,%.1f,%.1f,%.1f,%d,%d,%s%n",
                name,
                nanos / 1e9,
                nanos / 1e3 / keys,
                latencies.getIntervalHistogram().getValueAtPercentile(99) / 1e6,
                failed.get(),
                status().stream().mapToLong(NodeStatus::getStorageBytes).max().orElse(0) >> 20,
                servers.peakMemory());
    }

    private void load() {
        store.putAll(IntStream.range(0, keys).mapToObj(i -> Map.entry("k" + i, value(i))));
        awaitReady();
    }

    private void start(String id) throws Exception {
        servers.start(id);
        awaitReady();
    }

    private void awaitReady() {
        while (status().stream().filter(NodeStatus::getReady).count() < servers.count()
                || client.admin().members().phase() != ClusterAdmin.Phase.STABLE) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }

    private List<NodeStatus> status() {
        try {
            return client.admin().status().toCompletableFuture().join().getNodesList();
        } catch (CompletionException e) {
            System.err.println("no status: " + e.getMessage());
            return List.of();
        }
    }

    private void check(int replicas) {
        BitSet found = new BitSet(keys);
        store.scan("", Option.r(replicas), Option.timeout(Duration.ofSeconds(10)))
                .forEach(entry -> {
                    int number = Integer.parseInt(entry.key().substring(1));
                    List<byte[]> values = entry.read().siblings();
                    if (found.get(number) || values.size() != 1 || !Arrays.equals(values.get(0), value(number))) {
                        throw new IllegalStateException(
                                entry.key() + " is wrong or repeated; it has " + values.size() + " values");
                    }
                    found.set(number);
                });
        if (found.cardinality() != keys) {
            throw new IllegalStateException("found " + found.cardinality() + " of " + keys + " keys");
        }
    }

    /** Returns the value of a key, which cannot be compressed. */
    private static byte[] value(long number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    @Override
    public void close() {
        timer.shutdown();
        lightClient.close();
        client.close();
    }
}
