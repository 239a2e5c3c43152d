package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.membership.MembershipService;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import io.dynamo.spi.Durability;
import io.dynamo.spi.Frame;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A removed member has no say, and no ballot ends the changes of a cluster. */
class TrustTest {

    private final TestCluster cluster = TestCluster.of(3, "quorum.n", "2", "cluster.partitions", "8");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void removedMember_sendsAStateWithoutTheSecret_isIgnored() {
        ClusterState removed = removeC();
        Member again = new Member("c", removed.member("c").address(), 1, "", Standing.JOINED, 7);

        for (ClusterState forged : List.of(removed.remove("a"), removed.join(again))) {
            sendToA("c", new ClusterStateMessage("dynamo", ClusterStateCodec.encode(forged), "", new byte[32], false));
        }

        assertThat(a().state()).isSameAs(removed);
        assertThat(cluster.node("a").health().live()).isTrue();
    }

    /** As does one side of a split cluster, if the other side has removed it by force. */
    @Test
    void removedMember_wentOnToLaterStates_isIgnoredDespiteTheSecret() {
        ClusterState later = a().state();
        ClusterState removed = removeC();
        while (later.number() <= removed.number()) {
            later = later.withAddress("c", later.member("c").address());
        }
        cluster.kill("c");
        cluster.engine("c").write(StoredClusterState.put(later), Durability.SYNC, failure -> {});
        cluster.network.heal();
        cluster.network.forget();

        cluster.start("c");
        cluster.time.run(TestCluster.SECOND.multipliedBy(5));

        assertThat(cluster.network.sent(ClusterStateMessage.class))
                .anyMatch(sent -> sent.from().equals("c"));
        assertThat(a().state()).isSameAs(removed);
    }

    @Test
    void removedMember_sendsAFatalVerdict_isIgnored() {
        Heartbeat ofC = cluster.network.sent(Heartbeat.class).stream()
                .filter(sent -> sent.from().equals("c"))
                .map(sent -> (Heartbeat) sent.message())
                .findFirst()
                .orElseThrow();
        removeC();

        sendToA("c", new HeartbeatResponse(Verdict.fatal("stop"), ofC, a().incarnationId(), Long.MAX_VALUE, Map.of()));

        assertThat(cluster.node("a").health().live()).isTrue();
    }

    @Test
    void removedMember_whoseLinkHasNotEndedYet_getsNoAnswers() {
        ClusterState removed = removeC();
        assertThat(a().peer("c").isLinked()).isTrue();
        cluster.network.forget();

        sendToA("c", new Ballot(removed.number() + 1, 1_000, new byte[0]));
        sendToA("c", new GossipMessage(0, 0, Map.of()));
        sendToA("c", new ProbeRequest(0));

        assertThat(List.of(BallotResponse.class, DirectoryTableMessage.class, ProbeResponse.class))
                .allSatisfy(answer -> assertThat(cluster.network.sent(answer)).noneMatch(sent -> sent.touches("c")));
    }

    @Test
    void removedMember_learnsIt_andRemembersItAlone() {
        removeC();

        cluster.network.heal();
        cluster.time.run(TestCluster.SECOND.multipliedBy(2));
        assertThat(cluster.node("c").health().problem()).startsWith(ClusterState.REMOVED);

        cluster.kill("a", "b", "c");
        cluster.start("c");
        cluster.time.run(TestCluster.SECOND);
        assertThat(cluster.node("c").health().problem()).startsWith(ClusterState.REMOVED);
    }

