package io.dynamo.core.coordinator;

import static io.dynamo.core.coordinator.FakeLane.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One lane's coordinator reaches a quorum while routing tables change, and with preference lists longer than N. */
class QuorumRequestTest extends CoordinatorFixture {

    @Test
    void placementChangesMidRequest_newPrimariesMustGiveAQuorumToo() {
        CompletableFuture<CoordinatedWrite> result = put();
        routing = list(2, self, d, e);

        acknowledge(b);

        assertThat(result)
                .as("two old primaries have it, but only one of the new ones")
                .isNotDone();
        assertThat(d.received).hasSize(1);
        assertThat(e.received).hasSize(1);
        acknowledge(d);
        assertThat(result).isCompleted();
        assertThat(result.join().answers())
                .filteredOn(answer -> answer.status() == ReplicaAnswer.Status.ACKNOWLEDGED)
                .extracting(ReplicaAnswer::node)
                .containsExactly("a", "b", "d");
    }

    @Test
    void acknowledgement_ofALostCopy_doesNotCount() {
        CompletableFuture<CoordinatedWrite> result = put(new WritePlan(3, 0, 0, SECOND, false));
        acknowledge(b);
        b.dataGeneration++;

        acknowledge(c);

        assertThat(failureOf(result).acknowledged())
                .as("b came back without its data")
                .isEqualTo(2);
    }

    @Test
    void lateAcknowledgement_ofALostCopy_doesNotCount() {
        CompletableFuture<CoordinatedWrite> result = put();
        b.dataGeneration++;

        acknowledge(b);

        assertThat(result).isNotDone();
        acknowledge(c);
        assertThat(result).isCompleted();
    }

