package io.dynamo.examples.benchmarks;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fills one node on RocksDB, and measures at each size what a get costs, and how much memory and disk the node takes,
 * beside the formulas of {@code docs/deploying.md}. Needs Linux, and a heap of fixed size with {@code
 * -XX:+AlwaysPreTouch}, to tell native memory from the heap.
 */
public final class SizeFigures {

    private static final String STORE = "users";
    private static final int KEY_BYTES = key(0).length();
    private static final int WINDOW = 200;
    private static final int GETS = 200_000;
    private static final double MIB = 1 << 20;
    // The default settings.
    private static final int CACHE_MIB = 64;
    private static final int BLOCK_CACHE_MIB = 64;
    private static final int WRITE_BUFFER_MIB = 32;

    private SizeFigures() {}

    /**
     * Prints CSV.
     *
     * @param args the bytes of a value, then the numbers of keys in ascending order
     * @throws Exception if a file cannot be read or written
     */
    public static void main(String[] args) throws Exception {
        int valueBytes = Integer.parseInt(args[0]);
        Path directory = Files.createTempDirectory("size");
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory.toString())
                .with("stores." + STORE + ".durability", "buffered")
                .with("request.timeout", "10s");
        System.out.println("figure,line,keys,value");
        try (DynamoNode node = DynamoNode.open(config)) {
            Store<byte[]> store = node.store(STORE, Codec.bytes(), Reconciler.siblings());
            int keys = 0;
            for (int i = 1; i < args.length; i++) {
                int from = keys;
                keys = Integer.parseInt(args[i]);
                fill(store.async(), from, keys, valueBytes);
                awaitCompactions();
                measureGets(store, keys);
                measureRoom(directory, keys, valueBytes);
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private static void fill(AsyncStore<byte[]> store, int from, int to, int valueBytes) {
        SplittableRandom random = new SplittableRandom(from);
        for (int first = from; first < to; first += WINDOW) {
            CompletableFuture<?>[] puts = new CompletableFuture<?>[Math.min(WINDOW, to - first)];
            for (int i = 0; i < puts.length; i++) {
                byte[] value = new byte[valueBytes];
                random.nextBytes(value);
                puts[i] = store.put(key(first + i), value, Context.none()).toCompletableFuture();
            }
            CompletableFuture.allOf(puts).join();
        }
    }

    private static void awaitCompactions() throws IOException, InterruptedException {
        long before;
        do {
            before = readBytes();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1_000));
        } while (readBytes() - before > 100_000);
    }

    private static void measureGets(Store<byte[]> store, int keys) throws IOException {
        SplittableRandom random = new SplittableRandom(keys);
        Runnable gets = () -> random.ints(GETS, 0, keys).forEach(i -> {
            var unused = store.get(key(i)).value().orElseThrow();
        });
        gets.run();
        long read = readBytes();
        Map<Long, Long> cpu = cpuNanosByThread();
        gets.run();
        // Thread by thread: an idle thread that ends meanwhile would take its whole time out of a sum.
        long cpuNanos = cpuNanosByThread().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - cpu.getOrDefault(thread.getKey(), 0L)))
                .sum();
        print("CPU of a get (microseconds)", "measured", keys, cpuNanos / 1e3 / GETS);
        print("bytes read from files for a get", "measured", keys, (readBytes() - read) / (double) GETS);
    }

    private static void measureRoom(Path directory, int keys, int valueBytes) throws IOException {
        ManagementFactory.getMemoryMXBean().gc();
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        print("memory (MiB)", "heap", keys, heap.getUsed() / MIB);
        print("memory (MiB)", "heap by formula", keys, 32 + CACHE_MIB);
        print("memory (MiB)", "native", keys, (process("status", "VmRSS") * 1_024 - heap.getCommitted()) / MIB);
        print("memory (MiB)", "native by formula", keys, 200 + BLOCK_CACHE_MIB + 2 * WRITE_BUFFER_MIB);
        try (Stream<Path> files = Files.walk(directory)) {
            print(
                    "disk (MiB)",
                    "measured",
                    keys,
                    files.mapToLong(file -> file.toFile().length()).sum() / MIB);
        }
        long recordBytes = valueBytes + 2L * KEY_BYTES + 100;
        print("disk (MiB)", "by formula", keys, keys * recordBytes / MIB + 4 * WRITE_BUFFER_MIB);
    }

    private static String key(int number) {
        return "user" + (100_000_000 + number);
    }

    /** Returns the CPU time of the Java threads, which leaves out the compiler and the garbage collector. */
    private static Map<Long, Long> cpuNanosByThread() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, threads::getThreadCpuTime));
    }

    private static long readBytes() throws IOException {
        return process("io", "rchar");
    }

    static long process(String file, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/self", file)).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private static void print(String figure, String line, int keys, double value) {
        System.out.printf(Locale.ROOT, "%s,%s,%d,%.1f%n", figure, line, keys, value);
    }
}
