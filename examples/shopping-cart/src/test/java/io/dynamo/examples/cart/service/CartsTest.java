package io.dynamo.examples.cart.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/** Tests the service on real nodes, with a simulated network, disks and clock. Each repetition has its own seed. */
class CartsTest {
    private static final String CART = "family";

    private SimulatedCluster cluster;

    @BeforeEach
    void startCluster(RepetitionInfo run) {
        DynamoConfig config = DynamoConfig.empty().with("storage.engine", "rocksdb");
        cluster = SimulatedCluster.start(run.getCurrentRepetition(), 4, config);
    }

    @RepeatedTest(3)
    void additions_onBothSidesOfAPartition_merge() {
        cluster.isolate("c", "d");
        on("a").add(CART, "book", 1);
        on("c").add(CART, "book", 2);
        on("c").add(CART, "pen", 1);

        heal();

        assertThat(on("b").get(CART).siblings()).hasSize(2);
        assertThat(on("b").get(CART).items()).isEqualTo(Map.of("book", 3, "pen", 1));
    }

    @RepeatedTest(3)
    void removedItem_staysRemoved_althoughTheOtherSideStillHasIt() {
        on("a").add(CART, "lamp", 1);
        cluster.run(Duration.ofSeconds(1)); // the write reaches its third replica
        cluster.isolate("c", "d");
        on("a").remove(CART, "lamp");
        assertThat(on("c").add(CART, "book", 1).items()).containsOnlyKeys("book", "lamp");

        heal();

        assertThat(on("d").get(CART).items()).containsOnlyKeys("book");
    }

    @RepeatedTest(3)
    void crashOfAllNodes_losesNothing() {
        on("a").add(CART, "book", 1);

        cluster.ids().forEach(cluster::crash);
        heal();

        assertThat(on("d").get(CART).items()).isEqualTo(Map.of("book", 1));
    }

    private Carts on(String node) {
        return new Carts(cluster.open(node));
    }

    /** Reconnects and restarts the nodes, and gives them simulated time to synchronize. */
    private void heal() {
        cluster.heal();
        cluster.run(Duration.ofSeconds(30));
    }
}
