package io.dynamo.internal.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.testsupport.Frozen;
import io.dynamo.testsupport.Golden;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClaimStateTest {
    private static final ClaimState PROMISED = ClaimState.INITIAL.promise(new Ballot(1_600_000_000_000L, -7), 900);
    private static final ClaimState PROPOSED = PROMISED.propose(new Claim("zoë", 800));
    private static final ClaimState RELEASING = PROPOSED.chosen().promise(new Ballot(1_600_000_000_001L, 3), 1_000);

    @Test
    void encoding_matchesItsGoldenFile() {
        byte[] golden = Golden.check("claim", ClaimState.CODEC.encode(RELEASING));

        assertThat(ClaimState.CODEC.decode(golden)).isEqualTo(RELEASING);
    }

    @Test
    void state_thatAReleaseHasStored_isRead() {
        assertThat(ClaimState.CODEC.decode(Frozen.bytes("36eb4ef6", "claim"))).isEqualTo(RELEASING);
    }

    @Test
    void decode_ofANewerFormat_isRefused() {
        byte[] bytes = ClaimState.CODEC.encode(PROPOSED);
        bytes[2]++;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClaimState.CODEC.decode(bytes))
                .withMessageContaining("format 2; allowed: 1");
    }

    @Test
    void merge_ofAnyTwoSteps_isTheLaterOne() {
        List<ClaimState> steps = List.of(
                ClaimState.INITIAL, PROMISED, PROPOSED, PROPOSED.chosen(), RELEASING, RELEASING.propose(Claim.FREE));

        for (int i = 0; i < steps.size(); i++) {
            for (int j = 0; j < steps.size(); j++) {
                assertThat(steps.get(i).merge(steps.get(j))).isEqualTo(steps.get(Math.max(i, j)));
            }
        }
    }

    @Test
    void merge_withAHigherPromise_keepsTheProposal_andTheLaterExpiry() {
        Ballot higher = new Ballot(1_600_000_000_000L, 5);

        ClaimState merged = PROPOSED.chosen().merge(ClaimState.INITIAL.promise(higher, 100));

        assertThat(merged).isEqualTo(new ClaimState(higher, PROPOSED.accepted(), PROPOSED.claim(), true, 900));
        assertThat(merged.isSettled()).isFalse();
    }
}
