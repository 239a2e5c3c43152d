package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Store;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node applies its limits to new writes only, so that a rolling restart can raise or lower them. */
class DifferentLimitsTest {

    private static final String[] LOW =
            "limits.key 16B limits.value 1KiB limits.siblings-bytes 1KiB limits.siblings-max 1 advanced.limits.siblings-warn 1"
                    .split(" ");
    private static final String KEY = "k".repeat(100);
    private static final List<String> VALUES = List.of("1".repeat(2_000), "2".repeat(2_000));

    @Test
    void nodeWithLowerLimits_storesAndServesLargerRecords() {
        try (TestCluster cluster = cluster(3)) {
            cluster.restart("c", LOW);

            exceedAllLimits(cluster, KEY, 3);

            assertHolds(cluster, "c", KEY);
            assertServes(cluster.text("c"));
        }
    }

    @Test
    void readRepair_byANodeWithLowerLimits_copiesLargerRecords() {
        try (TestCluster cluster = cluster(3)) {
            writeWithoutC(cluster);

            cluster.text("c").get(KEY, Option.askAll());
            cluster.time.run(TestCluster.SECOND);

            assertHolds(cluster, "c", KEY);
        }
    }

    @Test
    void antiEntropy_betweenNodesWithLowerLimits_copiesLargerRecords() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "4", "anti-entropy.interval", "5s")) {
            writeWithoutC(cluster);

            cluster.time.run(Duration.ofSeconds(20));

            assertHolds(cluster, "c", KEY);
        }
    }

    @Test
    void handoff_betweenNodesWithLowerLimits_deliversLargerRecords() {
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3, KEY);
            cluster.restart("d", LOW);
            cluster.kill("c");
            cluster.awaitFailureDetection();
            exceedAllLimits(cluster, key, 3);
            assertThat(cluster.hints("d").count()).isEqualTo(1);

            cluster.kill("a", "b");
            cluster.start("c", LOW);
            cluster.time.run(Duration.ofSeconds(10));

            assertHolds(cluster, "c", key);
        }
    }

    @Test
    void limitsLoweredOnAllNodes_largerRecordsAreRecoveredServedAndDeleted() {
        try (TestCluster cluster = cluster(3)) {
            exceedAllLimits(cluster, KEY, 3);
            List.of("a", "b", "c").forEach(node -> cluster.restart(node, LOW));

            cluster.kill("c");
            cluster.changeEngine("c", new TestEngine());
            cluster.start("c", LOW);
            cluster.time.run(Duration.ofSeconds(20));

            assertHolds(cluster, "c", KEY);
            Store<String> store = cluster.text("c");
            assertServes(store);
            Context seen = store.get(KEY).context();
            assertThatThrownBy(() -> store.put(KEY, "small", seen)).hasMessageContaining("limits.key");
            store.delete(KEY, seen);
            assertThat(store.get(KEY).siblings()).isEmpty();
        }
    }

    @Test
    void forwardedWrite_hasTheSizeLimitsOfItsOrigin_andTheSiblingLimitsOfItsCoordinator() {
        try (TestCluster cluster = cluster(4)) {
            List.of("a", "b", "c").forEach(node -> cluster.restart(node, LOW));
            String key = cluster.keyNotOn("d", 3, KEY);

            cluster.text("d").put(key, VALUES.get(0), Context.none(), Option.w(3));

            assertThatThrownBy(() -> cluster.text("d").put(key, "second", Context.none()))
                    .isInstanceOfSatisfying(
                            LimitExceededException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                    .hasMessageContaining("limits.siblings-max is 1");
            assertThat(cluster.values("a", key)).containsExactly(VALUES.get(0));
        }
    }

    private static TestCluster cluster(int nodes) {
        return TestCluster.of(nodes, "cluster.partitions", "4");
    }

    /** Lowers the limits of all nodes afterwards. The restarts make a and b forget that c has missed the writes. */
    private static void writeWithoutC(TestCluster cluster) {
        cluster.kill("c");
        exceedAllLimits(cluster, KEY, 2);
        cluster.kill("a", "b");
        List.of("a", "b", "c").forEach(node -> cluster.start(node, LOW));
        cluster.link();
        assertThat(cluster.values("c", KEY)).isEmpty();
    }

    private static void exceedAllLimits(TestCluster cluster, String key, int w) {
        VALUES.forEach(value -> cluster.text("a").put(key, value, Context.none(), Option.w(w)));
    }

    private static void assertHolds(TestCluster cluster, String node, String key) {
        assertThat(cluster.values(node, key)).containsExactlyInAnyOrderElementsOf(VALUES);
    }

    private static void assertServes(Store<String> store) {
        assertThat(store.get(KEY).siblings()).hasSameSizeAs(VALUES);
        assertThat(store.getAll(List.of(KEY)).failures()).isEmpty();
        assertThat(store.scan("")).hasSize(1);
        assertThat(store.scan("", Option.after(KEY))).isEmpty();
    }
}
