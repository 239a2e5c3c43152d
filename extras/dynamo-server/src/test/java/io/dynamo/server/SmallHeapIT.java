package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.core.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that bulk calls do not exhaust the heap of a server, even if their values together are larger than it. */
@Tag("nightly")
class SmallHeapIT {

    private static final int VALUE_BYTES = 1_000_000;
    private static final Option PATIENTLY = Option.timeout(Duration.ofSeconds(10));
    // A put is retried with its write id until its timeout, so the id must be remembered for longer.
    private static final String LONG_RETENTION = "write-id.retention=1m";

    @Test
    void concurrentScans_ofLargeValues_succeed(@TempDir Path directory) {
        try (Processes cluster = new Processes(directory, "cluster.partitions=16", LONG_RETENTION)) {
            cluster.bootstrap("a", "b", "c");
            cluster.awaitReady();
            try (DynamoClient client =
                    DynamoClient.connect(DynamoConfig.empty().with("client.seeds", cluster.address("a")))) {
                Store<Integer> sizes = sizes(client);
                // The first partition is empty, so every scan reads ahead into all the others.
                var entries = IntStream.range(0, 60)
                        .mapToObj(i -> "k" + i)
                        .filter(key -> Ring.partition(Ring.position(key.getBytes(StandardCharsets.UTF_8)), 16) > 0)
                        .map(key -> Map.entry(key, VALUE_BYTES / 2));
                sizes.putAll(entries, PATIENTLY);

                Supplier<Long> fiveScans = () -> IntStream.range(0, 5)
                        .filter(i -> sizes.scan("", PATIENTLY).findFirst().isPresent())
                        .count();
                var scans = Stream.generate(
                                () -> CompletableFuture.supplyAsync(fiveScans, task -> new Thread(task).start()))
                        .limit(32)
                        .toList();

                assertThat(scans).map(CompletableFuture::join).containsOnly(5L);
            }
            cluster.running()
                    .forEach(id -> assertThat(cluster.process(id).output()).doesNotContain("OutOfMemoryError"));
        }
    }

    private static Store<Integer> sizes(DynamoClient client) {
        return client.store(
                "large", Codec.of(size -> new byte[size], bytes -> bytes.length), Reconciler.lastWriteWins());
    }

    @Test
    void putAllAndGetAll_of200Megabytes_succeedOnHeapsOf192(@TempDir Path directory) {
        List<String> keys = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
        // Few partitions make large batches.
        try (Processes cluster = new Processes(directory, "cluster.partitions=8", LONG_RETENTION)) {
            cluster.bootstrap("a", "b", "c");
            cluster.awaitReady();
            try (DynamoClient client =
                    DynamoClient.connect(DynamoConfig.empty().with("client.seeds", cluster.address("a")))) {
                Store<Integer> sizes = sizes(client);

                var written = sizes.putAll(keys.stream().map(key -> Map.entry(key, VALUE_BYTES)), PATIENTLY);
                var read = sizes.getAll(keys, PATIENTLY);

                assertThat(written).isEqualTo(keys.size());
                assertThat(read.failures()).isEmpty();
                assertThat(keys)
                        .allSatisfy(
                                key -> assertThat(read.reads().get(key).value()).contains(VALUE_BYTES));
            }
            cluster.running()
                    .forEach(id -> assertThat(cluster.process(id).output()).doesNotContain("OutOfMemoryError"));
        }
    }
}
