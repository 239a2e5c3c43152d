package io.dynamo.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Data loss is reported for each store, whatever the N of the other stores. */
class LostStoresTest {

    @ParameterizedTest
    @CsvSource({
        "flags, 5, a b, false",
        "flags, 5, a b c, true",
        "orders, 2, a, false",
        "orders, 2, a b, true",
        "orders, 1, a, true",
        "orders, 4, a b c d, true"
    })
    void status_withASecondN_isUnhealthyExactlyIfKeysAreLost(String store, int n, String wiped, boolean isLost) {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("cluster.partitions", 16)
                .with("stores." + store + ".n", n);
        SimulatedCluster cluster = SimulatedCluster.start(1, 5, config);
        Store<String> orders = cluster.open("e").store("orders", Codec.utf8(), Reconciler.siblings());
        List<String> keys = IntStream.range(0, 50).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> orders.put(key, "paid"));
        cluster.run(Duration.ofSeconds(2));

        List.of(wiped.split(" ")).forEach(cluster::wipe);
        cluster.run(Duration.ofSeconds(5));
        cluster.endFaults();
        cluster.settle();
        cluster.run(Duration.ofSeconds(10));

        var status = cluster.await(cluster.open("e").admin().status(), Duration.ofSeconds(10));
        assertThat(keys.stream().anyMatch(key -> orders.get(key).value().isEmpty()))
                .isEqualTo(isLost);
        assertThat(status.getNodesList().stream().anyMatch(node -> node.getLostPartitions() > 0))
                .as("reported")
                .isEqualTo(isLost);
        assertThat(status.getHealthy()).isEqualTo(!isLost);
    }
}
