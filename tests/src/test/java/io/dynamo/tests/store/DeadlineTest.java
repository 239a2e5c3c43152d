package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.WriteId;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request ends at its timeout, which every node that works for it knows. */
class DeadlineTest {

    private static void assertLasts(TestCluster cluster, Duration expected, Option... options) {
        long before = cluster.time.nowNanos();
        assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none(), options))
                .isInstanceOf(DynamoException.class);
        assertThat(Duration.ofNanos(cluster.time.nowNanos() - before))
                .isBetween(expected, expected.plus(Duration.ofMillis(5)));
        before = cluster.time.nowNanos();
        assertThatThrownBy(() -> cluster.text("a").get("k", options)).isInstanceOf(QuorumException.class);
        assertThat(Duration.ofNanos(cluster.time.nowNanos() - before))
                .isBetween(expected, expected.plus(Duration.ofMillis(5)));
    }

    @Test
    void timeout_precedence_isOptionStoreDefault() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "800ms", "stores.notes.timeout", "400ms")) {
            cluster.network.lose(
                    message -> !message.touches("a") || !message.from().equals("a"));

            assertLasts(cluster, Duration.ofMillis(400));
            assertLasts(cluster, Duration.ofMillis(50), Option.timeout(Duration.ofMillis(50)));
            Option shorter = Option.timeoutAtMost(Duration.ofMillis(60));
            Option longer = Option.timeoutAtMost(Duration.ofMillis(600));
            assertLasts(cluster, Duration.ofMillis(60), shorter);
            assertLasts(cluster, Duration.ofMillis(60), shorter, Option.timeout(Duration.ofMillis(90)));
            assertLasts(cluster, Duration.ofMillis(400), longer);
        }
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "800ms")) {
            cluster.network.lose(message -> !message.from().equals("a"));
            assertLasts(cluster, Duration.ofMillis(800));
        }
    }

    @Test
    void replicaRequest_carriesTheRemainingTime() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> !message.from().equals("a"));
            Option limit = Option.timeout(Duration.ofMillis(400));
            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none(), limit))
                    .isInstanceOf(QuorumException.class);
            assertThatThrownBy(() -> cluster.text("a").get("k", limit)).isInstanceOf(QuorumException.class);

            List<Long> puts = new ArrayList<>();
            cluster.network
                    .sent(PutReplicaRequest.class)
                    .forEach(sent -> puts.add(sent.envelope().timeoutMicros()));
            List<Long> gets = new ArrayList<>();
            cluster.network
                    .sent(GetReplicaRequest.class)
                    .forEach(sent -> gets.add(sent.envelope().timeoutMicros()));
            for (List<Long> left : List.of(puts, gets)) {
                assertThat(left).hasSizeGreaterThan(2).allMatch(micros -> micros > 0 && micros <= 400_000);
                assertThat(left.get(left.size() - 1))
                        .as("the last time it was sent")
                        .isLessThan(150_000L);
            }
        }
    }

    @Test
    void forwardedPut_itsCoordinatorGivesUpWithItsCaller() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            long start = cluster.time.nowNanos();
            List<Duration> answered = new ArrayList<>();
            cluster.network.lose(message -> {
                if (message.is(CoordinatePutResponse.class)) {
                    answered.add(Duration.ofNanos(cluster.time.nowNanos() - start));
                    assertThat(((CoordinatePutResponse) message.message()).outcome())
                            .isEqualTo(Outcome.UNKNOWN);
                }
                return message.is(io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse.class);
            });

            assertThatThrownBy(() ->
                            cluster.text("d").put(key, "one", Context.none(), Option.timeout(Duration.ofMillis(300))))
                    .isInstanceOfSatisfying(
                            QuorumException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.network.sent(CoordinatePutRequest.class))
                    .allSatisfy(
                            sent -> assertThat(sent.envelope().timeoutMicros()).isBetween(1L, 300_000L));
            // The coordinator's own default would have been a second.
            assertThat(answered).isNotEmpty().allMatch(after -> after.compareTo(Duration.ofMillis(310)) < 0);
        }
    }

    @Test
    void longTimeout_doesNotDelayFailover() {
        for (int unresponsive = 0; unresponsive < 2; unresponsive++) {
            try (TestCluster cluster = TestCluster.of(5, "request.timeout", "10s")) {
                String key = cluster.keyNotOn("d", 3);
                String primary = cluster.preferenceList(key).get(unresponsive);
                cluster.network.lose(message -> message.touches(primary));
                long before = cluster.time.nowNanos();

                cluster.text("d").put(key, "one", Context.none(), Option.w(3));

                assertThat(Duration.ofNanos(cluster.time.nowNanos() - before)).isLessThan(TestCluster.SECOND);
            }
        }
    }

    @Test
    void longTimeout_resendsWithBackoff() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "10s")) {
            cluster.network.lose(message -> message.is(GetReplicaRequest.class));

            assertThatThrownBy(() -> cluster.text("a").get("k")).isInstanceOf(QuorumException.class);

            assertThat(cluster.network.sent(GetReplicaRequest.class))
                    .filteredOn(sent -> sent.to().equals("b"))
                    .hasSizeBetween(6, 12);
        }
    }

    @Test
    void longTimeout_doesNotDelayARetryWithoutAMajority() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "10s")) {
            long nowMillis = cluster.text("a").put("first", "one").id().epochMillis();
            Option retry = Option.retryOf(new WriteId(nowMillis, 1));
            cluster.network.lose(message -> message.is(GetReplicaRequest.class));
            long before = cluster.time.nowNanos();

            cluster.text("a").put("k", "one", Context.none(), retry);

            assertThat(Duration.ofNanos(cluster.time.nowNanos() - before)).isLessThan(TestCluster.SECOND);
        }
    }
}
