package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Measures gets and puts of uncached keys on three nodes with {@linkplain SlowDiskProvider slow disks}, over gRPC. */
public final class SlowDisk {
    private static final int FIRST_PORT = 21_301;
    private static final String SEEDS = String.join(
            ",",
            IntStream.range(0, 3).mapToObj(i -> "127.0.0.1:" + (FIRST_PORT + i)).toList());
    // Each call takes a new key. It is uncached, because a node does not cache the first write of a key.
    private static final int KEYS = 10_000;
    private static final AtomicInteger NEXT_KEY = new AtomicInteger();
    private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final byte[] VALUE = new byte[100];

    private SlowDisk() {}

    /**
     * Prints the figures.
     *
     * @param args not used
     * @throws IOException if the directory cannot be created
     */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory("slow-disk");
        List<DynamoNode> nodes = inParallel(3, number -> open(number, directory));
        try (Dynamo client = DynamoClient.connect(DynamoConfig.empty().with("client.seeds", SEEDS))) {
            Store<byte[]> store = client.store("cold", Codec.bytes(), Reconciler.lastWriteWins());
            store.putAll(IntStream.range(0, KEYS).mapToObj(key -> Map.entry("key" + key, VALUE)));
            measure("warm-up", 32, store::get);
            for (int callers : List.of(1, 32)) {
                measure("get", callers, store::get);
                measure("put", callers, key -> store.put(key, VALUE));
            }
        } finally {
            nodes.forEach(DynamoNode::close);
            Directories.delete(directory);
        }
    }

    private static DynamoNode open(int number, Path directory) {
        return DynamoNode.open(DynamoConfig.empty()
                .with("node.id", "n" + number)
                .with("cluster.seeds", SEEDS)
                .with("cluster.secret", "only-for-this-benchmark")
                .with("transport.grpc.host", "127.0.0.1")
                .with("transport.grpc.port", String.valueOf(FIRST_PORT + number))
                .with("storage.engine", "slow")
                .with("storage.slow.path", directory.resolve("n" + number).toString()));
    }

    private static void measure(String name, int callers, Consumer<String> call) {
        AtomicInteger calls = new AtomicInteger();
        SlowDiskProvider.READS.reset();
        long start = System.nanoTime();
        var unused = inParallel(callers, caller -> {
            while (System.nanoTime() - start < PHASE_NANOS) {
                call.accept("key" + NEXT_KEY.getAndIncrement());
                calls.incrementAndGet();
            }
            return caller;
        });
        System.out.printf(
                Locale.ROOT,
                "%s, %d at a time: %.0f per second, %.1f disk reads each%n",
                name,
                callers,
                calls.get() * 1e9 / (System.nanoTime() - start),
                SlowDiskProvider.READS.doubleValue() / calls.get());
    }

    private static <T> List<T> inParallel(int threads, IntFunction<T> task) {
        Executor newThread = runnable -> new Thread(runnable).start();
        List<CompletableFuture<T>> results = IntStream.range(0, threads)
                .mapToObj(number -> CompletableFuture.supplyAsync(() -> task.apply(number), newThread))
                .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }
}
