package io.dynamo.examples.benchmarks;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Compares the mean latency of an uncontended claim with that of a put, on three nodes in one JVM. */
public final class ClaimCost {
    private static final String PORT = "21321";
    private static final int WARM_UP = 500;
    private static final int KEYS = 600;

    private ClaimCost() {}

    public static void main(String[] args) throws IOException {
        for (String engine : List.of("memory", "rocksdb")) {
            Path directory = Files.createTempDirectory("claim-cost");
            DynamoConfig config = DynamoConfig.empty()
                    .with("transport.type", "grpc")
                    .with("transport.grpc.port", PORT)
                    .with("storage.engine", engine);
            config = engine.equals("memory") ? config : config.with("storage.rocksdb.path", directory.toString());
            try (LocalCluster cluster = DynamoNode.local(3, config);
                    DynamoClient client = DynamoClient.connect("127.0.0.1:" + PORT)) {
                measure(engine + ", node", cluster.node("a"));
                measure(engine + ", client", client);
            } finally {
                Directories.delete(directory);
            }
        }
    }

    /** The calls take turns, so that the load of the machine affects them alike. */
    private static void measure(String name, Dynamo dynamo) {
        Store<String> values = dynamo.store("values", Codec.utf8(), Reconciler.siblings());
        Claims claims = Claims.open(dynamo, "claims");
        List<Consumer<String>> calls = List.of(
                key -> claims.claim(key, "owner"),
                key -> values.put(key, "owner"),
                key -> values.put("blind " + key, "owner", Context.none()));
        long[][] nanos = new long[calls.size()][KEYS];
        for (int key = -WARM_UP; key < KEYS; key++) {
            for (int call = 0; call < calls.size(); call++) {
                long start = System.nanoTime();
                calls.get(call).accept(name + key);
                nanos[call][Math.max(0, key)] = System.nanoTime() - start;
            }
        }
        double claim = mean(nanos[0]);
        System.out.printf(
                Locale.ROOT,
                "%s: claim %.2f ms, %.1f times a put, %.1f times a put without a read%n",
                name,
                claim / 1e6,
                claim / mean(nanos[1]),
                claim / mean(nanos[2]));
    }

    private static double mean(long[] nanos) {
        return Arrays.stream(nanos).average().orElseThrow();
    }
}
