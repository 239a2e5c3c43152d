package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteResult;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A read returns all siblings, hedges, repairs stale replicas, and never reports an error as "not found" (Dynamo §4.5,
 * §5).
 */
class ReadTest {

    @Test
    void readRepair_staleReplicaIsBroughtUpToDate() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = cluster.text("a")
                    .put("k", "old", Context.none(), Option.w(3))
                    .context();
            cluster.network.lose(message -> message.to().equals("c") && message.is(PutReplicaRequest.class));
            cluster.text("a").put("k", "new", seen);
            cluster.network.heal();
            assertThat(cluster.values("c", "k")).containsExactly("old");

            assertThat(cluster.text("b").get("k", Option.askAll()).value()).contains("new");
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.held("c", "k")).isEqualTo(cluster.held("a", "k"));
            assertThat(cluster.node("b").stats().repairs()).isEqualTo(1);
        }
    }

    @Test
    void readRepair_coordinatorAndOthersStale_allConverge() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            for (String node : List.of("a", "b", "c")) {
                cluster.text(node).put("k", node, Context.none(), Option.w(1));
            }
            cluster.network.heal();

            assertThat(cluster.text("a").get("k", Option.r(3)).siblings()).containsExactlyInAnyOrder("a", "b", "c");
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.held("b", "k")).isEqualTo(cluster.held("a", "k"));
            assertThat(cluster.held("c", "k")).isEqualTo(cluster.held("a", "k"));
            assertThat(cluster.values("a", "k")).containsExactly("a", "b", "c");
        }
    }

    /** Most reads ask R replicas; a sample asks all N, only for read repair. */
    @Test
    void sampledRead_asksAllReplicasAndRepairsTheStaleOne() {
        try (TestCluster cluster = TestCluster.of(3, "advanced.read.repair-sample", "1.0")) {
            Context seen = cluster.text("a")
                    .put("k", "old", Context.none(), Option.w(3))
                    .context();
            cluster.network.lose(message -> message.to().equals("c") && message.is(PutReplicaRequest.class));
            cluster.text("a").put("k", "new", seen);
            cluster.network.heal();

            cluster.text("a").get("k", Option.r(1));
            assertThat(cluster.network.sent(GetReplicaRequest.class))
                    .as("a read of one replica is never sampled")
                    .isEmpty();
            assertThat(cluster.text("a").get("k").value()).contains("new");
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.network.sent(GetReplicaRequest.class))
                    .extracting(TestNetwork.Sent::to)
                    .containsExactlyInAnyOrder("b", "c");
            assertThat(cluster.held("c", "k")).isEqualTo(cluster.held("a", "k"));
            assertThat(cluster.node("a").stats().repairs()).isEqualTo(1);
        }
    }

    @Test
    void unsampledRead_asksNoMoreThanR() {
        try (TestCluster cluster = TestCluster.of(3, "advanced.read.repair-sample", "0")) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));

            cluster.text("a").get("k");
            cluster.time.run(TestCluster.SECOND);

            assertThat(cluster.network.sent(GetReplicaRequest.class)).hasSize(1);
        }
    }

    /** Dynamo §5: the write goes to the primary that answered reads fastest. */
    @Test
    void forwardedPut_isCoordinatedByTheNodeThatAnsweredFastest() {
        for (String fastest : List.of("a", "b", "c")) {
            try (TestCluster cluster = TestCluster.of(4)) {
                String key = cluster.keyNotOn("d", 3);
                cluster.network.slow(
                        message -> message.touches("d") && !message.touches(fastest),
                        Duration.ofMillis(3).toNanos());
                cluster.text("d").get(key, Option.askAll());
                cluster.time.run(TestCluster.SECOND);

                WriteResult result = cluster.text("d").put(key, "one", Context.none());

                assertThat(result.coordinator()).isEqualTo(fastest);
                assertThat(cluster.network.sent(CoordinatePutRequest.class))
                        .extracting(TestNetwork.Sent::to)
                        .containsExactly(fastest);
            }
        }
    }

    @Test
    void readOfEqualReplicas_repairsNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            int before = cluster.network.sent(PutReplicaRequest.class).size();

            cluster.repair("k");

            assertThat(cluster.network.sent(PutReplicaRequest.class)).hasSize(before);
        }
    }

    @Test
    void slowReplica_readIsHedged() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            List<String> others = cluster.preferenceList("k").stream()
                    .filter(node -> !node.equals("a"))
                    .toList();
            // There are no latencies yet, so the first primary in the list counts as no slower than the other.
            cluster.network.slow(
                    message -> message.touches(others.get(0)),
                    Duration.ofMillis(600).toNanos());
            long before = cluster.time.nowNanos();

            ReadResult<String> result = cluster.text("a").get("k", Option.trace());

            assertThat(result.value()).contains("one");
            assertThat(cluster.time.nowNanos() - before)
                    .isLessThan(Duration.ofMillis(201).toNanos());
            assertThat(result.trace().toString()).contains("hedge").contains(others.get(1) + " -> a ANSWER: VALUE");
        }
    }

    @Test
    void failedReplica_nextOneIsAskedAtOnce() {
        try (TestCluster cluster = TestCluster.of(3, "advanced.read.hedge.min", "200ms", "cache.bytes", "0B")) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            String first = cluster.preferenceList("k").get(0).equals("a")
                    ? cluster.preferenceList("k").get(1)
                    : cluster.preferenceList("k").get(0);
            cluster.engine(first).failsReads = true;
            long before = cluster.time.nowNanos();

            assertThat(cluster.text("a").get("k").value()).contains("one");
            assertThat(cluster.time.nowNanos() - before)
                    .isLessThan(Duration.ofMillis(10).toNanos());
        }
    }

    /** A read beside a full replica asks several at once, and replaces the first before it has asked the others. */
    @ParameterizedTest
    @CsvSource({"b, c", "c, b"})
    void failedLocalRead_besideAFullReplica_countsNoReplicaTwice(String full, String silent) {
        try (TestCluster cluster = TestCluster.of(3, "cache.bytes", "0B")) {
            cluster.engine(full).isFull = true;
            cluster.time.run(Duration.ofSeconds(2));
            cluster.text("a").put("k", "one", Context.none());
            cluster.engine("a").failsReads = true;
            cluster.network.lose(message -> message.to().equals(silent) && message.is(GetReplicaRequest.class));

            assertThatThrownBy(() -> cluster.text("a").get("k")).hasMessageContaining("1 of 2 needed answers");
        }
    }

    @Test
    void error_isNeverNotFound() {
        try (TestCluster cluster = TestCluster.of(3, "cache.bytes", "0B")) {
            cluster.text("a").put("k", "one", Context.none());
            for (String node : List.of("a", "b")) {
                cluster.engine(node).failsReads = true;
                for (int r = 1; r <= 3; r++) {
                    int answers = r;
                    assertThatThrownBy(() -> {
                                ReadResult<String> result = cluster.text(node).get("k", Option.r(3));
                                throw new AssertionError("read " + result + " with r = " + answers);
                            })
                            .isInstanceOfSatisfying(
                                    QuorumException.class,
                                    e -> assertThat(e.replicas())
                                            .noneMatch(answer -> answer.status() == Status.NOT_FOUND)
                                            .anyMatch(answer -> answer.status() == Status.FAILED
                                                    && answer.detail().contains("a bad block")));
                }
            }
            assertThat(cluster.text("c").get("k", Option.r(1)).value()).contains("one");
            cluster.engine("c").failsReads = true;
            assertThatThrownBy(() -> cluster.text("c").get("k", Option.r(1))).isInstanceOf(QuorumException.class);
            assertThatThrownBy(() -> cluster.text("a").put("k", "two", Context.none()))
                    .hasMessageContaining("a bad block");
        }
    }

    @Test
    void corruptRecord_isAnErrorNotAMissingKey() {
        try (TestCluster cluster = TestCluster.of(1, "cache.bytes", "0B")) {
            cluster.text("a").put("k", "one", Context.none());
            var entry = cluster.engine("a").entries(KeySpace.RECORDS).get(0);
            for (int at = 0; at < entry.getValue().length; at++) {
                byte[] flipped = entry.getValue().clone();
                flipped[at] ^= 4;
                cluster.engine("a")
                        .write(
                                new WriteBatch().put(KeySpace.RECORDS, entry.getKey(), flipped),
                                Durability.SYNC,
                                e -> {});

                assertThatThrownBy(() -> cluster.text("a").get("k"))
                        .as("byte " + at)
                        .isInstanceOf(QuorumException.class)
                        .hasMessageContaining("notes/k is corrupt");
            }
        }
    }

    @Test
    void valueTombstoneAndNotFound_areThreeAnswers() {
        try (TestCluster cluster = TestCluster.of(3)) {
            assertThat(answers(cluster)).containsOnly("NOT_FOUND");
            Context seen = cluster.text("a")
                    .put("k", "one", Context.none(), Option.w(3))
                    .context();
            assertThat(answers(cluster)).containsOnly("VALUE");
            cluster.text("a").delete("k", seen, Option.w(3));
            assertThat(answers(cluster)).containsOnly("TOMBSTONE");
        }
    }

    @Test
    void trace_namesTheVersionsThatEachMessageCarries() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.to().equals("a"));
            Trace put = cluster.text("b")
                    .put("k", "one", Context.none(), Option.trace())
                    .trace();
            cluster.network.heal();
            List<String> written = put.messages().get(0).versions();

            Trace get = cluster.text("a").get("k", Option.r(3), Option.trace()).trace();

            assertThat(written).hasSize(1);
            assertThat(get.messages()).hasSize(6).allSatisfy(message -> {
                boolean hasIt =
                        message.kind() == Trace.Kind.ANSWER && !message.from().equals("a");
                assertThat(message.versions()).isEqualTo(hasIt ? written : List.of());
            });
        }
    }

    private static List<String> answers(TestCluster cluster) {
        return cluster.text("a").get("k", Option.r(3), Option.trace()).trace().messages().stream()
                .filter(message -> message.kind() == Trace.Kind.ANSWER)
                .map(Trace.Message::detail)
                .toList();
    }

    @Test
    void missingOnTheFastestReplica_doesNotWinOverAValue() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.to().equals("a"));
            cluster.text("b").put("k", "one", Context.none());
            cluster.network.heal();

            assertThat(cluster.text("a").get("k").value()).as("R + W > N").contains("one");
        }
    }

    @Test
    void lostFrames_areResentWithinTheTimeout() {
        try (TestCluster cluster = TestCluster.of(3)) {
            int[] count = {0};
            cluster.network.lose(message -> count[0]++ < 4);

            cluster.text("a").put("k", "one", Context.none());

            count[0] = 0;
            assertThat(cluster.text("b").get("k").value()).contains("one");
        }
    }
}
