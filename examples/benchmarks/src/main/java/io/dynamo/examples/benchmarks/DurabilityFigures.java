package io.dynamo.examples.benchmarks;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Measures the slowest 0.1 % of puts and gets for each durability setting, like figure 5 of the paper (Dynamo §6.1).
 *
 * <p>Three nodes run in this JVM with the in-process transport, each with RocksDB on this machine's disk, N=3 R=W=2.
 * The four stores take turns under the same steady load, half puts and half gets, so that disturbances by other
 * programs affect all of them. Each operation starts at its scheduled time, even if earlier ones are still running, and
 * its latency counts from then.
 */
public final class DurabilityFigures {

    private static final List<String> STORES = List.of("sync", "buffered", "one-of-n", "write-buffer");

    private static final int KEYS = 2_000;
    private static final int VALUE_BYTES = 1_000;
    private static final long HIGHEST_NANOS = 60_000_000_000L;
    private static final int DIGITS = 3;

    private final List<AsyncStore<String>> stores = new ArrayList<>();
    private final Map<String, Context> contexts;
    private final Recorder puts = new Recorder(HIGHEST_NANOS, DIGITS);
    private final Recorder gets = new Recorder(HIGHEST_NANOS, DIGITS);
    private final AtomicLong open = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final SplittableRandom random = new SplittableRandom(5);
    private final String value = "v".repeat(VALUE_BYTES);
    private final long gapNanos;

    private DurabilityFigures(Map<String, Context> contexts, int perSecond) {
        this.contexts = contexts;
        this.gapNanos = 1_000_000_000L / perSecond;
    }

    /**
     * Measures, and writes one row for each turn and kind of operation.
     *
     * @param args the CSV file to write; optionally the operations per second (500), the seconds of a turn (5) and the
     *     turns of each store (10)
     * @throws IOException if the file or the data directory cannot be written
     */
    public static void main(String[] args) throws IOException {
        int perSecond = args.length > 1 ? Integer.parseInt(args[1]) : 500;
        int seconds = args.length > 2 ? Integer.parseInt(args[2]) : 5;
        int turns = args.length > 3 ? Integer.parseInt(args[3]) : 10;
        Path data = Files.createTempDirectory(Path.of("").toAbsolutePath(), "durability-");
        try (LocalCluster cluster = DynamoNode.local(3, config(data));
                PrintWriter table = new PrintWriter(Files.newBufferedWriter(Path.of(args[0])))) {
            table.println("store,turn,operation,count,p50_ms,p99_ms,p999_ms,max_ms,failed");
            Map<String, Map<String, Context>> contexts = new LinkedHashMap<>();
            for (int turn = -1; turn < turns; turn++) {
                for (String store : order(turn)) {
                    new DurabilityFigures(
                                    contexts.computeIfAbsent(store, ignored -> new ConcurrentHashMap<>()), perSecond)
                            .measure(cluster, store, turn, seconds, table);
                }
            }
        } finally {
            Directories.delete(data);
        }
    }

    private static DynamoConfig config(Path data) {
        return DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", data.toString())
                .with("stores.sync.durability", "sync")
                .with("stores.buffered.durability", "buffered")
                .with("stores.one-of-n.durability", "one-of-n")
                .with("stores.write-buffer.durability", "buffered")
                .with("stores.write-buffer.unsynced-writes-max", 1_000);
    }

    /** Rotates the stores, so that each one comes first equally often. */
    private static List<String> order(int turn) {
        List<String> order = new ArrayList<>(STORES);
        Collections.rotate(order, turn);
        return order;
    }

    /** Runs one turn of a store. Turn -1 warms up and is not recorded. */
    private void measure(LocalCluster cluster, String store, int turn, int seconds, PrintWriter table) {
        for (String id : List.of("a", "b", "c")) {
            stores.add(cluster.node(id)
                    .store(store, Codec.utf8(), Reconciler.<String>siblings())
                    .async());
        }
        long start = System.nanoTime();
        long end = start + seconds * 1_000_000_000L;
        for (long due = start; due < end; due += gapNanos) {
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            operate(due);
        }
        while (open.get() > 0) {
            LockSupport.parkNanos(1_000_000);
        }
        if (turn >= 0) {
            row(table, store, turn, "put", puts.getIntervalHistogram());
            row(table, store, turn, "get", gets.getIntervalHistogram());
            table.flush();
        }
    }

    private void operate(long due) {
        AsyncStore<String> store = stores.get(random.nextInt(stores.size()));
        String key = "key-" + random.nextInt(KEYS);
        open.incrementAndGet();
        if (random.nextBoolean()) {
            var unused = store.get(key).whenComplete((result, failure) -> done(gets, due, failure));
        } else {
            // Uses the context of the last write, because blind writes would accumulate siblings.
            Context seen = contexts.getOrDefault(key, Context.none());
            var unused = store.put(key, value, seen).whenComplete((result, failure) -> {
                if (result != null) {
                    contexts.put(key, result.context());
                }
                done(puts, due, failure);
            });
        }
    }

    private void done(Recorder recorder, long since, @Nullable Throwable failure) {
        if (failure == null) {
            recorder.recordValue(Math.min(HIGHEST_NANOS, System.nanoTime() - since));
        } else {
            failed.incrementAndGet();
        }
        open.decrementAndGet();
    }

    private void row(PrintWriter table, String store, int turn, String operation, Histogram seen) {
        String row = String.format(
                Locale.ROOT,
                "%s,%d,%s,%d,%.3f,%.3f,%.3f,%.3f,%d",
                store,
                turn,
                operation,
                seen.getTotalCount(),
                seen.getValueAtPercentile(50) / 1e6,
                seen.getValueAtPercentile(99) / 1e6,
                seen.getValueAtPercentile(99.9) / 1e6,
                seen.getMaxValue() / 1e6,
                failed.get());
        table.println(row);
        System.out.println(row);
    }
}
