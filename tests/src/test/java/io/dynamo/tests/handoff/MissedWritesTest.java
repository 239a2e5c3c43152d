package io.dynamo.tests.handoff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.QuorumException;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.metrics.NodeMetrics;
import io.dynamo.proto.MemberStatus;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If no fallback is available, a primary records which other primaries missed a write (Dynamo §4.6; traps T19, T20). */
class MissedWritesTest {

    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration LATER = Duration.ofSeconds(20);

    private static long missedWrites(TestCluster cluster, String id, String target) {
        return cluster.hints(id).missedBy(target);
    }

    /** Three nodes, three replicas; c is down, and a has written a key. */
    private static TestCluster owing(String... settings) {
        TestCluster cluster = TestCluster.of(3, settings);
        cluster.kill("c");
        cluster.awaitFailureDetection();
        cluster.text("a").put("k", "one", Context.none());
        return cluster;
    }

    @Test
    void missedWrite_isDeliveredWhenItsPrimaryReturns() {
        try (TestCluster cluster = owing()) {
            assertThat(missedWrites(cluster, "a", "c")).isEqualTo(1);
            assertThat(missedWrites(cluster, "b", "c"))
                    .as("it did not write it")
                    .isZero();
            cluster.time.run(LATER);
            assertThat(missedWrites(cluster, "a", "c")).isEqualTo(1);

            cluster.start("c");
            cluster.link();

            assertThat(cluster.values("c", "k")).as("at once").containsExactly("one");
            assertThat(missedWrites(cluster, "a", "c")).isZero();
            assertThat(cluster.hints("a").missedWrites().bytes()).isZero();
            assertThat(cluster.node("a").stats().handedOver()).isEqualTo(1);
            assertThat(cluster.engine("a").entries(KeySpace.HINTS))
                    .as("only noted")
                    .isEmpty();
        }
    }

    @Test
    void keyWrittenTwice_isOneMissedWrite_andTheCurrentRecordIsSent() {
        try (TestCluster cluster = owing()) {
            cluster.text("a").put("k", "two", Context.none());
            cluster.text("a").put("other", "x", Context.none());
            assertThat(missedWrites(cluster, "a", "c")).isEqualTo(2);
            int before = cluster.network.sent(PutReplicaRequest.class).size();

            cluster.start("c");
            cluster.link();

            assertThat(cluster.values("c", "k")).containsExactly("one", "two");
            assertThat(cluster.network.sent(PutReplicaRequest.class)).hasSize(before + 2);
            assertThat(missedWrites(cluster, "a", "c")).isZero();
        }
    }

