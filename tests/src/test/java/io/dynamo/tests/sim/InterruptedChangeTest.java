package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.testkit.internal.SimulationProfile;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change is aborted or the network splits: all members reach the same result, and the caller gets that result. */
class InterruptedChangeTest extends GrowingCluster {

    private CompletionStage<Membership> ask(String node, ClusterChange change) {
        return cluster.node(node).admin().change(change);
    }

    /** A script stops the leaving node as soon as its command succeeds. */
    @Test
    void abortedChange_failsForItsCaller() {
        open(4, 3);
        for (ClusterChange change : List.of(
                MembershipChange.leave("d"), MembershipChange.replace("d", "x"), new StoreQuorum("notes", 4, 2, 3))) {
            CompletionStage<Membership> end = ask("a", change);
            cluster.runUntil(() -> cluster.core("b").membership().state().phase() == Phase.COPYING, LIMIT);
            cluster.await(ask("b", MembershipChange.abort()), LIMIT);

            assertThatThrownBy(() -> cluster.await(end, LIMIT))
                    .as("%s", change)
                    .isInstanceOf(CancellationException.class);
        }
    }

    @Test
    void nodeThatIsRemoved_doesNotReportTheEndOfAnotherChange() {
        open(4, 3);
        CompletionStage<Membership> end = ask("a", MembershipChange.replace("d", "x"));
        cluster.run(SECOND);
        change("b", state -> state.remove("a"));

        assertThatThrownBy(() -> cluster.await(end, LIMIT)).hasMessageContaining("the change may continue");
    }

    /** Otherwise the vote would decide the next change, which may come weeks later. */
    @Test
    void voteThatLostItsMajority_endsWhenTheMajorityIsBack() {
        open(4, 3);
        cluster.network()
                .setLossRule((from, to, frame) ->
                        MessageFrame.open(frame).message() instanceof Ballot ballot && ballot.hasState());
        CompletionStage<Membership> end = ask("b", MembershipChange.leave("d"));
        cluster.run(SECOND.multipliedBy(30));
        cluster.crash("b");
        cluster.network().setLossRule((from, to, frame) -> false);
        cluster.restart("b");
        cluster.run(SECOND.multipliedBy(10));
        awaitSettled();

        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "b", "c");
        assertThatThrownBy(() -> cluster.await(end, LIMIT)).hasMessageContaining("may still take effect");
    }

    @Test
    @Tag("deep")
    void changesOnBothSidesOfASplit_endInOnePlacement_andKeepAllWrites() {
        for (int round = 0; round < ROUNDS; round++) {
            open(5, 3);
            write("before");
            for (String few : List.of("a", "b")) {
                for (String most : List.of("c", "d", "e")) {
                    cluster.disconnect(few, most);
                    cluster.disconnect(most, few);
                }
            }
            cluster.run(SECOND.multipliedBy(5));
            List<CompletionStage<Membership>> ends =
                    List.of(ask("a", MembershipChange.leave("e")), ask("c", MembershipChange.leave("b")));
            write("a", "few");
            write("c", "most");
            assertThat(cluster.core("a").membership().state().phase()).isEqualTo(Phase.STABLE);
            assertThat(cluster.core("c").membership().state().phase()).isEqualTo(Phase.COPYING);

            cluster.reconnectAll();
            ends.forEach(end -> cluster.await(end, LIMIT));
            awaitSettled();
            assertThat(cluster.ids())
                    .containsExactly("a", "c", "d")
                    .extracting(id -> cluster.core(id).membership().state().digest())
                    .containsOnly(cluster.members().latest().digest());
            List.of("before", "few", "most").forEach(this::assertHas);
        }
    }

    @Test
    void replace_thatWaitsForItsSuccessor_isAborted() {
        open(2, 2);
        CompletableFuture<Membership> end =
                ask("a", MembershipChange.replace("a", "c")).toCompletableFuture();
        cluster.await(ask("b", MembershipChange.abort()), LIMIT);
        cluster.run(SECOND);
        assertThat(end).isCompletedExceptionally();

        cluster.join();
        cluster.run(SECOND.multipliedBy(20));
        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "b", "c");
    }

    @Test
    void join_ofANodeThatOneMemberCannotReach_beginsOnlyWhenItCan() {
        open(3, 3);
        cluster.join();
        cluster.disconnect("c", "d");
        cluster.run(SECOND.multipliedBy(15));
        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "b", "c");

        cluster.reconnectAll();
        cluster.run(SECOND.multipliedBy(15));
        assertThat(cluster.members().latest().voters()).containsExactly("a", "b", "c", "d");
    }

    /** The member may leave only if its successor takes over. */
    @Test
    void replace_whoseSuccessorIsRemoved_keepsTheOldMember() {
        open(profile(3, 3).with(new SimulationProfile.Shape(3, 3, 1, 3, 4, true, 0.1)));
        CompletableFuture<Membership> end =
                ask("a", MembershipChange.replace("a", "d")).toCompletableFuture();
        cluster.join();
        cluster.runUntil(
                () -> Stream.of("a", "b")
                        .allMatch(id -> cluster.core(id).membership().state().member("d") != null),
                LIMIT);
        cluster.isolate("a");
        cluster.wipe("d");
        change("b", state -> state.remove("d"));
        cluster.run(SECOND);
        cluster.reconnectAll();
        cluster.run(SECOND.multipliedBy(30));

        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "b", "c");
        assertThat(end).isCompletedExceptionally();
    }
}
