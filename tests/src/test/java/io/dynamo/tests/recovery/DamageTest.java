package io.dynamo.tests.recovery;

import static io.dynamo.tests.scripted.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.handoff.HintsTest;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with damaged storage reports it, and repairs it where that is safe (ADR 0040). */
class DamageTest {

    private static final int KEYS = 100;
    private static final Duration REPAIR = Duration.ofSeconds(5);

    private static TestCluster filled(int nodes, String... settings) {
        TestCluster cluster = TestCluster.of(nodes, settings);
        for (int i = 0; i < KEYS; i++) {
            cluster.text("a").put("k" + i, "value", Context.none());
        }
        cluster.time.run(SECOND);
        return cluster;
    }

    private static void damageFirst(TestEngine engine, KeySpace space) {
        engine.damage(space, engine.entries(space).get(0).getKey());
    }

    private static void assertWhole(TestCluster cluster, String id) {
        assertThat(cluster.node(id).health().problem()).isEmpty();
        assertThat(cluster.engine(id).entries(KeySpace.RECORDS)).hasSize(KEYS);
        assertThat(cluster.engine(id).entries(KeySpace.MERKLE)).hasSize(KEYS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RECORDS", "MERKLE"})
    void damagedEntry_comesBack(KeySpace space) {
        try (TestCluster cluster = filled(3)) {
            IntStream.range(0, KEYS).forEach(i -> cluster.text("c").get("k" + i));

            damageFirst(cluster.engine("c"), space);
            cluster.time.run(REPAIR);

            assertWhole(cluster, "c");
        }
    }

    @Test
    void rebuild_keepsTheRecordsBehindTheDamage_andRecoversOnlyItsPartition() {
        try (TestCluster cluster = filled(3, "cluster.partitions", "4")) {
            cluster.engine("a").failsReads = true;
            cluster.engine("b").failsReads = true;

            damageFirst(cluster.engine("c"), KeySpace.RECORDS);
            cluster.time.run(REPAIR);

            assertThat(cluster.engine("c").entries(KeySpace.RECORDS)).hasSize(KEYS - 1);
            assertThat(cluster.core("c")
                            .nodeHealth()
                            .recoveryProgress()
                            .orElseThrow()
                            .getPartitions())
                    .isEqualTo(1);
        }
    }

    @Test
    void failureThatIsNoDamage_dropsNothing_noNodeIsReady_andTheRepairIsTriedAgain() {
        try (TestCluster cluster = filled(3)) {
            cluster.engine("c").failsReads = true;
            damageFirst(cluster.engine("c"), KeySpace.RECORDS);
            cluster.time.run(REPAIR);

            assertThat(cluster.engine("c").entries(KeySpace.RECORDS)).hasSize(KEYS);
            assertThat(cluster.node("c").health().problem())
                    .contains("its storage is damaged", "the repair failed", "move the data directory away");
            assertThat(cluster.node("a").health().ready()).isFalse();

            cluster.engine("c").failsReads = false;
            cluster.time.run(Duration.ofMinutes(1));
            assertWhole(cluster, "c");
        }
    }

    @Test
    void ownStateDamaged_isNotRebuilt() {
        try (TestCluster cluster = filled(3)) {
            int entries = cluster.engine("c").entries(KeySpace.META).size();

            damageFirst(cluster.engine("c"), KeySpace.META);
            cluster.time.run(REPAIR);

            assertThat(cluster.node("c").health().problem()).contains("move the data directory away");
            assertThat(cluster.engine("c").entries(KeySpace.META)).hasSizeGreaterThanOrEqualTo(entries);
        }
    }

    @Test
    void storeWithOneCopy_nothingIsDropped() {
        try (TestCluster cluster =
                filled(3, "stores.scratch.n", "1", "stores.scratch.r", "1", "stores.scratch.w", "1")) {
            damageFirst(cluster.engine("c"), KeySpace.RECORDS);
            cluster.time.run(REPAIR);

            assertThat(cluster.node("c").health().problem()).contains("its storage is damaged", "no other copy");
        }
    }

    @Test
    void lostHint_isNoLongerCounted() {
        try (TestCluster cluster = TestCluster.of(4)) {
            cluster.engine("c").failsWrites = true;
            String key = cluster.keyNotOn("d", 3);
            cluster.inject("a", "d", HintsTest.hint(key, HintsTest.write(1, "one"), "c"));
            assertThat(cluster.hints("d").count()).isEqualTo(1);

            damageFirst(cluster.engine("d"), KeySpace.HINTS);
            cluster.time.run(REPAIR);

            assertThat(cluster.hints("d").count()).isZero();
            assertThat(cluster.hints("d").bytes()).isZero();
        }
    }
}
