package io.dynamo.core.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.PartitionSummary;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangeResultTest {

    /** Ten records with the root 1 were sent to an empty receiver. */
    private static final ExchangeResult COPY = result(State.COMPLETE, summary(10, 1), PartitionSummary.EMPTY);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "equal count and root,                 EQUAL,    10, 1, 10, 1, true",
        "another count,                        EQUAL,    10, 1,  9, 1, false",
        "another root although nobody writes,  COMPLETE, 10, 1, 10, 2, false",
        "writes are on their way,              COMPLETE, 12, 3, 11, 2, true",
        "writes do not excuse a lost record,   COMPLETE, 12, 3,  9, 2, false",
        "a record was not acknowledged,        TAKEN,    12, 3, 11, 2, false",
        "no answer to a primary without data,   GIVEN_UP,  0, 0,  0, 0, false"
    })
    void confirmation_afterACopy_dependsOnCountsAndRoots(
            String name, State state, long records, long root, long theirRecords, long theirRoot, boolean expected) {
        ExchangeResult result = result(state, summary(records, root), summary(theirRecords, theirRoot));
        assertThat(result.isConfirmed(COPY)).as(name).isEqualTo(expected);
        assertThat(result.isConfirmed(null)).as("without a copy before it").isEqualTo(expected && state == State.EQUAL);
    }

    private static ExchangeResult result(State state, PartitionSummary here, PartitionSummary there) {
        return new ExchangeResult(state, 0, 0, false, here, there);
    }

    private static PartitionSummary summary(long records, long root) {
        return new PartitionSummary(records, new Digest(0, root));
    }
}
