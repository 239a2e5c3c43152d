package io.dynamo.examples.benchmarks;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.storage.rocksdb.RocksDbStorageProvider;
import io.dynamo.testkit.internal.VirtualHosts;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Runs a shop for weeks of virtual time, on real nodes with RocksDB or in memory. Its nights are quiet, one node
 * restarts each day, a fourth node joins after a third of the time, and the first leaves after two thirds.
 * In memory, where each start is on a new directory, a node restarts in every opening hour.
 */
public final class Soak implements AutoCloseable {
    private static final int N = 3;
    private static final Duration BETWEEN_VISITS = Duration.ofMinutes(1);
    private static final Duration BETWEEN_NIGHT_SALES = Duration.ofMinutes(5);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final MemoryMXBean MEMORY = ManagementFactory.getMemoryMXBean();
    private static final String WORK = "work of a day divided by its requests";
    private static final double MIB = 1 << 20;

    /**
     * The state of all nodes together at the end of an hour.
     *
     * @param deadKeys keys that are deleted or expired, and still have records
     * @param vector the most entries in the version vector of a product
     * @param entries how many entries the nodes read and wrote in this hour, without the disk probes
     * @param diskProbes how often the nodes tested their idle disks with an empty write in this hour
     * @param cpuNanos the CPU time of the nodes in this hour, without RocksDB's own threads
     */
    record Hour(
            int number,
            long requests,
            long deadKeys,
            int vector,
            long entries,
            long diskProbes,
            long cpuNanos,
            long heapBytes,
            long nativeBytes,
            long files,
            long fileBytes) {}

    private record Running(DynamoNode node, CountingEngine engine) {}

    private final Path directory;
    private final boolean isInMemory;
    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Shop shop = new Shop(hosts);
    private final Map<String, Running> running = new TreeMap<>();
    private final LongAdder entries = new LongAdder();
    private final LongAdder diskProbes = new LongAdder();

    Soak(Path directory, boolean isInMemory) {
        this.isInMemory = isInMemory;
        this.directory = directory;
        start("a", "b", "c");
    }

    /**
     * Writes a row for each day and measure, for {@link Plot}.
     *
     * @param args the number of days, the CSV file, and optionally {@code memory} for that engine
     * @throws IOException if a file cannot be written
     * @throws JMException if the JVM cannot be asked for its memory
     */
    public static void main(String[] args) throws IOException, JMException {
        Path directory = Files.createTempDirectory("soak");
        Path file = Files.writeString(Path.of(args[1]), "line,day,value,figure\n");
        try (Soak soak = new Soak(directory, args.length > 2 && args[2].equals("memory"))) {
            int days = Integer.parseInt(args[0]);
            for (int day = 0; day < days; day++) {
                List<Hour> hours = new ArrayList<>();
                for (int hour = day * 24; hour < day * 24 + 24; hour++) {
                    hours.add(soak.live(hour, days * 24));
                }
                Files.write(file, rows(day + 1, hours), StandardOpenOption.APPEND);
            }
        } finally {
            Directories.delete(directory);
        }
    }

    /** Returns the peaks of a day, and its work. */
    private static List<String> rows(int day, List<Hour> hours) throws IOException, JMException {
        double requests = of(hours, Hour::requests).getSum();
        long outsideHeap = SizeFigures.process("status", "VmRSS") * 1_024L
                - MEMORY.getHeapMemoryUsage().getCommitted();
        return List.of(
                row(day, "memory (MiB)", "heap", of(hours, Hour::heapBytes).getMax() / MIB),
                row(day, "memory (MiB)", "RocksDB", of(hours, Hour::nativeBytes).getMax() / MIB),
                row(day, "memory (MiB)", "all outside the heap", outsideHeap / MIB),
                row(day, "memory (MiB)", "in use from malloc", mallocBytes() / MIB),
                row(day, "disk", "files", of(hours, Hour::files).getMax()),
                row(day, "disk", "MiB", of(hours, Hour::fileBytes).getMax() / MIB),
                row(day, "remains", "dead keys", of(hours, Hour::deadKeys).getMax()),
                row(
                        day,
                        "remains",
                        "longest version vector",
                        of(hours, Hour::vector).getMax()),
                row(
                        day,
                        WORK,
                        "entries read and written",
                        of(hours, Hour::entries).getSum() / requests),
                row(day, WORK, "CPU (ms)", of(hours, Hour::cpuNanos).getSum() / requests / 1e6));
    }

