package io.dynamo.tests.handoff;

import static io.dynamo.tests.handoff.HintsTest.hint;
import static io.dynamo.tests.handoff.HintsTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Hints are delivered to their primaries despite interruptions, and are deleted only then (Dynamo §4.6; traps T19, T20).
 */
class HandoffTest {

    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration LATER = Duration.ofSeconds(20);

    /** Gives fallback d a hint for the given primaries, which are down. */
    private static String held(TestCluster cluster, String... targets) {
        String key = cluster.keyNotOn("d", 3);
        cluster.kill(targets);
        cluster.inject("a", "d", hint(key, write(1, "one"), targets));
        assertThat(cluster.hints("d").count()).isEqualTo(1);
        return key;
    }

    private static boolean holdsNothing(TestCluster cluster, String id) {
        return cluster.engine(id).entries(KeySpace.HINTS).isEmpty();
    }

    @Test
    void hint_isDeliveredWhenItsTargetReturns() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "c");
            cluster.time.run(LATER);
            assertThat(holdsNothing(cluster, "d")).isFalse();

            cluster.start("c");
            cluster.link();

            assertThat(cluster.values("c", key)).as("at once").containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.hints("d").count()).isZero();
            assertThat(cluster.hints("d").bytes()).isZero();
            assertThat(cluster.hints("d").byTarget().get("c").oldestMillis()).isZero();
            assertThat(cluster.node("d").stats().handedOver()).isEqualTo(1);
        }
    }

    @Test
    @Tag("nightly")
    void overdueHint_goesToTheOtherPrimaries_andReachesItsTargetByAntiEntropy() {
        try (TestCluster cluster = TestCluster.of(4, "hints.max-age", "1h", "anti-entropy.interval", "1m")) {
            String key = held(cluster, "c");
            cluster.time.run(Duration.ofMinutes(59));
            assertThat(holdsNothing(cluster, "d")).isFalse();
            assertThat(cluster.values("a", key)).isEmpty();

            cluster.time.run(Duration.ofMinutes(3));

            assertThat(cluster.values("a", key)).containsExactly("one");
            assertThat(cluster.values("b", key)).containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.hints("d").bytes()).isZero();
            cluster.start("c");
            cluster.link();
            cluster.time.run(Duration.ofMinutes(3));
            assertThat(cluster.values("c", key)).containsExactly("one");
        }
    }

    @Test
    @Tag("nightly")
    void overdueHint_isKeptUntilAPrimaryHasIt() {
        try (TestCluster cluster = TestCluster.of(4, "hints.max-age", "1h", "anti-entropy.interval", "1m")) {
            String key = held(cluster, "c");
            cluster.kill("a", "b");
            cluster.time.run(Duration.ofHours(3));
            assertThat(holdsNothing(cluster, "d")).isFalse();

            cluster.start("b");
            cluster.link();
            cluster.time.run(Duration.ofMinutes(3));

            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.values("b", key)).containsExactly("one");
        }
    }

    @Test
    @Tag("nightly")
    void overdueHint_withAntiEntropyOff_isKept() {
        try (TestCluster cluster = TestCluster.of(4, "hints.max-age", "1h", "anti-entropy.interval", "off")) {
            held(cluster, "c");
            cluster.time.run(Duration.ofHours(3));
            assertThat(holdsNothing(cluster, "d")).isFalse();
        }
    }

    @Test
    void hint_survivesRestartOfItsFallback() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "c");
            cluster.kill("d");
            cluster.start("c");
            cluster.start("d");
            cluster.link();
            cluster.time.run(SOON);

            assertThat(cluster.values("c", key)).containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.hints("d").bytes()).isZero();
        }
    }

    @Test
    void hint_survivesRestartOfItsTarget_untilAcknowledged() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "c");
            cluster.network.lose(message -> message.is(PutReplicaResponse.class));
            cluster.start("c");
            cluster.link();
            cluster.time.run(SOON);
            assertThat(cluster.values("c", key)).containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).as("nobody said so").isFalse();

            cluster.kill("c");
            cluster.network.heal();
            cluster.start("c");
            cluster.link();
            cluster.time.run(LATER);

            assertThat(cluster.values("c", key)).as("merged, not added").containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).isTrue();
        }
    }

    @Test
    void writeDuringDelivery_isKeptAndDeliveredLater() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "c");
            cluster.network.hold(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            cluster.start("c");
            cluster.link();
            cluster.inject("a", "d", hint(key, write(2, "two"), "c"));

            cluster.network.deliverHeld(1);
            cluster.time.run(Duration.ofMillis(5));

            assertThat(cluster.values("c", key)).containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).as("two is not there yet").isFalse();
            cluster.time.run(SOON);
            assertThat(cluster.values("c", key)).containsExactly("one", "two");
            assertThat(holdsNothing(cluster, "d")).isTrue();
        }
    }

    @Test
    void hintWithTwoTargets_isDeletedWhenBothHaveIt() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "b", "c");
            cluster.start("c");
            cluster.time.run(LATER);

            assertThat(cluster.values("c", key)).containsExactly("one");
            assertThat(cluster.hints("d").byTarget().get("c").count()).isZero();
            assertThat(cluster.hints("d").byTarget().get("b").count()).isEqualTo(1);
            assertThat(holdsNothing(cluster, "d")).isFalse();

            cluster.start("b");
            cluster.link();
            cluster.time.run(SOON);
            assertThat(cluster.values("b", key)).containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).isTrue();
        }
    }

    @Test
    void hintWhoseDeletionFailed_isDeliveredAgain() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "c");
            cluster.start("c");
            cluster.engine("d").failsWrites = true;
            cluster.link();
            cluster.time.run(SOON);
            assertThat(cluster.values("c", key)).containsExactly("one");
            assertThat(holdsNothing(cluster, "d")).isFalse();
            assertThat(cluster.hints("d").count()).as("as on disk").isEqualTo(1);

            cluster.engine("d").failsWrites = false;
            cluster.time.run(LATER);

            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.hints("d").bytes()).isZero();
            assertThat(cluster.values("c", key)).containsExactly("one");
        }
    }

    @Test
    void handoff_keepsItsRateLimit() {
        try (TestCluster cluster = TestCluster.of(4, "hints.rate", "1KiB")) {
            String key = held(cluster, "c");
            List<String> keys = new ArrayList<>(List.of(key));
            for (int i = 2; i <= 12; i++) {
                keys.add(cluster.keyNotOn("d", 3, "more" + i));
                cluster.inject("a", "d", hint(keys.get(i - 1), write(i, "x".repeat(1_000)), "c"));
            }
            cluster.start("c");
            cluster.link();
            cluster.time.run(Duration.ofSeconds(6));

            assertThat(cluster.node("d").stats().handedOver()).isBetween(2L, 7L);
            cluster.time.run(LATER);
            assertThat(cluster.node("d").stats().handedOver()).isEqualTo(12);
            assertThat(holdsNothing(cluster, "d")).isTrue();
        }
    }

    @Test
    void primariesChangeMidRound_nextPrimariesGetTheRemainingHints() {
        try (TestCluster cluster = TestCluster.of(4, "hints.rate", "1KiB")) {
            held(cluster, "c");
            for (int i = 2; i <= 12; i++) {
                String key = cluster.keyNotOn("d", 3, "more" + i);
                cluster.inject("a", "d", hint(key, write(i, "x".repeat(1_000)), "c"));
            }
            cluster.start("c");
            cluster.link();
            cluster.time.run(SOON);

            cluster.node("a").admin().change(MembershipChange.replace("c", "x"));
            cluster.time.run(SOON);
            long left = cluster.hints("d").count();
            cluster.time.run(LATER);

            assertThat(left).isPositive();
            assertThat(cluster.hints("d").count()).as("x has not started yet").isEqualTo(left);
        }
    }

    @Test
    @Tag("deep")
    void targetFailsMidRound_remainingHintsAreNotRead() {
        try (TestCluster cluster = TestCluster.of(4, "cluster.partitions", "4")) {
            String key = held(cluster, "c");
            for (int i = 2; i <= 1_000; i++) {
                cluster.inject("a", "d", hint(cluster.keyNotOn("d", 3, "more" + i + "-"), write(i, "x"), "c"));
            }
            assertThat(cluster.hints("d").count()).isEqualTo(1_000);
            cluster.network.refuse(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            cluster.start("c");
            cluster.engine("d").entriesRead = 0;
            cluster.link();
            cluster.time.run(SOON);

            assertThat(cluster.engine("d").entriesRead)
                    .as("about a page of a lane")
                    .isLessThan(4 * 100);
            cluster.network.heal();
            cluster.time.run(LATER);
            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.values("c", key)).containsExactly("one");
        }
    }

    @Test
    void acknowledgementToAnEarlierIncarnation_isIgnored() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = held(cluster, "c");
            cluster.network.hold(message -> message.is(PutReplicaResponse.class));
            cluster.start("c");
            cluster.link();
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            cluster.restart("d");

            cluster.network.deliverHeld(1);
            cluster.time.run(Duration.ofMillis(5));
            assertThat(holdsNothing(cluster, "d"))
                    .as("asked for by nobody who lives")
                    .isFalse();

            cluster.network.heal();
            cluster.time.run(LATER);
            assertThat(holdsNothing(cluster, "d")).isTrue();
            assertThat(cluster.values("c", key)).containsExactly("one");
        }
    }

    @Test
    void close_doesNotWaitForTargets() {
        try (TestCluster cluster = TestCluster.of(4)) {
            held(cluster, "c");
            cluster.network.lose(message -> message.to().equals("c") && message.is(PutReplicaRequest.class));
            cluster.start("c");
            cluster.link();
            long before = cluster.time.nowNanos();

            cluster.stop("d");

            assertThat(Duration.ofNanos(cluster.time.nowNanos() - before)).isLessThan(Duration.ofMillis(100));
            assertThat(holdsNothing(cluster, "d")).isFalse();
        }
    }

    /**
     * A returning member gets few large records at a time, because the sender keeps them in memory until they are
     * acknowledged.
     */
    @Test
    @Tag("deep")
    void largeHints_toASlowTarget_stayWithinTheMemoryLimit() {
        try (TestCluster cluster = TestCluster.of(3, "advanced.background.bytes", "8MiB", "hints.rate", "1GiB")) {
            cluster.kill("c");
            cluster.awaitFailureDetection();
            for (int i = 0; i < 40; i++) {
                cluster.text("a").put("k" + i, "x".repeat(1_000_000), Context.none());
            }
            cluster.network.lose(message ->
                    message.is(PutReplicaResponse.class) && message.from().equals("c"));
            int before = cluster.network.sent(PutReplicaRequest.class).size();
            cluster.start("c");
            cluster.time.run(Duration.ofSeconds(3));

            long records = cluster.network.sent(PutReplicaRequest.class).stream()
                    .skip(before)
                    .filter(sent -> sent.from().equals("a") && sent.to().equals("c"))
                    .map(sent -> new String(((PutReplicaRequest) sent.message()).key(), StandardCharsets.UTF_8))
                    .distinct()
                    .count();
            assertThat(records).isBetween(1L, 9L);

            cluster.network.heal();
            cluster.time.run(Duration.ofMinutes(1));
            assertThat(cluster.values("c", "k0")).hasSize(1);
            assertThat(cluster.values("c", "k39")).hasSize(1);
        }
    }
}
