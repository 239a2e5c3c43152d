package io.dynamo.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Outcome;
import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest.EarlierAttempt;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the checker for writes that two coordinators execute. */
class CoordinationCheckerTest {

    private static final WriteId WRITE = new WriteId(1, 2);

    private final CoordinationChecker coordinationChecker = new CoordinationChecker(node -> true);

    @Test
    void secondNode_notTold_isFound() {
        ask("a", EarlierAttempt.NONE);
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        ask("b", EarlierAttempt.NONE);
        assertThat(coordinationChecker.executed("b", WRITE, "k"))
                .startsWith("b executed write")
                .contains("without being told of a");
    }

    @Test
    void secondNode_notToldAndFirstToMint_isFound() {
        ask("a", EarlierAttempt.NONE);
        ask("b", EarlierAttempt.NONE);
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("a", WRITE, "k")).startsWith("b executed write");
    }

    @Test
    void nodeThatWasAsked_afterAClientsOwnNodeMinted_isFoundIfNotTold() {
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        ask("b", EarlierAttempt.AT_RECEIVER);
        assertThat(coordinationChecker.executed("b", WRITE, "k")).startsWith("b executed write");
    }

    @Test
    void secondNode_told_mayMint() {
        ask("a", EarlierAttempt.NONE);
        ask("b", EarlierAttempt.ELSEWHERE);
        coordinationChecker.looked("b", "k");
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
    }

    @Test
    void firstNode_refusedAndToldWhenAskedAgain_mayMint() {
        ask("a", EarlierAttempt.NONE);
        ask("b", EarlierAttempt.NONE);
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
        ask("a", EarlierAttempt.ELSEWHERE);
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
    }

    @Test
    void sameNode_askedTwice_isNoOtherNode() {
        ask("a", EarlierAttempt.NONE);
        ask("a", EarlierAttempt.AT_RECEIVER);
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
    }

    @Test
    void secondNode_toldAndNotLooking_isFound() {
        ask("a", EarlierAttempt.NONE);
        ask("b", EarlierAttempt.ELSEWHERE);
        coordinationChecker.looked("b", "another");
        coordinationChecker.looked("a", "k");
        assertThat(coordinationChecker.executed("b", WRITE, "k"))
                .startsWith("b was told that write")
                .contains("without reading first");
    }

    @Test
    void secondNode_toldAndAloneInTheWorld_mayMint() {
        CoordinationChecker alone = new CoordinationChecker(node -> false);
        alone.repeated("b", WRITE, "k");
        assertThat(alone.executed("b", WRITE, "k")).isEmpty();
    }

    @Test
    void nodeThatItsClientAsksAgain_mustLook() {
        coordinationChecker.repeated("b", WRITE, "k");
        assertThat(coordinationChecker.executed("b", WRITE, "k")).contains("without reading first");
    }

    @Test
    void firstNode_refused_wasNotAsked() {
        ask("a", EarlierAttempt.NONE);
        coordinationChecker.answered("a", "asker", 7, refusal());
        ask("b", EarlierAttempt.NONE);
        coordinationChecker.repeated("a", WRITE, "k");
        coordinationChecker.looked("a", "k");
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
    }

    private static CoordinatePutResponse refusal() {
        return new CoordinatePutResponse(
                CoordinatePutResponse.Failure.STORAGE,
                "full",
                Outcome.NOT_APPLIED,
                1,
                0,
                List.of(),
                Optional.empty(),
                0);
    }

    private void ask(String node, EarlierAttempt earlier) {
        coordinationChecker.forwarded(
                "asker",
                node,
                7,
                new CoordinatePutRequest(
                        "things",
                        new byte[] {1},
                        new CoordinatePutRequest.Write(WRITE, CausalContext.EMPTY, true, 0, new byte[] {2}, 0),
                        new CoordinatePutRequest.Quorum(2, 0, 0),
                        earlier),
                "k");
    }
}
