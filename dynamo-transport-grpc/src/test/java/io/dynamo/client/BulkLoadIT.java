package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With default limits of requests, {@code putAll} stores everything that the nodes have room for. */
@Tag("nightly")
class BulkLoadIT {

    @ParameterizedTest
    @CsvSource({"true, 200000, 100", "false, 200000, 100", "true, 200, 500000", "false, 200, 500000"})
    void putAll_ofManyOrLargeEntries_storesAll(boolean isClient, int count, int bytes) {
        try (Clusters nodes = Clusters.open(3, "storage.memory.max-bytes", "128MiB");
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            Store<byte[]> store = (isClient ? client : nodes.cluster().node("a"))
                    .store("loaded", Codec.bytes(), Reconciler.siblings());
            List<String> keys = IntStream.range(0, count).mapToObj(i -> "k" + i).toList();
            byte[] value = new byte[bytes];
            long start = System.nanoTime();

            long written = store.putAll(keys.stream().map(key -> Map.entry(key, value)));

            System.out.println(written + " entries in " + Duration.ofNanos(System.nanoTime() - start));
            assertThat(written).isEqualTo(count);
            assertThat(store.getAll(keys).reads().values().stream()
                            .filter(read -> read.siblings().size() == 1)
                            .count())
                    .isEqualTo(count);
            assertThat(store.scan("").count()).isEqualTo(count);
            assertThat(store.keys().count()).isEqualTo(count);
        }
    }
}
