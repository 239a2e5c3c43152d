package io.dynamo.tests.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.WriteResult;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * A lane queues a limited number of requests from other nodes. Beyond that, reads are rejected and writes are resent.
 */
class LaneQueueTest {

    /** The running task counts as well. */
    private static final int QUEUE = 16;

    // As many writes as a node sends at once when it has just started.
    private static final int SENT = 16;
    private static final int TURNED_AWAY = SENT - (QUEUE - 1);

    /** A traced call joins no batch, and so has its own messages. */
    private static final Option ALONE = Option.trace();

    private static TestCluster cluster(int nodes) {
        return TestCluster.of(
                nodes,
                "limits.lane-queue",
                String.valueOf(QUEUE),
                "limits.in-flight",
                String.valueOf(SENT),
                "advanced.read.hedge.min",
                "200ms");
    }

    @Test
    void waits_ofThisNodeOrAnother_takeAQuarterOfTheQueue() {
        try (TestCluster cluster = cluster(1)) {
            List<CompletableFuture<CausalContext>> waits = new ArrayList<>();
            cluster.engine("a").duringNextRead(() -> waits.addAll(waits(cluster, "a", "k")));
            cluster.text("a").get("k");

            assertThat(waits)
                    .filteredOn(CompletableFuture::isCompletedExceptionally)
                    .hasSize(SENT - (QUEUE / 4 - 1));
        }
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.hold(message -> message.is(PollKeyRequest.class));
            waits(cluster, "d", key);
            String primary = cluster.network.sent(PollKeyRequest.class).get(0).to();
            whileBusy(cluster, primary, key, 1);
            cluster.time.run(Duration.ofMillis(5));

            assertThat(cluster.node(primary).core().longPollCount()).isEqualTo(QUEUE / 4 - 1);
        }
    }

    @Test
    void waits_thatEndTogether_leaveRoomForWrites() {
        try (TestCluster cluster = cluster(2)) {
            var waits = waits(cluster, "a", "k");
            cluster.network.hold(message -> isRequest(message, "a", PutReplicaRequest.class));
            cluster.text("b").async().put("k", "v", Context.none());
            cluster.engine("a").duringNextRead(() -> {
                waits.forEach(wait -> wait.cancel(false));
                cluster.network.deliverHeld(1);
            });
            cluster.text("a").get("k", Option.r(1));

            assertThat(cluster.node("a").stats().dropped()).isZero();
        }
    }

    private static List<CompletableFuture<CausalContext>> waits(TestCluster cluster, String id, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return send(i -> cluster.node(id)
                .core()
                .requests()
                .awaitChange("notes", bytes, CausalContext.EMPTY, 5_000_000_000L, false));
    }

    @Test
    void read_laneIsFull_isRefusedAndAnotherReplicaAsked() {
        try (TestCluster cluster = cluster(3)) {
            String key = keyThatBReadsFrom(cluster, "a");
            cluster.network.hold(message -> isRequest(message, "a", GetReplicaRequest.class));
            List<CompletableFuture<ReadResult<String>>> results =
                    send(i -> cluster.text("b").async().get(key, ALONE));
            whileBusy(cluster, "a", key, 1);

            cluster.time.run(Duration.ofMillis(5));

            assertThat(results).as("long before any hedge").allMatch(CompletableFuture::isDone);
            assertThat(results).noneMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(cluster.network.sent(Rejection.class))
                    .hasSize(TURNED_AWAY)
                    .allSatisfy(sent -> {
                        Rejection rejection = (Rejection) sent.message();
                        assertThat(rejection.reason()).isEqualTo(Rejection.Reason.OVERLOADED);
                        assertThat(rejection.detail()).contains("limits.lane-queue");
                    });
            assertThat(cluster.network.sent(GetReplicaResponse.class))
                    .filteredOn(sent -> sent.from().equals("a"))
                    .hasSize(SENT - TURNED_AWAY);
            assertThat(cluster.node("a").stats().shed()).isEqualTo(TURNED_AWAY);
        }
    }

    @Test
    void replicaWrite_laneIsFull_isDroppedAndResent() {
        try (TestCluster cluster = cluster(2)) {
            cluster.network.hold(message -> isRequest(message, "a", PutReplicaRequest.class));
            List<CompletableFuture<WriteResult>> puts =
                    send(i -> cluster.text("b").async().put("k", "v" + i, Context.none(), ALONE));
            whileBusy(cluster, "a", "k", 1);

            cluster.time.run(Duration.ofMillis(5));
            assertThat(puts).filteredOn(CompletableFuture::isDone).hasSize(SENT - TURNED_AWAY);
            cluster.time.run(Duration.ofMillis(300));

            assertThat(puts).allMatch(CompletableFuture::isDone);
            assertThat(puts).noneMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(cluster.network.sent(Rejection.class)).isEmpty();
            assertThat(cluster.node("a").stats().dropped()).isEqualTo(TURNED_AWAY);
        }
    }

    @Test
    void burst_ofLargeValues_isSentInPartsThatFitTheTransportsQueue() {
        String value = "x".repeat(1_000_000);
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.network.hold(message -> isRequest(message, "a", PutReplicaRequest.class));
            var puts = send(i -> cluster.text("b").async().put("k" + i, value, Context.none()));
            cluster.time.run(Duration.ofMillis(5));

            assertThat(cluster.network.sent(PutReplicaRequest.class)).hasSize(5);
            for (int round = 0; round < 4; round++) {
                cluster.network.deliverHeld(1);
                cluster.network.hold(message -> isRequest(message, "a", PutReplicaRequest.class));
                cluster.time.run(Duration.ofMillis(5));
            }
            assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        }
    }

    @Test
    void replicaWrites_ofLargeValues_areLimitedInBytes() {
        String value = "x".repeat(1_000_000);
        int fitting = (int) (OperationLimit.BYTES_MAX / value.length());
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.network.hold(message -> isRequest(message, "a", PutReplicaRequest.class));
            CompletionStage<WriteResult> put = cluster.text("b").async().put("k", value, Context.none());
            whileBusy(cluster, "a", "k", fitting + 5);
            cluster.time.run(Duration.ofMillis(5));

            assertThat(cluster.node("a").stats().dropped()).isBetween(4L, 6L);
            assertThat(put).isCompleted();
        }
    }

    @Test
    void forwardedWrite_laneIsFull_isDroppedAndMintedOnce() {
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.hold(message -> message.is(CoordinatePutRequest.class));
            List<CompletableFuture<WriteResult>> puts =
                    send(i -> cluster.text("d").async().put(key, "v" + i, Context.none(), ALONE));
            String coordinator =
                    cluster.network.sent(CoordinatePutRequest.class).get(0).to();
            // Each frame arrives twice. For some writes only one copy is queued, and the other must not be refused.
            whileBusy(cluster, coordinator, key, 2);

            cluster.time.run(Duration.ofMillis(300));

            assertThat(puts).allMatch(CompletableFuture::isDone);
            assertThat(puts).noneMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(cluster.network.sent(Rejection.class)).isEmpty();
            assertThat(cluster.node(coordinator).stats().dropped()).isEqualTo(2 * SENT - (QUEUE - 1));
            cluster.repair(key);
            assertThat(cluster.values("a", key)).hasSize(SENT);
        }
    }

    @Test
    void write_timeoutPassesInTheQueue_isNotBegun() {
        try (TestCluster cluster = cluster(1)) {
            List<CompletionStage<WriteResult>> puts = new ArrayList<>();
            cluster.engine("a").duringNextRead(() -> {
                puts.add(cluster.text("a").async().put("k", "v", Context.none(), Option.timeout(Duration.ofMillis(5))));
                cluster.time.run(Duration.ofMillis(6));
            });
            cluster.held("a", cluster.keyNextTo("k"));

            cluster.time.run(Duration.ofMillis(5));

            assertThatThrownBy(() -> puts.get(0).toCompletableFuture().getNow(null))
                    .cause()
                    .isInstanceOfSatisfying(
                            OverloadedException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(cluster.text("a").get("k").value()).isEmpty();
        }
    }

    @Test
    void answers_beyondTheLimitOfOperations_areDropped() {
        try (TestCluster cluster = cluster(2)) {
            cluster.network.hold(message -> isRequest(message, "a", GetReplicaResponse.class));
            CompletableFuture<ReadResult<String>> result =
                    cluster.text("a").async().get("k").toCompletableFuture();
            cluster.time.run(Duration.ofMillis(1));

            whileBusy(cluster, "a", "k", 50);

            cluster.time.run(Duration.ofMillis(5));
            assertThat(result).isCompleted();
            assertThat(cluster.node("a").stats().dropped()).isEqualTo(50 - (QUEUE + SENT - 1));
        }
    }

    @Test
    void heartbeats_controlLaneIsFull_areDropped() {
        try (TestCluster cluster = cluster(2)) {
            cluster.network.hold(message -> isRequest(message, "a", Heartbeat.class));
            cluster.time.run(Duration.ofMillis(1_100));
            // The control lane is busy while it sends its answer to the next heartbeat.
            cluster.network.hold(message -> {
                if (message.from().equals("a") && message.is(HeartbeatResponse.class)) {
                    cluster.network.deliverHeld(50);
                }
                return false;
            });

            cluster.time.run(Duration.ofMillis(1_100));

            assertThat(cluster.node("a").stats().dropped()).isPositive();
            assertThat(cluster.node("a").health().missing()).isEmpty();
        }
    }

    /** Delivers the held messages while the lane of a key runs a task. */
    private static void whileBusy(TestCluster cluster, String node, String key, int times) {
        cluster.engine(node).duringNextRead(() -> cluster.network.deliverHeld(times));
        cluster.held(node, cluster.keyNextTo(key));
    }

    private static boolean isRequest(Sent message, String to, Class<? extends Message> type) {
        return message.to().equals(to) && message.is(type);
    }

    private static <T> List<CompletableFuture<T>> send(IntFunction<CompletionStage<T>> operation) {
        List<CompletableFuture<T>> all = new ArrayList<>();
        for (int i = 0; i < SENT; i++) {
            all.add(operation.apply(i).toCompletableFuture());
        }
        return all;
    }

    private static String keyThatBReadsFrom(TestCluster cluster, String other) {
        for (int i = 0; ; i++) {
            List<String> list = new ArrayList<>(cluster.preferenceList("k" + i).subList(0, 3));
            list.remove("b");
            if (list.get(0).equals(other)) {
                return "k" + i;
            }
        }
    }
}
