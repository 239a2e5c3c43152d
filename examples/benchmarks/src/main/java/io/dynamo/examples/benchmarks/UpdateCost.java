package io.dynamo.examples.benchmarks;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures what it costs that updates take turns, on three nodes in memory with gRPC. It uses only the public API, so it
 * also runs on another build. The arguments are {@code cpu}, {@code hot}, {@code load} or {@code pause}, and the seconds
 * of each measurement and of the warm-up before it. {@code pause} needs the command {@code kill}.
 */
public final class UpdateCost {

    private static final int PORT = 21341;
    private static final int THREADS = 8;
    private static final int KEYS_PER_THREAD = 256;
    private static final int KEYS_PER_LOAD = 5_000;
    private static final Executor NEW_THREAD = task -> Thread.ofPlatform().start(task);
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("transport.type", "grpc").with("storage.engine", "memory");

    private final Duration length;

    record Page(long version) {}

    private UpdateCost(Duration length) {
        this.length = length;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        UpdateCost cost = new UpdateCost(Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 20));
        switch (args.length > 0 ? args[0] : "cpu") {
            case "cpu" -> inOneProcess(cost::uncontended);
            case "hot" -> inOneProcess(cost::hotKey);
            case "load" -> inOneProcess(cost::load);
            case "pause" -> cost.besideAPausingNode();
            case "member" -> {
                try (var _ = member(2)) {
                    var _ = System.in.read();
                }
            }
            default -> throw new IllegalArgumentException("mode = " + args[0] + "; allowed: cpu, hot, load, pause");
        }
    }

    private interface Measurement {
        void run(DynamoNode node, List<Dynamo> clients);
    }

    private static void inOneProcess(Measurement measurement) {
        try (LocalCluster cluster = DynamoNode.local(3, CONFIG.with("transport.grpc.port", PORT));
                DynamoClient first = connect();
                DynamoClient second = connect();
                DynamoClient third = connect()) {
            measurement.run(cluster.node("a"), List.of(first, second, third));
        }
    }

    private static DynamoClient connect() {
        return DynamoClient.connect("127.0.0.1:" + PORT);
    }

    private static Records<Page> pages(Dynamo dynamo) {
        return Records.open(dynamo, "pages", new Page(0));
    }

    private static Page next(Page page) {
        return new Page(page.version() + 1);
    }

    /** Returns a call for each thread, which updates keys that no other thread uses. */
    private static List<IntConsumer> ownKeys(Dynamo dynamo) {
        Records<Page> pages = pages(dynamo);
        String prefix = UUID.randomUUID().toString();
        return IntStream.range(0, THREADS)
                .<IntConsumer>mapToObj(thread ->
                        call -> pages.update(prefix + thread + "/" + call % KEYS_PER_THREAD, UpdateCost::next))
                .toList();
    }

    private void uncontended(DynamoNode node, List<Dynamo> clients) {
        List<IntConsumer> throughNode = ownKeys(node);
        List<IntConsumer> throughClient = ownKeys(clients.getFirst());
        run(throughNode);
        run(throughClient);
        printCpuTime("node", "update", throughNode, 1);
        printCpuTime("client", "update", throughClient, 1);
    }

    private void load(DynamoNode node, List<Dynamo> clients) {
        for (Dynamo dynamo : List.of(node, clients.getFirst())) {
            IntConsumer putAll = _ -> {
                String prefix = UUID.randomUUID().toString();
                pages(dynamo)
                        .putAll(IntStream.range(0, KEYS_PER_LOAD).mapToObj(i -> Map.entry(prefix + i, new Page(i))));
            };
            run(List.of(putAll));
            printCpuTime(
                    dynamo instanceof DynamoNode ? "node" : "client", "new record", List.of(putAll), KEYS_PER_LOAD);
        }
    }

    private void printCpuTime(String route, String unit, List<IntConsumer> calls, int unitsPerCall) {
        long startNanos = cpuNanos();
        long units = (long) run(calls).length * unitsPerCall;
        double micros = (cpuNanos() - startNanos) / 1e3 / units;
        System.out.printf(Locale.ROOT, "%s: %.0f us of CPU time per %s%n", route, micros, unit);
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private void hotKey(DynamoNode node, List<Dynamo> clients) {
        for (int threads : new int[] {1, THREADS}) {
            List<IntConsumer> calls = new ArrayList<>();
            for (int i = 0; i < threads * clients.size(); i++) {
                Records<Page> pages = pages(clients.get(i % clients.size()));
                calls.add(_ -> pages.update("hot-" + threads, UpdateCost::next));
            }
            int warmUp = run(calls).length;
            int updates = run(calls).length;
            System.out.printf(
                    Locale.ROOT,
                    "threads per client: %d; %d updates per second; %d of %d have counted%n",
                    threads,
                    updates / length.toSeconds(),
                    pages(node).get("hot-" + threads).orElseThrow().version(),
                    warmUp + updates);
        }
    }

    private static DynamoNode member(int index) {
        return DynamoNode.open(CONFIG.with("node.id", "n" + index)
                .with("transport.grpc.port", PORT + index)
                .with(
                        "cluster.seeds",
                        String.format(
                                Locale.ROOT, "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d", PORT, PORT + 1, PORT + 2)));
    }

    private void besideAPausingNode() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process third = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), UpdateCost.class.getName(), "member")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        CompletableFuture<DynamoNode> opening = CompletableFuture.supplyAsync(() -> member(1), NEW_THREAD);
        try (DynamoNode node = member(0);
                var _ = opening.join();
                DynamoClient client = connect()) {
            for (Dynamo dynamo : List.of(node, client)) {
                List<IntConsumer> calls = ownKeys(dynamo);
                run(calls);
                var measured = CompletableFuture.supplyAsync(() -> run(calls), NEW_THREAD);
                while (!measured.isDone()) {
                    signal(third, "-STOP", 900);
                    signal(third, "-CONT", 100);
                }
                long[] nanos = measured.join();
                System.out.printf(
                        Locale.ROOT,
                        "%s: %d updates; p99.9 %.0f ms; slowest %.0f ms%n",
                        dynamo instanceof DynamoNode ? "node" : "client",
                        nanos.length,
                        nanos[(int) (nanos.length * 0.999)] / 1e6,
                        nanos[nanos.length - 1] / 1e6);
            }
        } finally {
            third.destroyForcibly();
        }
    }

    private static void signal(Process process, String signal, long sleepMillis)
            throws IOException, InterruptedException {
        new ProcessBuilder("kill", signal, String.valueOf(process.pid()))
                .start()
                .waitFor();
        LockSupport.parkNanos(Duration.ofMillis(sleepMillis).toNanos());
    }

    /** Repeats each call on a thread of its own, and returns all latencies in nanoseconds, sorted. */
    private long[] run(List<IntConsumer> calls) {
        long endNanos = System.nanoTime() + length.toNanos();
        return calls.stream()
                .map(call -> CompletableFuture.supplyAsync(() -> repeat(call, endNanos), NEW_THREAD))
                .toList()
                .stream()
                .flatMapToLong(CompletableFuture::join)
                .sorted()
                .toArray();
    }

    private static LongStream repeat(IntConsumer call, long endNanos) {
        LongStream.Builder nanos = LongStream.builder();
        long startNanos = System.nanoTime();
        for (int count = 0; startNanos < endNanos; count++) {
            call.accept(count);
            long nowNanos = System.nanoTime();
            nanos.add(nowNanos - startNanos);
            startNanos = nowNanos;
        }
        return nanos.build();
    }
}
