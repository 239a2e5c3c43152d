package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Expiry;
import io.dynamo.api.Outcome;
import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.Sequencing;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checker for writes that two coordinators execute. */
class CoordinationCheckerTest {

    private static final WriteId WRITE = new WriteId(1, 2);

    private final CoordinationChecker coordinationChecker = new CoordinationChecker(node -> true);

    @Test
    void secondNode_withoutTheRetryFlag_isFound() {
        ask("a", Attempt.FIRST);
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        ask("b", Attempt.FIRST);
        assertThat(coordinationChecker.executed("b", WRITE, "k"))
                .startsWith("b executed write")
                .contains("without a warning about a");
    }

    @Test
    void secondNode_withoutTheRetryFlagAndFirstToMint_isFound() {
        ask("a", Attempt.FIRST);
        ask("b", Attempt.FIRST);
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("a", WRITE, "k")).startsWith("b executed write");
    }

    @Test
    void secondNode_afterTheClientsNodeMinted_needsTheRetryFlag() {
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        ask("b", Attempt.RETRY);
        assertThat(coordinationChecker.executed("b", WRITE, "k")).startsWith("b executed write");
    }

    @Test
    void secondNode_withTheRetryFlag_mayMint() {
        ask("a", Attempt.FIRST);
        ask("b", Attempt.RETRY_ELSEWHERE);
        coordinationChecker.looked("b", "k");
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
    }

    @Test
    void firstNode_askedAgainWithTheRetryFlag_mayMint() {
        ask("a", Attempt.FIRST);
        ask("b", Attempt.FIRST);
        assertThat(coordinationChecker.executed("b", WRITE, "k")).isEmpty();
        ask("a", Attempt.RETRY_ELSEWHERE);
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
    }

    @Test
    void sameNode_askedTwice_isNotASecondNode() {
        ask("a", Attempt.FIRST);
        ask("a", Attempt.RETRY);
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
        assertThat(coordinationChecker.executed("a", WRITE, "k")).isEmpty();
    }

    @Test
    void secondNode_thatSkipsTheLookup_isFound() {
        ask("a", Attempt.FIRST);
        ask("b", Attempt.RETRY_ELSEWHERE);
        coordinationChecker.looked("b", "another");
        coordinationChecker.looked("a", "k");
        assertThat(coordinationChecker.executed("b", WRITE, "k"))
                .startsWith("b was warned that write")
                .contains("without reading first");
    }

    @Test
    void secondNode_isolated_mayMintWithoutALookup() {
        CoordinationChecker alone = new CoordinationChecker(node -> false);
        alone.retried("b", WRITE, "k");
        assertThat(alone.executed("b", WRITE, "k")).isEmpty();
    }

    @Test
    void retryByAClient_needsALookup() {
        coordinationChecker.retried("b", WRITE, "k");
        assertThat(coordinationChecker.executed("b", WRITE, "k")).contains("without reading first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void node_thatRefusedOneCopyOfARequest_mustLookForTheNext(boolean looksAfterTheRefusal) {
        ask("a", Attempt.RETRY_ELSEWHERE);
        coordinationChecker.looked("a", "k");
        coordinationChecker.answered("a", "asker", 7, refusal());
        if (looksAfterTheRefusal) {
            coordinationChecker.looked("a", "k");
        }
        ask("a", Attempt.RETRY_ELSEWHERE);

        assertThat(coordinationChecker.executed("a", WRITE, "k").isEmpty()).isEqualTo(looksAfterTheRefusal);
    }

    @Test
    void firstNode_thatRefused_doesNotCountAsAsked() {
        ask("a", Attempt.FIRST);
        coordinationChecker.answered("a", "asker", 7, refusal());
        ask("b", Attempt.FIRST);
        coordinationChecker.retried("a", WRITE, "k");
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

    private void ask(String node, Attempt earlier) {
        coordinationChecker.forwarded(
                "asker",
                node,
                7,
                new CoordinatePutRequest(
                        "things",
                        new byte[] {1},
                        new WriteCommand(
                                WRITE,
                                CausalContext.EMPTY,
                                true,
                                0,
                                new byte[] {2},
                                Expiry.NEVER,
                                earlier,
                                false,
                                0,
                                null,
                                Lifetime.UNKNOWN,
                                0),
                        new CoordinatePutRequest.Acks(2, 0, 0, false),
                        Sequencing.NONE),
                "k");
    }
}
