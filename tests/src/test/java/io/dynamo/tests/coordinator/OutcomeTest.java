package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.node.BoundTransport;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.transport.InProcessNetwork;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.internal.runtime.SystemRuntime;
import io.dynamo.spi.Address;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.scripted.TestNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A failed write has the outcome NOT_APPLIED only if nothing was stored or sent. */
class OutcomeTest {

    @Test
    void put_replicasUnreachable_notAppliedBeforeMinting() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.kill("b", "c");
            cluster.awaitFailureDetection();

            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none()))
                    .isInstanceOfSatisfying(QuorumException.class, e -> {
                        assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        assertThat(e.required()).isEqualTo(2);
                        assertThat(e.replicas())
                                .extracting(answer -> answer.node())
                                .containsExactlyInAnyOrder("b", "c");
                        assertThat(e.replicas())
                                .allMatch(answer -> answer.status() == Status.UNREACHABLE)
                                .allMatch(answer -> !answer.detail().isEmpty());
                    });
            assertThat(cluster.held("a", "k").isEmpty()).isTrue();
            assertThat(cluster.engine("a").entries(KeySpace.RECORDS)).isEmpty();
            assertThat(cluster.network.sent(PutReplicaRequest.class)).isEmpty();
        }
    }

    @Test
    void put_acksLost_outcomeUnknownWithTheCausePerReplica() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.engine("b").failsWrites = true;
            cluster.network.lose(message -> message.touches("c"));

            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none()))
                    .isInstanceOfSatisfying(QuorumException.class, e -> {
                        assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
                        assertThat(e.acknowledged()).isEqualTo(1);
                        assertThat(e.writeId()).isPresent();
                        assertThat(e.replicas())
                                .extracting(answer -> answer.node() + " " + answer.status())
                                .containsExactlyInAnyOrder("a ACKNOWLEDGED", "b FAILED", "c NO_ANSWER");
                        assertThat(e.getMessage()).contains("the disk is full");
                    });
            assertThat(cluster.values("a", "k")).containsExactly("one");
        }
    }

    @Test
    void put_acknowledgementArrivesTwice_countsOnce() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.touches("c"));
            cluster.network.hold(message -> message.is(PutReplicaResponse.class));
            var put = cluster.text("a").async().put("k", "one", Context.none(), Option.w(3));
            cluster.time.run(Duration.ofMillis(10));

            cluster.network.deliverHeld(2);
            cluster.awaitFailureDetection();

            assertThat(put)
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            QuorumException.class,
                            e -> assertThat(e.acknowledged()).isEqualTo(2));
        }
    }

    @Test
    void forwardedPut_noCoordinatorAnswers_isMintedOnceByTheForwarder() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.lose(message -> message.is(CoordinatePutResponse.class));

            assertThat(cluster.text("d").put(key, "one", Context.none()).coordinator())
                    .isEqualTo("d");
            assertThat(cluster.text("a").get(key).siblings()).containsExactly("one");
        }
    }

    @Test
    void forwardedPut_allAnswersLost_isUnknown() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.lose(message -> message.is(CoordinatePutResponse.class)
                    || message.is(PutReplicaResponse.class)
                    || message.is(GetReplicaResponse.class));

            assertThatThrownBy(() -> cluster.text("d").put(key, "one", Context.none()))
                    .isInstanceOfSatisfying(QuorumException.class, e -> {
                        assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
                        assertThat(e.writeId()).isPresent();
                    });
            cluster.network.lose(message -> false);
            assertThat(cluster.text("a").get(key).value()).contains("one");
        }
    }

    @Test
    void forwardedPut_minted_thenRefusedElsewhere_isUnknown() {
        try (TestCluster cluster =
                TestCluster.of(4, "limits.siblings-max", "1", "advanced.limits.siblings-warn", "1")) {
            String key = cluster.keyNotOn("d", 3);
            String first = cluster.preferenceList(key).get(0);
            String second = cluster.preferenceList(key).get(1);
            cluster.network.lose(message -> message.touches(first));
            cluster.text(second).put(key, "there", Context.none());
            // The first coordinator is unaware of that and mints, but its answer is lost; the second one is full.
            cluster.network.lose(message ->
                    message.from().equals(first) || message.touches(first) && !message.is(CoordinatePutRequest.class));

            assertThatThrownBy(() -> cluster.text("d")
                            .put(key, "one", Context.none(), Option.w(1), Option.timeout(Duration.ofSeconds(2))))
                    .isInstanceOfSatisfying(
                            DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            assertThat(cluster.values(first, key)).as("it was minted").containsExactly("one");
        }
    }

    @Test
    void forwardedPut_minted_thenTooFewReplicasForTheSender_isUnknown() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.lose(message -> message.touches("d") && !message.touches("a")
                    || message.is(CoordinatePutResponse.class)
                    || message.is(GetReplicaResponse.class));
            cluster.awaitFailureDetection();

            assertThatThrownBy(() -> cluster.text("d").put(key, "one", Context.none(), Option.w(3)))
                    .isInstanceOfSatisfying(
                            QuorumException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            assertThat(cluster.values("a", key)).as("it was minted").containsExactly("one");
        }
    }

    @Test
    void forwardedPut_noCoordinatorReachable_isNotApplied() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("a", "b", "c");
            cluster.awaitFailureDetection();

            assertThatThrownBy(() -> cluster.text("d").put(key, "one", Context.none()))
                    .isInstanceOfSatisfying(QuorumException.class, e -> {
                        assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        assertThat(e.replicas()).allMatch(answer -> answer.status() == Status.UNREACHABLE);
                    });
        }
    }

    @Test
    void get_tooFewAnswers_reportsEachReplica() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<String> store = cluster.text("a");
            cluster.time.run(Duration.ofMillis(10));
            cluster.engine("b").failsReads = true;
            cluster.network.lose(message -> message.touches("c"));

            assertThatThrownBy(() -> store.get("k")).isInstanceOfSatisfying(QuorumException.class, e -> {
                assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                assertThat(e.replicas())
                        .extracting(answer -> answer.node() + " " + answer.status())
                        .containsExactlyInAnyOrder("a NOT_FOUND", "b FAILED", "c NO_ANSWER");
            });
        }
    }

    @Test
    void killedCoordinator_acknowledgedWriteIsFoundAfterItsRestart() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "one", Context.none());
            cluster.kill("a", "b", "c");
            cluster.start("a");
            cluster.start("b");
            cluster.start("c");
            cluster.link();

            assertThat(cluster.text("c").get("k").value()).contains("one");
        }
    }

    @Test
    void interruptedPut_unknownAndFlagKept() {
        DynamoConfig config = DynamoConfig.empty();
        SystemRuntime runtime = new SystemRuntime("a");
        TestEngine engine = new TestEngine();
        InProcessNetwork network = new InProcessNetwork();
        BoundTransport endpoint = new BoundTransport(network.transport(new Address("test", 0), runtime));
        NodeCore core = NodeCore.start(
                        SettingsReader.read(config).require(List.of()),
                        runtime,
                        engine,
                        endpoint,
                        new NodeCore.Host(1, false, false, Durability.SYNC))
                .join();
        try (EmbeddedNode node = new EmbeddedNode(core, runtime::close)) {
            Store<String> store = node.store("notes", TestCluster.TEXT, Reconciler.siblings());
            engine.holdsWrites = true;
            Thread.currentThread().interrupt();

            assertThatThrownBy(() -> store.put("k", "one", Context.none()))
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN))
                    .hasMessageContaining("interrupted");
            assertThat(Thread.interrupted()).as("the flag").isTrue();

            engine.releaseWrites();
            assertThat(store.get("k").value()).as("it went on").contains("one");
        }
    }

    @Test
    void forwardedPut_whoseCopyIsRejectedByTheRestartedCoordinator_mayHaveBeenApplied() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.lose(message -> message.is(CoordinatePutResponse.class));
            CompletableFuture<WriteResult> put = cluster.text("d")
                    .async()
                    .put(key, "one", Context.none(), Option.timeout(Duration.ofSeconds(8)))
                    .toCompletableFuture();
            cluster.time.run(Duration.ofMillis(5));
            TestNetwork.Sent forwarded =
                    cluster.network.sent(CoordinatePutRequest.class).get(0);

            cluster.kill(forwarded.to());
            cluster.start(forwarded.to());
            cluster.network.heal();
            cluster.network.repeat(forwarded);
            cluster.time.runUntil(put::isDone, Duration.ofSeconds(9));

            assertThat(cluster.network.sent(CoordinatePutRequest.class).get(1).message())
                    .as("the next coordinator learns that the write may exist")
                    .isInstanceOfSatisfying(
                            CoordinatePutRequest.class,
                            next -> assertThat(next.write().isRetry()).isTrue());
        }
    }
}
