package io.dynamo.core.coordinator;

import static io.dynamo.core.coordinator.FakeLane.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Outcome;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Fallbacks take the place of primaries that are down, slow or failing, and count once (Dynamo §4.6). */
class SloppyQuorumTest extends CoordinatorFixture {

    SloppyQuorumTest() {
        routing = list(1, self, b, c, d, e);
    }

    private static List<String> hintFor(FakePeer peer) {
        return ((PutReplicaRequest) peer.last()).hintFor();
    }

    private static WritePlan plan(int w, int pw) {
        return new WritePlan(w, pw, 0, SECOND, false);
    }

    @Test
    void suspectedPrimary_fallbackStoresAHint() {
        b.isSuspected = true;
        CompletableFuture<CoordinatedWrite> result = put(plan(3, 0));
        assertThat(b.received).isEmpty();
        assertThat(hintFor(c)).isEmpty();
        assertThat(hintFor(d)).containsExactly("b");
        acknowledge(c);
        assertThat(result).isNotDone();
        acknowledge(d);
        assertThat(result).isCompleted();
    }

    @Test
    void primaryThatJustDied_isTheOnlyTargetOfTheHint() {
        b.isGone = true;
        put(plan(3, 0));
        assertThat(hintFor(d)).as("c is about to answer").containsExactly("b");
    }

    @Test
    void unresponsivePrimary_fallbackIsAskedAfterAQuarterOfTheTimeout() {
        put(plan(3, 0));
        acknowledge(c);
        runtime.advance(SECOND / 4 - 2);
        assertThat(d.received).isEmpty();
        runtime.advance(2);
        assertThat(hintFor(d)).containsExactly("b");
        assertThat(b.received).as("asked again").hasSize(2);
        runtime.advance(SECOND / 4);
        assertThat(e.received).as("the fallback is unresponsive, too").isNotEmpty();
    }

    @Test
    void unresponsivePrimaries_areAllTargetsOfEachHint() {
        put(plan(3, 0));
        runtime.advance(SECOND / 4);
        assertThat(hintFor(d)).containsExactly("b", "c");
        assertThat(hintFor(e)).containsExactly("b", "c");
    }

    /** Traps T15: the fallback hands its copy to that same primary, and deletes it. */
    @Test
    void latePrimaryAndItsFallback_countOnce() {
        c.isLinked = false;
        e.isLinked = false;
        CompletableFuture<CoordinatedWrite> result = put(plan(3, 0));
        assertThat(hintFor(d)).containsExactly("c");
        acknowledge(d);
        assertThat(result).as("itself, and d for c").isNotDone();
        acknowledge(b);
        assertThat(result).isCompleted();

        c.isLinked = true;
        c.isSuspected = true;
        CompletableFuture<CoordinatedWrite> second = put(plan(3, 0), command(8, null));
        acknowledge(d);
        runtime.advance(SECOND / 4);
        acknowledge(c);
        assertThat(second).as("d and c are one").isNotDone();
        acknowledge(b);
        assertThat(second).isCompleted();
    }

    @Test
    void nextPrimary_countsForTheCurrentPrimaries_onlyWithAHint() {
        moveTo(self, b, d, c, e);
        cutOff(b, c, e);
        CompletableFuture<CoordinatedWrite> result = put(WRITE);
        PutReplicaResponse ofRecord = d.acknowledgement();
        acknowledge(d);
        assertThat(hintFor(d)).containsExactly("b", "c");

        lane.execute(() -> home.requests.onResponse(d, d.lastId, ofRecord));
        assertThat(result).as("the first answer has arrived twice").isNotDone();
        acknowledge(d);
        assertThat(result).isCompleted();
    }

    @Test
    void nextPrimary_isNotAskedForAHint_whileCurrentPrimariesMayAnswer() {
        moveTo(self, b, d, c, e);
        put(WRITE);
        acknowledge(d);
        runtime.advance(SECOND / 4 - 2);
        assertThat(d.received).hasSize(1);
        runtime.advance(2);
        assertThat(hintFor(d)).containsExactly("b", "c");
    }