    @Test
    void writeDuringTheHandoff_staysAMissedWrite() {
        try (TestCluster cluster = owing()) {
            cluster.network.hold(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            cluster.start("c");
            cluster.link();
            cluster.text("a").put("k", "two", Context.none());
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            // The second write counts as missed once its late answers are no longer awaited.
            cluster.time.run(Duration.ofMillis(100));
            cluster.network.deliverHeld(1);
            cluster.time.run(Duration.ofMillis(5));
            assertThat(missedWrites(cluster, "a", "c"))
                    .as("two may not be there yet")
                    .isEqualTo(1);

            cluster.network.heal();
            cluster.time.run(LATER);
            assertThat(cluster.values("c", "k")).containsExactly("one", "two");
            assertThat(missedWrites(cluster, "a", "c")).isZero();
        }
    }

    @Test
    void lostAcknowledgement_leavesTheMissedWrite() {
        try (TestCluster cluster = owing()) {
            cluster.network.lose(message ->
                    message.is(PutReplicaResponse.class) && message.from().equals("c"));
            cluster.start("c");
            cluster.link();
            cluster.time.run(SOON);
            assertThat(cluster.values("c", "k")).containsExactly("one");
            assertThat(missedWrites(cluster, "a", "c")).as("nobody said so").isEqualTo(1);

            cluster.network.heal();
            cluster.time.run(LATER);
            assertThat(missedWrites(cluster, "a", "c")).isZero();
            assertThat(cluster.values("c", "k")).as("merged, not added").containsExactly("one");
        }
    }

    @Test
    void targetFailsMidRound_remainingRecordsAreNotRead() {
        try (TestCluster cluster = owing("cache.bytes", "0B")) {
            for (int i = 0; i < 600; i++) {
                cluster.text("a").put("more" + i, "x", Context.none());
            }
            cluster.network.refuse(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            cluster.engine("a").reads = 0;

            cluster.start("c");
            cluster.link();
            cluster.time.run(SOON);

            assertThat(cluster.engine("a").reads).as("about a page of a lane").isLessThan(4 * 100);
            assertThat(missedWrites(cluster, "a", "c")).isEqualTo(601);
            cluster.network.heal();
            cluster.time.run(LATER);
            assertThat(missedWrites(cluster, "a", "c")).isZero();
        }
    }

    @Test
    void unreadableRecords_areTriedOnePageAtATime() {
        try (TestCluster cluster = owing("cache.bytes", "0B")) {
            for (int i = 0; i < 600; i++) {
                cluster.text("a").put("more" + i, "x", Context.none());
            }
            for (var entry : cluster.engine("a").entries(KeySpace.RECORDS)) {
                cluster.engine("a")
                        .write(
                                new WriteBatch().put(KeySpace.RECORDS, entry.getKey(), new byte[9]),
                                Durability.SYNC,
                                failure -> {});
            }

            cluster.start("c");
            cluster.link();

            assertThat(missedWrites(cluster, "a", "c"))
                    .as("the rest comes later")
                    .isPositive();
            cluster.time.run(LATER);
            assertThat(missedWrites(cluster, "a", "c")).isZero();
        }
    }

    @Test
    void manyVanishedRecords_doNotBlockTheOthers() {
        try (TestCluster cluster = owing("cache.bytes", "0B")) {
            for (int i = 0; i < 600; i++) {
                cluster.text("a").put("more" + i, "x", Context.none());
            }
            List<Map.Entry<byte[], byte[]>> all = cluster.engine("a").entries(KeySpace.RECORDS);
            all.subList(0, all.size() - 1)
                    .forEach(entry -> cluster.engine("a")
                            .write(
                                    new WriteBatch().delete(KeySpace.RECORDS, entry.getKey()),
                                    Durability.SYNC,
                                    failure -> {}));

            cluster.start("c");
            cluster.link();

            assertThat(missedWrites(cluster, "a", "c")).as("at once").isZero();
            assertThat(cluster.engine("c").entries(KeySpace.RECORDS)).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreadableRecord_isLeftToAntiEntropy(boolean isCorrupt) {
        try (TestCluster cluster = owing("cache.bytes", "0B", "anti-entropy.interval", "30s")) {
            cluster.engine("a").failsReads = !isCorrupt;
            if (isCorrupt) {
                byte[] key =
                        cluster.engine("a").entries(KeySpace.RECORDS).get(0).getKey();
                cluster.engine("a")
                        .write(new WriteBatch().put(KeySpace.RECORDS, key, new byte[9]), Durability.SYNC, e -> {});
            }
            cluster.start("c");
            cluster.time.run(LATER);
            assertThat(missedWrites(cluster, "a", "c")).isZero();

            cluster.engine("a").failsReads = false;
            cluster.time.run(Duration.ofMinutes(2));
            assertThat(cluster.values("c", "k")).containsExactly("one");
        }
    }

    @Test
    void slowReplica_hasNoMissedWrites() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.slow(message -> message.touches("c"), 20_000_000);
            cluster.text("a").put("k", "one", Context.none());
            cluster.time.run(SOON);
            assertThat(missedWrites(cluster, "a", "c")).isZero();
            assertThat(cluster.network.sent(PutReplicaRequest.class)).hasSize(2);
        }
    }

    @Test
    void failedButStoredWrite_isAMissedWrite() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.from().equals("a"));
            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none()))
                    .isInstanceOf(QuorumException.class);
            assertThat(cluster.values("b", "k")).isEmpty();
            assertThat(missedWrites(cluster, "a", "b")).isEqualTo(1);
            assertThat(missedWrites(cluster, "a", "c")).isEqualTo(1);

            cluster.network.heal();
            cluster.time.run(LATER);
            assertThat(cluster.values("b", "k")).containsExactly("one");
            assertThat(cluster.values("c", "k")).containsExactly("one");
        }
    }

    @Test
    void hintedWrite_isNotAMissedWrite() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("c");
            cluster.awaitFailureDetection();
            String other = cluster.preferenceList(key).stream()
                    .filter(id -> !id.equals("c") && !id.equals("d"))
                    .findFirst()
                    .orElseThrow();
            cluster.text(other).put(key, "one", Context.none());
            cluster.time.run(SOON);
            assertThat(cluster.hints("d").waitingFor("c").count()).isEqualTo(1);
            assertThat(missedWrites(cluster, other, "c")).isZero();
        }
    }

    @Test
    void restart_forgetsMissedWrites_andAntiEntropyRepairsThem() {
        try (TestCluster cluster = owing()) {
            cluster.restart("a");
            assertThat(missedWrites(cluster, "a", "c")).isZero();
            cluster.start("c");
            cluster.link();
            cluster.time.run(SOON);
            assertThat(cluster.values("c", "k"))
                    .as("comparing is off in these tests")
                    .isEmpty();
            cluster.restart("a", "anti-entropy.interval", "5s");
            cluster.restart("c", "anti-entropy.interval", "5s");
            cluster.time.run(LATER);
            assertThat(cluster.values("c", "k")).containsExactly("one");
        }
    }

    @Test
    void viewAndMeters_showMissedWritesBesideHints() {
        try (TestCluster cluster = owing()) {
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            new NodeMetrics(cluster.node("a")).bindTo(registry);
            MemberStatus c = cluster.node("a").status().getMembersList().get(2);
            assertThat(c.getId()).isEqualTo("c");
            assertThat(c.getMissedWrites()).isEqualTo(1);
            assertThat(c.getHints()).isZero();
            assertThat(registry.get("dynamo.missed-writes.waiting")
                            .tag("target", "c")
                            .gauge()
                            .value())
                    .isEqualTo(1);
            assertThat(registry.get("dynamo.missed-writes.bytes").gauge().value())
                    .isPositive();
            assertThat(registry.get("dynamo.missed-writes.dropped")
                            .functionCounter()
                            .count())
                    .isZero();
        }
    }
}
