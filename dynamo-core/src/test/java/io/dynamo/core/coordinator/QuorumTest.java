package io.dynamo.core.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.coordinator.Quorum.Kind;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which answers count. The primaries are a, b and c; d and this node are fallbacks. */
class QuorumTest {

    private final FakePeer a = new FakePeer("a", false);
    private final FakePeer b = new FakePeer("b", false);
    private final FakePeer c = new FakePeer("c", false);
    private final FakePeer d = new FakePeer("d", false);
    private final FakePeer self = new FakePeer("e", true);
    private RoutingTable routing = new FakeRoutingTable(1, 3, a, b, c, d, self);

    @Test
    void write_isPending_thenImpossible_thenMetByAnotherReplica() {
        Quorum quorum = quorum(Kind.WRITE, 2, 0);
        answer(quorum, a, Status.ACKNOWLEDGED);
        ReplicaCall open = quorum.add(b, true);
        assertThat(quorum.isMet()).isFalse();
        assertThat(quorum.isPending()).isTrue();

        open.close(Status.FAILED, "", 0);
        assertThat(quorum.isMet()).isFalse();
        assertThat(quorum.isPending()).isFalse();

        answer(quorum, c, Status.ACKNOWLEDGED);
        assertThat(quorum.isMet()).isTrue();
    }

    @Test
    void write_primaryAndItsFallback_countOnce() {
        Quorum quorum = quorum(Kind.WRITE, 2, 0);
        answer(quorum, d, Status.HINTED, "a");
        answer(quorum, a, Status.ACKNOWLEDGED);

        assertUnmet(quorum, "already counted");
    }

    @Test
    void write_ownHintForAllPrimaries_countsBesideAHintForOne() {
        Quorum quorum = quorum(Kind.WRITE, 2, 0);
        answer(quorum, self, Status.HINTED, "a", "b", "c");
        answer(quorum, d, Status.HINTED, "a");

        assertThat(quorum.isMet()).isTrue();
        assertThat(quorum.isMetByPrimaries()).isFalse();
    }

    @Test
    void write_withPw_countsOnlyPrimaries() {
        Quorum quorum = quorum(Kind.WRITE, 2, 2);
        answer(quorum, a, Status.ACKNOWLEDGED);
        answer(quorum, d, Status.HINTED, "b");

        assertUnmet(quorum, "with pw = 2");
    }

    @Test
    void write_replicaLosesItsData_noLongerCounts() {
        Quorum quorum = quorum(Kind.WRITE, 1, 0);
        answer(quorum, a, Status.ACKNOWLEDGED);
        a.dataGeneration++;

        assertUnmet(quorum, "lost its data");
    }

    @Test
    void write_partitionStartsToMove_needsTheNextPrimariesToo() {
        Quorum quorum = quorum(Kind.WRITE, 2, 0);
        answer(quorum, a, Status.ACKNOWLEDGED);
        answer(quorum, b, Status.ACKNOWLEDGED);
        routing = new FakeRoutingTable(2, 3, new Peer[] {a, b, c}, new Peer[] {b, c, d});
        assertThat(quorum.refreshRouting()).isTrue();
        assertUnmet(quorum, "at the replicas that are taking over");

        answer(quorum, d, Status.ACKNOWLEDGED);
        assertThat(quorum.isMet()).isTrue();
    }

    @Test
    void read_notFoundOfAFallback_countsOnceNoPrimaryIsLeft() {
        Quorum quorum = quorum(Kind.READ, 2, 0);
        answer(quorum, a, Status.NOT_FOUND);
        answer(quorum, b, Status.UNREACHABLE);
        answer(quorum, d, Status.NOT_FOUND);
        assertUnmet(quorum, "a primary replica may have newer data");

        c.isLinked = false;
        assertThat(quorum.isMet()).isTrue();
    }

    @Test
    void valueOfAFallback_countsForAReadButNotForAScan() {
        Quorum read = quorum(Kind.READ, 1, 0);
        Quorum scan = quorum(Kind.SCAN, 1, 0);
        answer(read, d, Status.VALUE);
        answer(scan, d, Status.VALUE);

        assertThat(read.isMet()).isTrue();
        assertThat(scan.isMet()).isFalse();
    }

    @Test
    void read_fewerMembersThanR_isMetByAllOfThem() {
        routing = new FakeRoutingTable(1, 3, a);
        Quorum quorum = quorum(Kind.READ, 2, 2);
        answer(quorum, a, Status.VALUE);

        assertThat(quorum.isMet()).isTrue();
    }

    private Quorum quorum(Kind kind, int required, int requiredPrimaries) {
        return new Quorum(kind, () -> routing, "s", 0, required, requiredPrimaries);
    }

    private static void answer(Quorum quorum, Peer peer, Status status, String... hintFor) {
        ReplicaCall call = quorum.add(peer, quorum.isPrimary(peer));
        call.hintFor = List.of(hintFor);
        call.close(status, "", 0);
    }

    private static void assertUnmet(Quorum quorum, String reason) {
        assertThat(quorum.isMet()).isFalse();
        assertThat(quorum.failure("request", Outcome.UNKNOWN, null, 0)).hasMessageContaining(reason);
    }
}