    @Test
    void ballot_forAnotherIncarnation_isNotAnswered() {
        Ballot ballot = new Ballot(a().state().number() + 1, 1_000, new byte[0]);
        cluster.network.forget();

        deliver(new Envelope("b", ballot));
        assertThat(cluster.network.sent(BallotResponse.class)).isEmpty();

        sendToA("b", ballot);
        assertThat(cluster.network.sent(BallotResponse.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, Long.MAX_VALUE - 1, Long.MIN_VALUE})
    void ballotOrAnswer_withAnAbsurdRound_endsNoChanges(long round) {
        long next = a().state().number() + 1;
        for (String to : List.of("a", "b")) {
            cluster.inject("c", to, new Ballot(next, round, new byte[0]));
            cluster.inject("c", to, new BallotResponse(next, 1, false, round, 0, new byte[0]));
        }

        assertThatAChangeIsChosen();
    }

    @Test
    void ballot_withTheHighestRoundThatCounts_endsNoChanges() {
        long round = cluster.core("a").runtime().wallMillis();
        cluster.network.forget();
        cluster.inject("c", "a", new Ballot(a().state().number() + 1, round, new byte[0]));
        assertThat(cluster.network.sent(BallotResponse.class)).hasSize(1);

        assertThatAChangeIsChosen();
    }

    @Test
    void ballot_withAStateOfAnotherNumber_endsNoChanges() {
        ClusterState state = a().state();
        for (String to : List.of("a", "b")) {
            cluster.inject("c", to, new Ballot(state.number() + 1, 1_000, ClusterStateCodec.encode(state)));
        }

        assertThatAChangeIsChosen();
    }

    /** An admin can make the cluster expect any name, also that of its own certificate. */
    @ParameterizedTest
    @ValueSource(strings = {"ops", "c"})
    void expectedName_withoutTheSecret_isNeitherBelievedNorAnswered(String name) {
        // Any process at the address of a seed would get heartbeats.
        List.of("a", "b").forEach(id -> cluster.restart(id, "cluster.seeds.0", "test:" + TestCluster.FIRST_PORT));
        Heartbeat ofC = cluster.network.sent(Heartbeat.class).stream()
                .filter(sent -> sent.from().equals("c"))
                .map(sent -> (Heartbeat) sent.message())
                .findFirst()
                .orElseThrow();
        Address address = removeC().member("c").address();
        cluster.kill("c");
        a().change(state -> state.replace("b", name));
        cluster.time.run(TestCluster.SECOND);
        assertThat(a().state().member(name).awaitsFirstStart()).isTrue();
        ClusterState before = a().state();
        List<Frame> received = new ArrayList<>();
        cluster.network.heal();
        cluster.network.transport(name, address.port()).start(received::add);

        sendToA(name, ofC);
        sendToA(name, new HeartbeatResponse(Verdict.fatal("stop"), ofC, a().incarnationId(), Long.MAX_VALUE, Map.of()));
        sendToA("b", new GossipMessage(0, 0, Map.of(name, address)));
        byte[] forged =
                ClusterStateCodec.encode(before.withAddress(name, address).withForcedNumber());
        sendToA(name, new ClusterStateMessage("dynamo", forged, "", new byte[32], false));
        cluster.time.run(TestCluster.SECOND);

        assertThat(a().state()).isSameAs(before);
        assertThat(cluster.node("a").health().live()).isTrue();
        assertThat(received).isEmpty();
    }

    private void assertThatAChangeIsChosen() {
        Address same = a().state().member("a").address();
        CompletableFuture<ClusterState> change = a().change(state -> state.withAddress("a", same));
        cluster.time.runUntil(change::isDone, Duration.ofMinutes(1));
        assertThat(change).isCompleted();
    }

    /** Removes c, which does not hear of it. */
    private ClusterState removeC() {
        cluster.network.lose(sent -> sent.touches("c"));
        a().change(state -> state.remove("c"));
        cluster.time.runUntil(
                () -> a().peer("c").isRemoved() && a().state().phase() == ClusterState.Phase.STABLE,
                Duration.ofMinutes(1));
        return a().state();
    }

    /** Sends a message with a header that passes all checks. */
    private void sendToA(String from, Message message) {
        deliver(new Envelope(from, a().incarnationId(), a().placementDigest(), 1, 1, 1_000_000, message));
    }

    private void deliver(Envelope envelope) {
        cluster.network.deliver("a", new MessageFrame(envelope).bytes());
        cluster.time.run(Duration.ofMillis(20));
    }

    private MembershipService a() {
        return cluster.core("a").membership();
    }
}