    /** Returns the bytes that RocksDB and the JVM have allocated from glibc, and not freed. A leak would show here. */
    private static long mallocBytes() throws JMException {
        Object info = ManagementFactory.getPlatformMBeanServer()
                .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "vmInfo", null, null);
        Matcher kib = Pattern.compile("C-Heap outstanding allocations: (\\d+)K").matcher(info.toString());
        if (!kib.find()) {
            throw new IllegalStateException("this JVM does not report its allocations: use Linux with glibc");
        }
        return Long.parseLong(kib.group(1)) * 1_024;
    }

    private static String row(int day, String figure, String line, Number value) {
        return String.format(Locale.ROOT, "%s,%d,%.2f,%s", line, day, value.doubleValue(), figure);
    }

    private static LongSummaryStatistics of(List<Hour> hours, ToLongFunction<Hour> measure) {
        return hours.stream().mapToLong(measure).summaryStatistics();
    }

    /** Lives through the next of so many hours, which count from 0. */
    Hour live(int hour, int hours) throws IOException {
        long requests = shop.requests();
        long cpu = THREADS.getCurrentThreadCpuTime();
        operate(hour, hours);
        serve(hour);
        return measure(hour, shop.requests() - requests, THREADS.getCurrentThreadCpuTime() - cpu);
    }

    static boolean isOpen(int hour) {
        return hour % 24 >= 7 && hour % 24 < 21;
    }

    private void operate(int hour, int hours) throws IOException {
        if (isInMemory ? isOpen(hour) : hour % 24 == 12) {
            String id = node(isInMemory ? hour : hour / 24).id();
            hosts.stop(id.charAt(0));
            start(id);
        }
        if (hour == hours / 3) {
            start("d");
        }
        if (hour == hours * 2 / 3) {
            hosts.await(node(1).admin().change(MembershipChange.leave("a")));
            hosts.stop('a');
            running.remove("a");
            if (!isInMemory) {
                Directories.delete(directory.resolve("a"));
            }
        }
    }

    private void serve(int hour) {
        Duration end = Duration.ofHours(hour + 1L);
        for (int turn = 0; hosts.now().compareTo(end) < 0; turn++) {
            if (isOpen(hour)) {
                shop.visit(node(turn));
            } else {
                shop.sell(node(turn));
            }
            hosts.runTo(hosts.now().plus(isOpen(hour) ? BETWEEN_VISITS : BETWEEN_NIGHT_SALES));
        }
    }

    private DynamoNode node(int turn) {
        return List.copyOf(running.values()).get(turn % running.size()).node();
    }

    private void start(String... ids) {
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        for (String id : ids) {
            CountingEngine engine = new CountingEngine(open(id), entries, diskProbes);
            starts.add(hosts.start(config(id), id.charAt(0), engine)
                    .thenAccept(node -> running.put(id, new Running(node, engine))));
        }
        starts.forEach(hosts::await);
        hosts.runUntil(() ->
                running.values().stream().allMatch(one -> one.node().health().ready()));
    }

    private StorageEngine open(String id) {
        if (isInMemory) {
            return new MemoryStorageProvider()
                    .configure(new PluginConfig("storage.memory", Map.of()))
                    .open();
        }
        Setting path = new Setting(directory.resolve(id).toString(), "the soak");
        return new RocksDbStorageProvider()
                .configure(new PluginConfig("storage.rocksdb", Map.of("path", path)))
                .open();
    }

    private static DynamoConfig config(String id) {
        // Replicas that compare equal trees each minute would take a third of the run.
        DynamoConfig config = DynamoConfig.empty().with("node.id", id).with("anti-entropy.interval", "10m");
        for (int i = 0; i < N; i++) {
            config = config.with("cluster.seeds." + i, "virtual:" + ('a' + i));
        }
        return config;
    }

    private Hour measure(int hour, long requests, long cpuNanos) throws IOException {
        long work = entries.sumThenReset();
        long records = 0;
        long nativeBytes = 0;
        int vector = 0;
        for (Running one : running.values()) {
            records += one.engine().records();
            Map<String, Long> statistics = one.engine().statistics();
            nativeBytes += Stream.of("cur.size.all.mem.tables", "estimate.table.readers.mem", "block.cache.bytes")
                    .mapToLong(name -> isInMemory ? 0 : Objects.requireNonNull(statistics.get(name)))
                    .sum();
            for (int product = 0; product < Shop.PRODUCTS; product++) {
                LocalRecord record = hosts.await(NodeInspector.of(one.node()).record("stock", Shop.product(product)));
                vector = Math.max(
                        vector, record.clock().size() + record.detached().size());
            }
        }
        entries.reset();
        System.gc();
        long heap = MEMORY.getHeapMemoryUsage().getUsed();
        LongSummaryStatistics files = files(directory.toFile()).summaryStatistics();
        return new Hour(
                hour,
                requests,
                records / N - shop.liveKeys(),
                vector,
                work,
                diskProbes.sumThenReset(),
                cpuNanos,
                heap,
                nativeBytes,
                files.getCount(),
                files.getSum());
    }

    /** Returns the sizes of all files. Unlike {@link Files#walk} it does not mind that RocksDB deletes some meanwhile. */
    private static LongStream files(File file) {
        File[] inside = file.listFiles();
        return inside == null ? LongStream.of(file.length()) : Stream.of(inside).flatMapToLong(Soak::files);
    }

    @Override
    public void close() {
        running.keySet().forEach(id -> hosts.stop(id.charAt(0)));
    }
}
