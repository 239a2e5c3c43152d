package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Expired and deleted values give their room back soon, however many they are. */
class ReclaimingTest {

    private static final Option BRIEF = Option.expiresAfter(Duration.ofSeconds(10));

    private static int records(TestCluster cluster, String node) {
        return cluster.engine(node).entries(KeySpace.RECORDS).size();
    }

    @Test
    void expiredValue_losesItsBytesWithinSeconds_evenIfAMemberIsDown() {
        try (TestCluster cluster = TestCluster.of(3, "anti-entropy.interval", "1d")) {
            cluster.text("a").put("k", "v", Context.none(), Option.w(3), BRIEF);
            cluster.kill("c");

            cluster.time.run(Duration.ofSeconds(9));
            assertThat(cluster.values("a", "k")).containsExactly("v");

            cluster.time.run(Duration.ofSeconds(3));
            assertThat(cluster.values("a", "k")).containsExactly("(deleted)");
            assertThat(cluster.values("b", "k")).containsExactly("(deleted)");
        }
    }

    @Test
    void expiredValue_losesItsBytes_evenIfAMemberWasNotHeardSinceTheStart() {
        try (TestCluster cluster = TestCluster.of(3, "anti-entropy.interval", "1d")) {
            cluster.text("a").put("k", "v", Context.none(), Option.w(3), BRIEF);
            cluster.kill("c");
            cluster.restart("a");

            cluster.time.run(Duration.ofSeconds(12));

            assertThat(cluster.values("a", "k")).containsExactly("(deleted)");
        }
    }

    @Test
    void clockFarAhead_onANodeThatHasHeardNobody_dropsNoValue() {
        try (TestCluster cluster = TestCluster.of(2, "anti-entropy.interval", "1d")) {
            cluster.text("a").put("k", "v", Context.none(), Option.expiresAfter(Duration.ofHours(1)));
            cluster.kill("a");
            cluster.kill("b");
            cluster.setClock("b", Duration.ofDays(30));
            cluster.start("b");

            cluster.time.run(Duration.ofMinutes(1));

            assertThat(cluster.values("b", "k")).containsExactly("v");
        }
    }

    @Test
    void clockFarAhead_dropsNoValue() {
        try (TestCluster cluster = TestCluster.of(3, "anti-entropy.interval", "1d")) {
            cluster.text("a").put("k", "v", Context.none(), Option.w(3), Option.expiresAfter(Duration.ofHours(1)));
            cluster.setClock("b", Duration.ofDays(30));
            cluster.restart("b");

            cluster.time.run(Duration.ofMinutes(1));

            assertThat(cluster.values("b", "k")).containsExactly("v");
        }
    }

    @Test
    @Tag("deep")
    void manyRoundsOfOnePartition_inSeveralStores_shareOneWait() {
        try (TestCluster cluster = TestCluster.of(2, "anti-entropy.interval", "1d", "cluster.partitions", "2")) {
            for (int i = 0; i < 3_000; i++) {
                cluster.node("a")
                        .store("s" + i % 3, TestCluster.TEXT, Reconciler.siblings())
                        .put("k" + i, "v", Context.none(), BRIEF);
            }
            assertThat(records(cluster, "b")).isEqualTo(3_000);

            // The minimum age, then one sweep that had begun with the first of them, and the next one.
            cluster.time.run(Duration.ofSeconds(60 + 2 * (5 + 22) + 1));

            assertThat(records(cluster, "a") + records(cluster, "b")).isZero();
        }
    }
}
