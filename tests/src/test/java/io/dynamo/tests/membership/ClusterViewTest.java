package io.dynamo.tests.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.metrics.NodeMetrics;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.MemberStatus.State;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node suspects members that do not answer, and asks them last (Dynamo §4.8.3). */
class ClusterViewTest {

    private static final Duration HOLD = Duration.ofMillis(1_500);

    @Test
    void healthyCluster_allAreUp_andNoneIsProbed() {
        try (TestCluster cluster = TestCluster.of(3)) {
            for (int i = 0; i < 20; i++) {
                cluster.text("a").put("k" + i, "v", Context.none());
                cluster.time.run(Duration.ofMillis(300));
            }
            assertThat(states(cluster, "a")).containsExactly(State.SELF, State.UP, State.UP);
            assertThat(cluster.network.sent(ProbeRequest.class)).isEmpty();
            MemberStatus b = status(cluster, "a", "b");
            assertThat(b.getReason()).isEmpty();
            assertThat(b.hasLastHeardNanos()).isTrue();
            assertThat(Duration.ofNanos(b.getLastHeardNanos())).isLessThan(TestCluster.SECOND.multipliedBy(2));
            assertThat(b.getOverdueAfterNanos()).isPositive();
        }
    }

    @Test
    void memberAnsweringOnlyHeartbeats_isSuspectedWithinTwoSeconds() {
        try (TestCluster cluster = unresponsive("c")) {
            MemberStatus c = status(cluster, "a", "c");
            assertThat(c.getState()).isEqualTo(State.SUSPECTED);
            assertThat(c.getReason()).startsWith("no answer for ").contains("probe");
            assertThat(cluster.node("a").stats().suspicions()).isEqualTo(1);
            assertThat(status(cluster, "b", "c").getState()).as("b did not ask").isEqualTo(State.UP);
            assertThat(cluster.node("a").health().missing()).as("it is linked").isEmpty();
        }
    }

    @Test
    void suspectedMember_isSkippedByReads_ifOthersSuffice() {
        try (TestCluster cluster = unresponsive("c")) {
            int before = cluster.network.sent(GetReplicaRequest.class).size();
            for (int i = 0; i < 5; i++) {
                cluster.text("a").get("k");
            }
            List<TestNetwork.Sent> sent = cluster.network.sent(GetReplicaRequest.class);
            assertThat(sent.subList(before, sent.size()))
                    .extracting(TestNetwork.Sent::to)
                    .containsOnly("b");
        }
    }

    @Test
    void suspectedMember_isAskedByAWrite_thatNeedsIt() {
        try (TestCluster cluster = unresponsive("c")) {
            cluster.network.heal();
            assertThat(status(cluster, "a", "c").getState()).isEqualTo(State.SUSPECTED);

            var put = cluster.text("a").async().put("other", "v", Context.none(), Option.w(3));
            cluster.time.run(Duration.ofMillis(10));

            assertThat(put).isCompleted();
        }
    }

    @Test
    void suspectedMember_thatIsBack_isFoundByAProbe() {
        try (TestCluster cluster = unresponsive("c")) {
            cluster.network.heal();
            cluster.time.runUntil(() -> status(cluster, "a", "c").getState() == State.UP, Duration.ofSeconds(3));
            assertThat(status(cluster, "a", "c").getReason()).isEmpty();
        }
    }

    @Test
    void suspectedMember_isCounted() {
        try (TestCluster cluster = unresponsive("c")) {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            new NodeMetrics(cluster.node("a")).bindTo(meters);
            assertThat(meters.get("dynamo.members.suspected").gauge().value()).isEqualTo(1);
            assertThat(meters.get("dynamo.members.suspicions").functionCounter().count())
                    .isEqualTo(1);
            meters.close();
        }
    }

    @Test
    void memberThatDoesNotLink_isUnlinked_andTheReasonIsShown() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.kill("b");
            cluster.awaitFailureDetection();
            MemberStatus b = status(cluster, "a", "b");
            assertThat(b.getState()).isEqualTo(State.UNREACHABLE);
            assertThat(b.getReason()).startsWith("no answer for ");
            cluster.start("b");
            cluster.link();
            assertThat(status(cluster, "a", "b").getState())
                    .as("a link is believed at once")
                    .isEqualTo(State.UP);
        }
    }

    @Test
    void restartedMember_isNoLongerSuspected() {
        try (TestCluster cluster = unresponsive("c")) {
            cluster.network.heal();
            cluster.restart("c");
            cluster.time.run(Duration.ofMillis(400));
            assertThat(status(cluster, "a", "c").getState()).isEqualTo(State.UP);
        }
    }

    /** Starts a cluster in which one node answers only heartbeats, and a has sent it a request. */
    private static TestCluster unresponsive(String id) {
        TestCluster cluster = TestCluster.of(3);
        cluster.network.lose(message ->
                message.from().equals(id) && !message.is(HeartbeatResponse.class) && !message.is(Heartbeat.class));
        cluster.text("a").put("k", "v", Context.none(), Option.w(2));
        cluster.time.run(HOLD);
        return cluster;
    }

    private static List<State> states(TestCluster cluster, String of) {
        return cluster.node(of).status().getMembersList().stream()
                .map(MemberStatus::getState)
                .toList();
    }

    private static MemberStatus status(TestCluster cluster, String of, String member) {
        return cluster.node(of).status().getMembersList().stream()
                .filter(one -> one.getId().equals(member))
                .findFirst()
                .orElseThrow();
    }
}