    @Test
    void primaryWithAHint_countsNeitherTwice_norForPw() {
        moveTo(self, b, d, c, e);
        for (WritePlan plan : List.of(plan(3, 0), plan(2, 2))) {
            CompletableFuture<CoordinatedWrite> result = put(plan, command(plan.w(), null));
            acknowledge(d);
            runtime.advance(SECOND / 4);
            assertThat(hintFor(d)).isNotEmpty();
            acknowledge(d);
            runtime.advance(SECOND);
            assertThat(result).isCompletedExceptionally();
        }
    }

    /** An abort removes it with all its data. */
    @Test
    void joiningNode_doesNotCountForTheCurrentPrimaries() {
        FakePeer joining = new FakePeer("f", false);
        moveTo(self, b, joining, c, d, e);
        cutOff(b, c, d);
        CompletableFuture<CoordinatedWrite> result = put(WRITE);
        acknowledge(joining);
        runtime.advance(SECOND);
        assertThat(joining.received).hasSize(1);
        assertThat(result).isCompletedExceptionally();
    }

    private static void cutOff(FakePeer... peers) {
        List.of(peers).forEach(peer -> peer.isLinked = false);
    }

    private void moveTo(Peer... next) {
        routing = new FakeRoutingTable(2, 3, routing.preferenceList(0), next);
    }

    @Test
    void fallbackThatLosesItsDiskMeanwhile_doesNotCount() {
        b.isLinked = false;
        put(plan(1, 0));
        assertThat(hintFor(d)).containsExactly("b");
        acknowledge(d);
        d.dataGeneration++;
        acknowledge(c);
        runtime.advance(SECOND);
        assertThat(missedWrites()).isEqualTo(1);
    }

    @Test
    void latePrimary_isAwaitedBriefly_beforeAMissedWriteIsRecorded() {
        routing = list(1, self, b, c);
        assertThat(put(plan(1, 0))).isCompleted();
        acknowledge(c);
        runtime.advance(45_000_000);
        assertThat(missedWrites()).isZero();
        acknowledge(b);
        runtime.advance(SECOND);
        assertThat(missedWrites()).isZero();
        assertThat(home.requests.size()).isZero();

        put(plan(1, 0), command(8, null));
        acknowledge(c);
        runtime.advance(60_000_000);
        assertThat(missedWrites()).isEqualTo(1);
        assertThat(home.requests.size()).isZero();
        assertThat(b.received).as("nobody is asked again").hasSize(2);
    }

    @Test
    void suspectedPrimary_getsAMissedWriteAtOnce() {
        routing = list(1, self, b, c);
        b.isSuspected = true;
        put(plan(2, 0));
        acknowledge(c);
        assertThat(missedWrites()).isEqualTo(1);
        assertThat(home.requests.size()).isZero();
    }

    @Test
    void primaryThatRefusesLate_getsAMissedWrite_andNoOtherNodeIsAsked() {
        put(plan(2, 0));
        acknowledge(c);
        long request = b.lastId;
        lane.execute(
                () -> home.requests.onResponse(b, request, new Rejection(Rejection.Reason.STORAGE_FAILED, "broken")));
        assertThat(missedWrites()).isEqualTo(1);
        assertThat(d.received).isEmpty();
    }

    private long missedWrites() {
        return home.data.handoffs().countFor("b");
    }

    @Test
    void refusedHint_goesToTheNextFallback() {
        b.isSuspected = true;
        CompletableFuture<CoordinatedWrite> result = put(plan(3, 0));
        long request = d.lastId;
        lane.execute(() -> home.requests.onResponse(d, request, new Rejection(Rejection.Reason.HINTS_FULL, "full")));
        assertThat(hintFor(e)).containsExactly("b");
        acknowledge(e);
        acknowledge(c);
        assertThat(result).isCompleted();
    }

