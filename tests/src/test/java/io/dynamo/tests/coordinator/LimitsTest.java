package io.dynamo.tests.coordinator;

import static io.dynamo.tests.handoff.HintsTest.hint;
import static io.dynamo.tests.handoff.HintsTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator enforces the limits of a store, but never refuses a write that shrinks the record. */
class LimitsTest {

    @Test
    void siblings_atTheCap_onlyGrowthIsRefused() {
        try (TestCluster cluster =
                TestCluster.of(3, "limits.siblings-max", "3", "advanced.limits.siblings-warn", "2")) {
            List<Context> writeResults = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                writeResults.add(
                        cluster.text("a").put("k", "v" + i, Context.none()).context());
            }

            assertThatThrownBy(() -> cluster.text("a").put("k", "v3", Context.none()))
                    .isInstanceOfSatisfying(
                            LimitExceededException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                    .hasMessageContaining("limits.siblings-max is 3");
            cluster.text("a").put("k", "w0", writeResults.get(0));
            assertThat(cluster.values("a", "k")).containsExactly("v1", "v2", "w0");
            cluster.text("a").delete("k", cluster.text("a").get("k").context());
            assertThat(cluster.text("a").get("k").value()).isEmpty();
        }
    }

    @Test
    void siblings_aboveTheCapByMerge_areNeitherDroppedNorUnwritable() {
        try (TestCluster cluster =
                TestCluster.of(3, "limits.siblings-max", "3", "advanced.limits.siblings-warn", "2")) {
            cluster.network.lose(message -> message.isBetween("a", "b"));
            List<Context> writeResults = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                writeResults.add(cluster.text("a")
                        .put("k", "a" + i, Context.none(), Option.w(1))
                        .context());
                cluster.network.lose(message -> message.touches("a"));
                cluster.text("b").put("k", "b" + i, Context.none(), Option.w(1));
            }
            cluster.network.heal();
            cluster.repair("k");
            assertThat(cluster.values("c", "k")).containsExactly("a0", "a1", "a2", "b0", "b1", "b2");

            assertThatThrownBy(() -> cluster.text("a").put("k", "more", Context.none()))
                    .isInstanceOf(LimitExceededException.class);
            cluster.text("a").put("k", "a3", writeResults.get(0), Option.w(3));
            assertThat(cluster.values("b", "k")).containsExactly("a1", "a2", "a3", "b0", "b1", "b2");
            cluster.text("b").put("k", "all", cluster.text("b").get("k").context(), Option.w(3));
            assertThat(cluster.values("a", "k")).containsExactly("all");
        }
    }

    @Test
    @Tag("deep")
    void siblings_aboveTheCap_surviveHandoffAndAntiEntropy() {
        String small =
                "limits.siblings-max 2 advanced.limits.siblings-warn 1 limits.value 1KiB limits.siblings-bytes 1KiB anti-entropy.interval 1m";
        try (TestCluster cluster = TestCluster.of(4, small.split(" "))) {
            String key = cluster.keyNotOn("d", 3);
            VersionSet large = write(1, "1").merge(write(2, "2".repeat(5_000))).merge(write(3, "3"));
            cluster.kill("b", "c");
            cluster.inject("a", "d", hint(key, large, "c"));
            assertThat(cluster.hints("d").count()).isEqualTo(1);

            cluster.start("c");
            cluster.link();
            assertThat(cluster.values("c", key)).as("handed over").hasSize(3);

            cluster.start("b");
            cluster.link();
            cluster.time.run(Duration.ofMinutes(3));
            assertThat(cluster.values("b", key)).as("compared").hasSize(3);
            assertThat(cluster.values("a", key)).as("compared").hasSize(3);
        }
    }

    @Test
    void record_atTheCap_onlyGrowthIsRefused() {
        try (TestCluster cluster = TestCluster.of(1, "limits.value", "1KiB", "limits.siblings-bytes", "4KiB")) {
            String large = "x".repeat(900);
            List<Context> writeResults = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                writeResults.add(
                        cluster.text("a").put("k", i + large, Context.none()).context());
            }
            assertThatThrownBy(() -> cluster.text("a").put("k", large, Context.none()))
                    .isInstanceOfSatisfying(
                            LimitExceededException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                    .hasMessageContaining("limits.siblings-bytes is 4096");

            cluster.text("a").put("k", "9" + large, writeResults.get(0));
            assertThat(cluster.values("a", "k"))
                    .as("replaced by one of its size")
                    .hasSize(4);
            cluster.text("a").put("k", large, cluster.text("a").get("k").context());
            assertThat(cluster.values("a", "k")).containsExactly(large);
        }
    }

    @Test
    void record_mergedBeyondItsLimit_reachesAllReplicas() {
        try (TestCluster cluster = withThreeFullSiblings()) {
            cluster.repair("k");

            for (String node : List.of("a", "b", "c")) {
                assertThat(cluster.values(node, "k")).hasSize(3);
            }
        }
    }

    @Test
    void record_mergedBeyondAFrame_isNotSentAndLosesNoSibling() {
        try (TestCluster cluster = withThreeFullSiblings()) {
            cluster.network.frameBytesMax = 8_000;

            cluster.repair("k");

            assertThat(cluster.values("b", "k")).hasSize(1);
            assertThat(cluster.text("a").get("k", Option.r(3)).siblings()).hasSize(3);
        }
    }

    /** Each of three replicas has accepted another value that fills the record. */
    private static TestCluster withThreeFullSiblings() {
        TestCluster cluster = TestCluster.of(3, "limits.value", "4KiB", "limits.siblings-bytes", "4KiB");
        cluster.network.lose(message -> true);
        for (String node : List.of("a", "b", "c")) {
            cluster.text(node).put("k", node.repeat(3_500), Context.none(), Option.w(1));
        }
        cluster.network.heal();
        return cluster;
    }

    @Test
    void valueOrKeyTooLarge_namesLimitAndSize() {
        try (TestCluster cluster = TestCluster.of(1, "limits.value", "1KiB", "limits.key", "16B")) {
            assertThatThrownBy(() -> cluster.text("a").put("k", "x".repeat(1025), Context.none()))
                    .isInstanceOf(LimitExceededException.class)
                    .hasMessageContaining("1025")
                    .hasMessageContaining("limits.value is 1024");
            assertThatThrownBy(() -> cluster.text("a").put("x".repeat(17), "v", Context.none()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("17 bytes")
                    .hasMessageContaining("16 bytes (limits.key)");
            assertThatThrownBy(() -> cluster.text("a").get(""))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("is empty");
            assertThatThrownBy(() -> cluster.text("a").put("\ud800", "v", Context.none()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("surrogate");
            cluster.text("a").put("x".repeat(16), "x".repeat(1024), Context.none());
        }
    }
}
