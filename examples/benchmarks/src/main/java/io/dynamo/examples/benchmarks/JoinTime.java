package io.dynamo.examples.benchmarks;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.ClusterAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long a fourth node needs to get its partitions (Dynamo §6.2). All nodes run in this process, with gRPC and
 * RocksDB, and without requests of clients.
 */
public final class JoinTime {

    private static final int WINDOW = 200;
    private static final int ROUNDS = 3;

    private JoinTime() {}

    /**
     * Prints a CSV line for each of three joins.
     *
     * @param args the number of keys (200000), the bytes of a value (1024), and the number of partitions (256)
     * @throws Exception if a directory cannot be created
     */
    public static void main(String[] args) throws Exception {
        int keys = args.length > 0 ? Integer.parseInt(args[0]) : 200_000;
        int bytes = args.length > 1 ? Integer.parseInt(args[1]) : 1_024;
        int partitions = args.length > 2 ? Integer.parseInt(args[2]) : 256;
        Path directory = Files.createTempDirectory("join");
        DynamoConfig config = DynamoConfig.empty()
                .with("cluster.partitions", partitions)
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory.toString())
                .with("transport.type", "grpc");
        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            write(cluster.node("a"), keys, bytes);
            System.out.println("seconds,cpu_seconds");
            for (int round = 0; round < ROUNDS; round++) {
                cluster.remove(join(cluster));
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private static void write(DynamoNode node, int keys, int bytes) {
        AsyncStore<byte[]> store =
                node.store("load", Codec.bytes(), Reconciler.siblings()).async();
        for (int first = 0; first < keys; first += WINDOW) {
            CompletableFuture<?>[] puts = new CompletableFuture<?>[Math.min(WINDOW, keys - first)];
            for (int i = 0; i < puts.length; i++) {
                byte[] value = new byte[bytes];
                ThreadLocalRandom.current().nextBytes(value);
                puts[i] = store.put(
                                "key" + (first + i),
                                value,
                                Context.none(),
                                Option.w(3),
                                Option.timeout(Duration.ofSeconds(10)))
                        .toCompletableFuture();
            }
            CompletableFuture.allOf(puts).join();
        }
    }

    private static String join(LocalCluster cluster) {
        long start = System.nanoTime();
        Duration cpuBefore = cpu();
        DynamoNode added = cluster.add();
        while (added.admin().members().phase() != ClusterAdmin.Phase.STABLE) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        System.out.printf(
                Locale.ROOT,
                "%.1f,%.1f%n",
                (System.nanoTime() - start) / 1e9,
                cpu().minus(cpuBefore).toMillis() / 1e3);
        return added.id();
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
