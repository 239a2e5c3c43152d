package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.tests.scripted.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A departure that would do harm shows it in its plan, and is refused unless it is forced. */
class ConsequencesTest extends GrowingCluster {

    private CompletionStage<Membership> ask(MembershipChange change) {
        return cluster.node("a").admin().change(change);
    }

    private List<String> consequences(MembershipChange change) {
        return cluster.await(cluster.node("a").admin().plan(change), LIMIT).consequences();
    }

    private void assertRefused(MembershipChange change, String consequence) {
        long before = cluster.node("a").admin().members().number();
        assertThat(consequences(change)).anyMatch(sentence -> sentence.contains(consequence));
        assertThatThrownBy(() -> cluster.await(ask(change), LIMIT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(consequence);
        assertThat(cluster.node("a").admin().members().number()).isEqualTo(before);
    }

    private long lostPartitions() {
        return cluster.core("a").stats().exchanges().lost();
    }

    @Test
    void remove_ofAMemberThatIsUp_isRefused_butNotOfOneThatHasJustDied() {
        open(4, 3);
        assertRefused(MembershipChange.remove("d"), "node d is up");

        cluster.crash("d");

        assertThat(cluster.await(ask(MembershipChange.remove("d")), LIMIT).members())
                .hasSize(3);
        assertThat(lostPartitions()).isZero();
    }

    @Test
    void remove_ofTheLastCopy_isRefused_andCountedIfForced() {
        open(3, 1);
        long owned = lists().stream().filter(list -> list.startsWith("c")).count();
        cluster.crash("c");
        assertRefused(
                MembershipChange.remove("c"),
                owned + " of " + lists().size() + " partitions would lose their last copy");

        cluster.await(ask(MembershipChange.remove("c").forced()), LIMIT);

        assertThat(lostPartitions()).isEqualTo(owned);
    }

    @Test
    void remove_whileTheOtherPrimariesAreDown_isRefused() {
        open(5, 2);
        String primaries = lists().stream()
                .map(list -> list.substring(0, 2))
                .filter(two -> !two.contains("a"))
                .findFirst()
                .orElseThrow();
        cluster.crash(primaries.substring(0, 1));
        cluster.crash(primaries.substring(1));

        assertRefused(
                MembershipChange.remove(primaries.substring(0, 1)),
                "replicas [" + primaries.substring(1) + "] are down");
    }

    @Test
    void twoLeavesAtOnce_thatTogetherGoBelowN_oneIsRefused() {
        open(4, 3);
        List<CompletableFuture<Membership>> ends = Stream.of("c", "d")
                .map(id -> ask(MembershipChange.leave(id)).toCompletableFuture())
                .toList();
        cluster.runUntil(() -> ends.stream().allMatch(CompletableFuture::isDone), LIMIT);

        assertThat(ends).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);
        assertThat(cluster.members().latest().currentIds()).hasSize(3);
        assertRefused(MembershipChange.leave("b"), "only 2 of N = 3 copies");
    }

    @Test
    void leave_whileReadsSwitchToOtherPrimaries_waitsForTheEndOfThat() {
        open(4, 3);
        cluster.join();
        assertThat(cluster.runUntil(() -> cluster.node("a").admin().members().phase() == Phase.SWITCHING, LIMIT))
                .isTrue();

        assertThat(cluster.await(ask(MembershipChange.leave("d")), LIMIT).members())
                .extracting(Member::id)
                .containsExactly("a", "b", "c", "e");
    }

    @Test
    void members_showWhoIsDown_andWhomAChangeWaitsFor() {
        open(4, 3);
        cluster.crash("c");
        var unused = ask(MembershipChange.leave("d"));
        cluster.run(SECOND.multipliedBy(15));

        Membership now = cluster.node("b").admin().members();
        assertThat(now.members())
                .filteredOn(member -> !member.isUp())
                .extracting(Member::id)
                .containsExactly("c");
        assertThat(now.waitsFor()).containsExactly("c");
    }

    @Test
    void forcedRemove_withoutAMajority_mustNameAllThatAreDown() {
        open(3, 3);
        write("before");
        cluster.run(SECOND);
        cluster.crash("b");
        cluster.crash("c");
        assertRefused(MembershipChange.remove("b", "c"), "writes stored only on [b, c] would be lost");
        assertThatThrownBy(() -> cluster.await(ask(MembershipChange.remove("b").forced()), LIMIT))
                .hasMessageContaining("remove all members that are down");

        cluster.await(ask(MembershipChange.remove("b", "c").forced()), LIMIT);

        assertHas("before");
        cluster.join();
        awaitSettled();
        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "d");
        assertHas("before");
    }

    @ParameterizedTest
    @CsvSource({"1, a", "2, d", "3, a"})
    void forcedRemove_whenOnlyJoiningNodesSurvive_worksWithAnEmptyNodeUnderAnOldId(int joining, String through) {
        open(3, 3);
        cluster.crash("c"); // no join can complete
        List<String> survivors = new ArrayList<>(List.of("a"));
        for (int i = 0; i < joining; i++) {
            survivors.add(cluster.join());
            cluster.run(SECOND.multipliedBy(5));
        }
        cluster.wipe("a");
        cluster.crash("b");
        cluster.run(SECOND.multipliedBy(10));

        Throwable refusal = catchThrowable(() -> cluster.await(
                cluster.node("d")
                        .admin()
                        .change(MembershipChange.remove("a", "b", "c").forced()),
                LIMIT));
        cluster.restart("a");
        cluster.run(SECOND.multipliedBy(15));
        Membership after = cluster.await(
                cluster.node(through)
                        .admin()
                        .change(MembershipChange.remove("b", "c").forced()),
                LIMIT);

        assertThat(after.members()).extracting(Member::id).isEqualTo(survivors);
        write("after");
        assertHas("after");
        assertThat(refusal).hasMessageContainingAll("[a, b, c]", "start an empty node");
    }

    /** Not on a simulated cluster, which ends the processes of removed members. */
    @Test
    void majorityThatWasRemovedByForce_comesBackWithLaterStates_andIsRefused() {
        try (TestCluster five = TestCluster.of(5, "quorum.n", "5")) {
            List<String> few = List.of("a", "b");
            five.text("a").put("key", "value", Context.none(), Option.w(5));
            five.network.lose(message -> few.contains(message.from()) != few.contains(message.to()));
            for (int i = 0; i < 10; i++) {
                var unused = five.core("c")
                        .membership()
                        .change(state ->
                                state.withAddress("c", state.member("c").address()));
                five.time.run(SECOND);
            }
            CompletableFuture<Membership> removed = five.node("a")
                    .admin()
                    .change(MembershipChange.remove("c", "d", "e").forced())
                    .toCompletableFuture();
            five.time.runUntil(removed::isDone, LIMIT);
            assertThat(removed).isCompleted();
            assertThat(five.core("c").membership().state().number()).isGreaterThanOrEqualTo(10);

            five.network.lose(message -> false);
            five.time.run(SECOND.multipliedBy(10));

            assertThat(List.of("c", "d", "e"))
                    .allMatch(id -> five.core(id).health().problem().startsWith(ClusterState.REMOVED));
            assertThat(few)
                    .allMatch(id ->
                            five.core(id).membership().state().currentIds().equals(few));
            assertThat(five.text("b").get("key").siblings()).containsExactly("value");
        }
    }
}
