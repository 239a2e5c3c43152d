package io.dynamo.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.Golden;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterStateTest {

    private static final ClusterState THREE = ClusterState.first(List.of(member("a"), member("b"), member("c")), 16, 3);

    private static Member member(String id) {
        return new Member(id, new Address(id, 1), 1, "", Standing.JOINED);
    }

    @Test
    void join_copiesThenSwitchesThenIsStable() {
        ClusterState copying = THREE.join(member("d"));
        assertThat(copying.phase()).isEqualTo(Phase.COPYING);
        assertThat(copying.readPlacement()).isSameAs(THREE.placement());
        assertThat(copying.digest()).isNotEqualTo(THREE.digest());

        ClusterState switching = copying.advance();
        assertThat(switching.readPlacement()).isSameAs(copying.next());
        assertThat(switching.secondWritePlacement()).isSameAs(THREE.placement());
        assertThat(switching.digest()).isEqualTo(copying.digest());

        ClusterState stable = switching.advance();
        assertThat(stable.phase()).isEqualTo(Phase.STABLE);
        assertThat(stable.placement().members()).hasSize(4);
        assertThat(stable.number()).isEqualTo(3);
    }

    @Test
    void moreSuccessorsThanPartitions_areRefused() {
        ClusterState full =
                ClusterState.first(List.of(member("a"), member("b")), 2, 3).replace("a", "x");
        assertThatThrownBy(() -> full.replace("a", "y"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("3 members on 2 partitions");
    }

    /** A state that cannot be decoded would stop every member that votes on it. */
    @Test
    void moreIdsThanAStateHolds_areRefused_butRemovedOnesMayJoinAgain() {
        List<Member> members = IntStream.range(1_000, 2_000)
                .mapToObj(i -> member("n" + i).withStanding(i < 1_003 ? Standing.JOINED : Standing.REMOVED))
                .toList();
        ClusterState full = WideClusters.of(members, 3, 16);

        assertThatThrownBy(() -> full.join(member("new")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1001 node ids; allowed: 1000");
        assertThatThrownBy(() -> full.replace("n1000", "new")).hasMessageContaining("1001 node ids");
        assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(full.replace("n1000", "n1999")))
                        .currentIds())
                .contains("n1999");
    }

    @Test
    void removedMember_getsAnotherZone_onlyWhenItOwnsNothing() {
        Member elsewhere = new Member("b", new Address("b", 1), 1, "west", Standing.JOINED);
        ClusterState removing = THREE.remove("b");
        assertThatThrownBy(() -> removing.join(elsewhere))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("node b still owns partitions with node.weight = 1 and node.zone = \"\"");
        assertThat(removing.advance().advance().join(elsewhere).currentIds()).contains("b");
    }

    @Test
    void nextOwners_suitTheDefaultN_whetherConfiguredOrChanged() {
        List<Member> six = Stream.of("a", "b", "c", "d", "e", "f")
                .map(ClusterStateTest::member)
                .toList();
        ClusterState three = ClusterState.first(six, 256, 3);
        ClusterState five = ClusterStateCodec.decode(ClusterStateCodec.encode(ClusterState.first(six, 256, 5)));
        ClusterState raised = three.withQuorum(new StoreQuorum("", 3, 2, 2), new StoreQuorum("", 5, 3, 3))
                .advance()
                .advance();
        assertThat(five.join(member("g")).latestPlacement().storedBy("g", 1))
                .isEqualTo(raised.join(member("g")).latestPlacement().storedBy("g", 1))
                .isNotEqualTo(three.join(member("g")).latestPlacement().storedBy("g", 1));
    }

    @Test
    void nextOwners_suitTheNOfEachStore_whetherConfiguredOrChanged() {
        List<Member> six = Stream.of("a", "b", "c", "d", "e", "f")
                .map(ClusterStateTest::member)
                .toList();
        ClusterState three = ClusterState.first(six, 256, 3);
        ClusterState configured = three.withStores(Map.of("carts", 5));
        StoreQuorum threeCopies = new StoreQuorum("carts", 3, 2, 2);
        StoreQuorum fiveCopies = new StoreQuorum("carts", 5, 3, 3);
        ClusterState raised =
                three.withQuorum(threeCopies, fiveCopies).advance().advance();
        ClusterState lowered =
                configured.withQuorum(fiveCopies, threeCopies).advance().advance();
        assertThat(takenByNewMember(configured))
                .isEqualTo(takenByNewMember(configured.withAddress("a", new Address("elsewhere", 1))))
                .isEqualTo(takenByNewMember(raised))
                .isNotEqualTo(takenByNewMember(three));
        assertThat(takenByNewMember(lowered)).isEqualTo(takenByNewMember(three));
        assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(configured))
                        .placement()
                        .replicas())
                .isEqualTo(Map.of("carts", 5));
    }

    private static BitSet takenByNewMember(ClusterState state) {
        return state.join(member("g")).latestPlacement().storedBy("g", 1);
    }

    @Test
    void state_duringAJoinAfterALeave_matchesItsGoldenBytes() {
        ClusterState state = THREE.withStores(Map.of("carts", 2))
                .leave("b")
                .advance()
                .advance()
                .join(new Member("d", new Address("host", 7101), 2, "z", Standing.JOINED, 77));

        byte[] golden = Golden.check("cluster-state", ClusterStateCodec.encode(state));

        assertThat(ClusterStateCodec.decode(golden).digest()).isEqualTo(state.digest());
    }

    @Test
    void stateOfAnotherFormat_isRefusedByName() {
        byte[] bytes = ClusterStateCodec.encode(THREE);
        bytes[0] = 4;
        assertThatThrownBy(() -> ClusterStateCodec.decode(bytes)).hasMessageContaining("format 4; allowed: 8");
    }

    @Test
    void leave_endsAsRemoved() {
        ClusterState left = THREE.leave("b").advance().advance();
        assertThat(left.currentIds()).containsExactly("a", "c");
        assertThat(left.member("b").standing()).isEqualTo(Standing.REMOVED);
        assertThat(left.join(member("b")).currentIds()).containsExactly("a", "b", "c");
    }

    @Test
    void leave_whileStillJoining_isOverAtOnce() {
        ClusterState left = THREE.join(member("d")).leave("d");
        assertThat(left.phase()).isEqualTo(Phase.STABLE);
        assertThat(left.currentIds()).containsExactly("a", "b", "c");
    }

    @Test
    void replace_waitsForTheNewNode_andMovesNothingElse() {
        ClusterState waiting = THREE.replace("b", "x");
        assertThat(waiting.member("x").awaitsFirstStart()).isTrue();
        assertThat(waiting.abort().currentIds()).containsExactly("a", "b", "c");

        ClusterState started = waiting.join(member("x"));
        assertThat(started.member("x").awaitsFirstStart()).isFalse();
        assertThat(started.remove("b").next().digest()).isEqualTo(started.next().digest());

        ClusterState replaced = started.advance().advance();
        assertThat(replaced.currentIds()).containsExactly("a", "c", "x");
        for (int partition = 0; partition < 16; partition++) {
            assertThat(owner(replaced, partition))
                    .isEqualTo(owner(THREE, partition).replace("b", "x"));
        }
        assertThatThrownBy(() -> replaced.replace("b", "y")).hasMessageContaining("no partitions");
        assertThatThrownBy(() -> replaced.replace("a", "c")).hasMessageContaining("only a new node");
    }

    private static String owner(ClusterState state, int partition) {
        return state.placement()
                .members()
                .get(state.placement().owner(partition))
                .id();
    }

    @Test
    void abort_restoresTheOwners() {
        ClusterState aborted = THREE.join(member("d")).leave("a").abort();
        assertThat(aborted.phase()).isEqualTo(Phase.STABLE);
        assertThat(aborted.digest()).isEqualTo(THREE.digest());
        assertThat(aborted.currentIds()).containsExactly("a", "b", "c");
    }

    /** A node repeats its request until it is answered: it must not undo the abort. */
    @Test
    void join_repeatedAfterItsAbort_isRefused_unlessTheDirectoryIsNew() {
        Member joining = new Member("d", new Address("d", 1), 1, "", Standing.JOINED, 7);
        ClusterState aborted = THREE.join(joining).abort();
        assertThatThrownBy(() -> aborted.join(joining)).hasMessageStartingWith(ClusterState.REMOVED);

        Member empty = new Member("d", new Address("d", 1), 1, "", Standing.JOINED, 8);
        assertThat(aborted.join(empty).currentIds()).contains("d");
    }

    /** An IllegalStateException would be retried, and succeed once the change has ended. */
    @Test
    void abort_afterReadsSwitched_isRefused() {
        ClusterState switching = THREE.join(member("d")).advance();
        assertThatThrownBy(switching::abort)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("too late");
    }

    /** It may have died for good, and no phase ends while a member is unresponsive. */
    @Test
    void memberRemovedWhileReadsMove_ownsNothingInTheEnd() {
        ClusterState switching = THREE.join(member("d")).advance();
        ClusterState removed = switching.remove("b");
        assertThat(removed.phase()).isEqualTo(Phase.SWITCHING);
        assertThat(removed.digest()).as("the same owners").isEqualTo(switching.digest());

        ClusterState copying = removed.advance();
        assertThat(copying.phase()).isEqualTo(Phase.COPYING);
        assertThat(copying.readPlacement().digest())
                .isEqualTo(removed.readPlacement().digest());
        assertThat(copying.next().members()).extracting(RingMember::id).containsExactly("a", "c", "d");
    }

    /** Only the current owners are sure to have all data, so reads go back to them. */
    @Test
    void newOwnerRemovedWhileReadsMove_revertsTheChange() {
        ClusterState removed =
                THREE.replace("c", "d").join(member("d")).advance().remove("d");
        assertThat(removed.phase()).isEqualTo(Phase.COPYING);
        assertThat(removed.readPlacement()).isSameAs(THREE.placement());
        assertThat(removed.digest())
                .as("the same owners")
                .isEqualTo(removed.remove("b").digest());
        assertThatThrownBy(removed::abort).as("not all members know it yet").isInstanceOf(IllegalStateException.class);

        ClusterState copying = removed.advance();
        assertThat(copying.phase()).isEqualTo(Phase.COPYING);
        assertThat(copying.placement().digest()).isEqualTo(THREE.digest());
        assertThat(copying.next().members()).extracting(RingMember::id).containsExactly("a", "b");
        assertThat(THREE.join(member("d")).advance().remove("d").advance().phase())
                .as("no partition moves without it")
                .isEqualTo(Phase.STABLE);
    }

    @Test
    void changeOfN_goesThroughAllPhases_andKeepsThePartitionOwners() {
        ClusterState copying = THREE.withQuorum(quorum(2, 2), quorum(3, 2));
        assertThat(copying.phase()).isEqualTo(Phase.COPYING);
        assertThat(copying.changesN()).isTrue();
        assertThat(copying.digest()).isNotEqualTo(THREE.digest());
        assertThat(copying.readPlacement().quorums()).containsExactly(quorum(2, 2));
        assertThat(copying.secondWritePlacement().quorums()).containsExactly(quorum(3, 2));

        assertThat(copying.join(member("d")).next().quorums())
                .as("a node that joins meanwhile changes nothing about it")
                .containsExactly(quorum(3, 2));
        assertThat(copying.withQuorum(quorum(2, 2), quorum(3, 2)))
                .as("a repeated command")
                .isSameAs(copying);
        assertThat(copying.abort().placement().quorums()).containsExactly(quorum(2, 2));
        ClusterState stable = copying.advance().advance();
        assertThat(stable.placement().quorums()).containsExactly(quorum(3, 2));
        assertThat(stable.changesN()).isFalse();
    }

    @Test
    void changeOfR_movesNothing() {
        ClusterState changed = THREE.withQuorum(quorum(3, 2), quorum(3, 1));
        assertThat(changed.phase()).isEqualTo(Phase.STABLE);
        assertThat(changed.placement().quorums()).containsExactly(quorum(3, 1));
    }

    private static StoreQuorum quorum(int n, int r) {
        return new StoreQuorum("cart", n, r, 2);
    }

    @Test
    void impossibleChanges_areRefused() {
        assertThatThrownBy(() -> THREE.join(member("a"))).hasMessageContaining("is already a member");
        assertThatThrownBy(() -> THREE.leave("x")).hasMessageContaining("members are [a, b, c]");
        assertThatThrownBy(() -> THREE.leave("a").leave("b").leave("c")).hasMessageContaining("is the last member");
        assertThatThrownBy(() -> THREE.leave("a").advance().leave("b")).hasMessageContaining("try again");
    }

    @Test
    void codec_roundTripsEveryState() {
        ClusterState copying = THREE.join(member("d")).remove("a").withQuorum(quorum(3, 2), quorum(2, 2));
        for (ClusterState state :
                List.of(THREE, copying, copying.advance(), copying.advance().advance())) {
            byte[] bytes = ClusterStateCodec.encode(state);
            ClusterState again = ClusterStateCodec.decode(bytes);
            assertThat(again.members()).isEqualTo(state.members());
            assertThat(again.digest()).isEqualTo(state.digest());
            assertThat(again.phase()).isEqualTo(state.phase());
            assertThat(again.latestPlacement().quorums())
                    .isEqualTo(state.latestPlacement().quorums());
            assertThat(again.number()).isEqualTo(state.number());
            bytes[bytes.length / 2]++;
            assertThatThrownBy(() -> ClusterStateCodec.decode(bytes)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
