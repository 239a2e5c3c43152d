package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Measures what 100 idle group watches of a client cost three nodes and that client, all in one process. Each group has
 * 100 values of 1,000 bytes. It counts the bytes of the loopback interface, so it needs an otherwise idle Linux machine.
 */
public final class IdleWatches {
    private static final int GROUPS = 100;
    private static final int KEYS_PER_GROUP = 100;
    private static final int PORT = 25_300;
    private static final int SECONDS = 10;

    private IdleWatches() {}

    /**
     * Prints the traffic and the CPU time, without and with the watches.
     *
     * @param args none
     */
    public static void main(String[] args) throws IOException {
        DynamoConfig config =
                DynamoConfig.empty().with("transport.type", "grpc").with("transport.grpc.port", PORT);
        try (LocalCluster cluster = DynamoNode.local(3, config);
                DynamoClient client =
                        DynamoClient.connect(DynamoConfig.empty().with("client.seeds", "127.0.0.1:" + PORT))) {
            Store<byte[]> store = client.store("rooms", Codec.bytes(), Reconciler.lastWriteWins());
            store.putAll(IntStream.range(0, GROUPS * KEYS_PER_GROUP)
                    .mapToObj(i -> Map.entry("{room-" + i % GROUPS + "}" + i, new byte[1_000])));
            pause(SECONDS / 2);
            measure("no watches");
            IntStream.range(0, GROUPS).forEach(group -> store.watchGroup("{room-" + group + "}", (key, read) -> {}));
            pause(SECONDS);
            measure(GROUPS + " idle watches");
        }
    }

    private static void measure(String name) throws IOException {
        long bytes = loopbackBytes();
        long startNanos = cpuNanos();
        pause(SECONDS);
        System.out.printf(
                Locale.ROOT,
                "%s: %.2f MB per second, %.1f %% of a core%n",
                name,
                (loopbackBytes() - bytes) / 1e6 / SECONDS,
                (cpuNanos() - startNanos) / 1e7 / SECONDS);
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static long loopbackBytes() throws IOException {
        return Long.parseLong(Files.readString(Path.of("/sys/class/net/lo/statistics/rx_bytes"))
                .strip());
    }

    private static void pause(int seconds) {
        long endNanos = System.nanoTime() + seconds * 1_000_000_000L;
        while (endNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }
}