    @Test
    void unreachablePrimaries_fallbacksCountForWButNotForPw() {
        b.isLinked = false;
        c.isLinked = false;
        CompletableFuture<CoordinatedWrite> refused = put(plan(1, 2));
        assertThat(failureOf(refused).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        CompletableFuture<CoordinatedWrite> result = put(plan(2, 1), command(8, null));
        acknowledge(d);
        assertThat(result).isCompleted();
    }

    @Test
    void allPrimariesDown_coordinatorIsTheFallbackForAll() {
        routing = list(1, b, c, d, self, e);
        List.of(b, c, d).forEach(peer -> peer.isLinked = false);
        assertThat(put(plan(1, 0))).isCompleted();
        CompletableFuture<CoordinatedWrite> two = put(plan(2, 0), command(8, null));
        assertThat(hintFor(e)).containsExactly("b", "c", "d");
        acknowledge(e);
        assertThat(two).isCompleted();
        CompletableFuture<CoordinatedWrite> three = put(plan(3, 0), command(9, null));
        assertThat(failureOf(three).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void fallback_acceptsAForwardedWrite_evenIfPrimariesSeemUp() {
        routing = list(1, b, c, d, e, self);
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        lane.execute(() -> assertThat(coordinator.putForwarded(STORE, KEY, command(), plan(2, 0), result))
                .isTrue());
        assertThat(hintFor(b)).as("a primary").isEmpty();
        acknowledge(b);
        acknowledge(c);
        assertThat(result).isCompleted();
    }

    @Test
    void unresponsiveCoordinators_forwarderReadsAndThenMints() {
        routing = list(1, b, c, d, self, e);
        put(plan(1, 0));
        assertThat(b.received).hasSize(1);
        for (int eighth = 0; eighth < 6; eighth++) {
            runtime.advance(SECOND / 8);
        }
        assertThat(b.last()).as("it may have been minted there").isInstanceOf(GetReplicaRequest.class);
        assertThat(e.last()).as("or by another fallback").isInstanceOf(GetReplicaRequest.class);
    }

    @Test
    void readOnAFallback_asksAPrimary() {
        routing = list(1, b, c, d, self, e);
        b.isSuspected = true;
        get(new ReadPlan(1, 0, false, SECOND, false));
        assertThat(c.received).hasSize(1);
    }

    @Test
    void notFoundOfFallbacks_waitsForSuspectedPrimaries() {
        b.isSuspected = true;
        c.isSuspected = true;
        CompletableFuture<CoordinatedRead> result = get(READ);
        answer(d.received.isEmpty() ? e : d, VersionSet.EMPTY);
        assertThat(result).as("b and c may know it").isNotDone();
        assertThat(b.received).hasSize(1);
        assertThat(c.received).hasSize(1);
        runtime.advance(SECOND / 4);
        assertThat(result).as("they are unresponsive").isCompleted();
    }

    @Test
    void notFoundOfAFallback_besideADeadPrimary_waitsForASilentOne_forOverHalfOfTheTimeout() {
        c.isLinked = false;
        CompletableFuture<CoordinatedRead> result = get(READ);
        runtime.advance(SECOND / 4);
        answer(d, VersionSet.EMPTY);
        runtime.advance(SECOND * 3 / 10);
        assertThat(result).as("b may still answer").isNotDone();

        runtime.advance(SECOND / 10);

        assertThat(result).isCompleted();
    }

    @Test
    void notFoundOfFallbacks_doesNotCountIfAPrimaryFailed() {
        b.isSuspected = true;
        c.isSuspected = true;
        CompletableFuture<CoordinatedRead> result = get(READ);
        answer(d.received.isEmpty() ? e : d, VersionSet.EMPTY);
        for (FakePeer primary : List.of(b, c)) {
            long request = primary.lastId;
            lane.execute(() -> home.requests.onResponse(
                    primary, request, new Rejection(Rejection.Reason.STORAGE_FAILED, "the disk is broken")));
        }
        answer(d.received.isEmpty() ? d : e, VersionSet.EMPTY);
        assertThat(result).isCompletedExceptionally();
    }
}