    @Test
    void placementChangesMidRequest_newPrimariesUnresponsive_writeIsUnknown() {
        CompletableFuture<CoordinatedWrite> result = put();
        routing = list(2, self, d, e);
        acknowledge(b);
        acknowledge(c);

        runtime.advance(2 * SECOND);

        assertThat(failureOf(result).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void placementChangesMidRequest_samePrimaries_needNoMoreAnswers() {
        CompletableFuture<CoordinatedWrite> result = put();
        routing = list(2, c, b, self);

        acknowledge(b);

        assertThat(result).isCompleted();
    }

    @Test
    void placementChangesMidRequest_readAsksTheNewPrimaries() {
        CompletableFuture<CoordinatedRead> result = get(READ);
        routing = list(2, d, e, c);

        answer(b, VersionSet.EMPTY);

        assertThat(result)
                .as("the old primaries say not found; the new ones may know it")
                .isNotDone();
        VersionSet known = set();
        answer(d, known);
        assertThat(result).isNotDone();
        answer(e, VersionSet.EMPTY);
        assertThat(result.join().set()).isEqualTo(known);
    }

    @Test
    void placementChangesTwiceMidRequest_allThreeGiveAQuorum() {
        CompletableFuture<CoordinatedWrite> result = put();
        routing = list(2, self, d, e);
        acknowledge(b);
        FakePeer f = new FakePeer("f", false);
        FakePeer g = new FakePeer("g", false);
        routing = list(3, self, f, g);

        acknowledge(d);

        assertThat(result).isNotDone();
        acknowledge(g);
        assertThat(result).isCompleted();
    }

    @Test
    void suspectedReplica_isStillAsked_butLast() {
        b.isSuspected = true;
        CompletableFuture<CoordinatedRead> result = get(READ);
        assertThat(b.received).isEmpty();
        assertThat(c.received).hasSize(1);

        runtime.advance(SECOND / 3);
        assertThat(b.received).as("it is the only one left").isNotEmpty();
        VersionSet known = set();
        answer(b, known);

        assertThat(result.join().set()).isEqualTo(known);
    }

    @Test
    void allOthersSuspected_writeIsStillSent() {
        b.isSuspected = true;
        c.isSuspected = true;
        CompletableFuture<CoordinatedWrite> result = put();
        acknowledge(c);
        assertThat(result).isCompleted();
    }

    @Test
    void suspectedCoordinator_isSkipped_unlessAllAreSuspected() {
        routing = list(1, b, c, d, self);
        b.isSuspected = true;
        put();
        assertThat(b.received).isEmpty();
        assertThat(c.received).hasSize(1);
        c.isSuspected = true;
        d.isSuspected = true;
        put();
        assertThat(b.received).hasSize(1);
    }

    @Test
    void unresponsiveCoordinator_isSuspected() {
        routing = list(1, b, c, d, self);
        put();
        assertThat(b.suspicions).isZero();
        runtime.advance(SECOND / 4);
        assertThat(b.suspicions).isEqualTo(1);
        assertThat(b.asked).as("its silence may be another node's").isZero();
    }

    @Test
    void failureDetector_seesEveryRequestAndLateAnswer() {
        put();
        assertThat(List.of(b.asked, c.asked)).containsExactly(1, 1);
        runtime.advance(SECOND / 4);
        assertThat(List.of(b.asked, c.asked)).as("asked again").containsExactly(2, 2);
        acknowledge(b);
        acknowledge(c);
        assertThat(List.of(b.replies, c.replies))
                .as("the write was done without the second")
                .containsExactly(1, 1);
    }

    @Test
    void longList_primariesDown_fallbacksAreUsedAndWriteResultSaysHinted() {
        routing = list(1, self, b, c, d, e);
        b.isSuspected = true;
        c.isSuspected = true;

        CompletableFuture<CoordinatedWrite> result = put();

        assertThat(b.received).isEmpty();
        assertThat(c.received).isEmpty();
        acknowledge(e);
        assertThat(result.join().answers())
                .extracting(answer -> answer.node() + " " + answer.status())
                .containsExactly("a ACKNOWLEDGED", "d NO_ANSWER", "e HINTED");
    }

    @Test
    void longList_primaryQuorum_doesNotCountFallbacks() {
        routing = list(1, self, b, c, d, e);
        b.isSuspected = true;
        c.isSuspected = true;
        CompletableFuture<CoordinatedWrite> result = put(new WritePlan(2, 2, 0, SECOND, false));

        acknowledge(d);
        acknowledge(e);
        assertThat(b.received).as("suspected, and the only ones that can count").hasSize(1);
        assertThat(c.received).hasSize(1);
        runtime.advance(2 * SECOND);

        assertThat(result).isCompletedExceptionally();
        assertThat(failureOf(result).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void longList_readOfOneOnAFallback_ignoresTheLocalNotFound() {
        routing = list(1, b, c, d, self);
        b.isSuspected = true;
        CompletableFuture<CoordinatedRead> result = get(new ReadPlan(1, 0, false, SECOND, false));
        assertThat(result).as("only a fallback was asked").isNotDone();

        runtime.advance(SECOND / 3);
        VersionSet known = set();
        answer(c.received.isEmpty() ? d : c, known);

        assertThat(result.join().set()).isEqualTo(known);
    }

    @Test
    void longList_notFoundOfAFallback_doesNotOutvoteAPrimary() {
        routing = list(1, b, c, d, e, self);
        b.isSuspected = true;
        CompletableFuture<CoordinatedRead> result = get(READ);
        VersionSet known = set();

        for (FakePeer peer : List.of(d, e)) {
            if (!peer.received.isEmpty()) {
                answer(peer, VersionSet.EMPTY);
            }
        }
        runtime.advance(SECOND / 3);
        for (FakePeer peer : List.of(c, d, e)) {
            if (!peer.received.isEmpty()) {
                answer(peer, peer == c ? known : VersionSet.EMPTY);
            }
        }

        assertThat(result.join().set()).isEqualTo(known);
    }

    /** Two of three primaries then have the write, so the next read finds it even with one primary down. */
    @Test
    void fallbackAnswersFirst_writeWaitsBrieflyForALivePrimary() {
        routing = list(3, self, b, c, d);
        c.isSuspected = true;
        CompletableFuture<CoordinatedWrite> first = put(WRITE);
        acknowledge(d);
        assertThat(first).isNotDone();
        acknowledge(b);
        assertThat(first).isCompleted();

        CompletableFuture<CoordinatedWrite> second = put(WRITE);
        acknowledge(d);
        assertThat(second).isNotDone();
        runtime.advance(SECOND / 16);
        assertThat(second).isCompleted();
    }

    /**
     * Traps T3, kv679: a fallback's hint is its record of the key. Once the hint is delivered and deleted, the same
     * incarnation counts from the beginning, and only a new actor keeps the dots unique.
     */
    @Test
    void fallbackThatForgotAKey_neverReusesADot() {
        routing = list(1, b, c, d, self);
        b.isSuspected = true;
        List<Dot> minted = new ArrayList<>();
        VersionSet primary = VersionSet.EMPTY;
        CausalContext seen = CausalContext.EMPTY;
        for (int round = 0; round < 4; round++) {
            // Alternates between blind writes and writes that have seen the previous one.
            CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
            WriteCommand command = command(round, round % 2 == 0 ? null : seen);
            lane.execute(() -> coordinator.putForwarded(STORE, KEY, command, WRITE, result));
            acknowledge(c);
            runtime.advance(SECOND / 4);
            assertThat(result.join().answers())
                    .as("this node stands in")
                    .anyMatch(answer -> answer.toString().contains("HINTED"));
            minted.add(result.join().dot());
            seen = CausalContext.EMPTY.with(result.join().dot());
            primary = primary.merge(((PutReplicaRequest) c.last()).set());
            forgetHints();
        }

        assertThat(minted).doesNotHaveDuplicates();
        assertThat(minted)
                .as("one run of one node")
                .allMatch(dot -> dot.actor().sameIncarnation(minted.get(0).actor()));
        assertThat(minted).as("it had forgotten").allMatch(dot -> dot.counter() == 1);
        assertThat(primary.versions())
                .extracting(Version::dot)
                .as("what the second and the fourth had seen is replaced, and nothing else")
                .containsExactlyInAnyOrder(minted.get(1), minted.get(3));
    }

    private void forgetHints() {
        WriteBatch all = new WriteBatch();
        try (StorageEngine.Scan hints = home.engine.scan(KeySpace.HINTS, new byte[0], null)) {
            hints.forEachRemaining(hint -> all.delete(KeySpace.HINTS, hint.getKey()));
        }
        home.engine.write(all, Durability.BUFFERED, failure -> {});
    }

    @Test
    void forwardedWrite_outsideThePreferenceList_isNeitherMintedNorForwarded() {
        routing = list(1, b, c, d);
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        boolean[] isTaken = {true};

        lane.execute(() -> isTaken[0] = coordinator.putForwarded(STORE, KEY, command(), WRITE, result));

        assertThat(isTaken[0]).isFalse();
        assertThat(result).isNotDone();
        for (FakePeer peer : List.of(b, c, d)) {
            assertThat(peer.received).isEmpty();
        }
    }

    @Test
    void localRead_waitingForACommit_isTrackedUntilItEnds() {
        routing = new FakeRoutingTable(1, 1, self);
        CompletableFuture<CoordinatedRead> result = new CompletableFuture<>();
        CompletableFuture<CoordinatedWrite> written = new CompletableFuture<>();
        // Both run in one drain, so the write is not yet committed when it is read.
        lane.execute(() -> {
            coordinator.put(STORE, KEY, command(), new WritePlan(1, 0, 0, SECOND, false), written);
            coordinator.get(STORE, KEY, new ReadPlan(1, 0, false, SECOND, false), result);
            assertThat(home.requests.size()).isEqualTo(2);
        });

        assertThat(result).isCompleted();
        assertThat(written).isCompleted();
        assertThat(home.requests.size()).isZero();
    }
}
