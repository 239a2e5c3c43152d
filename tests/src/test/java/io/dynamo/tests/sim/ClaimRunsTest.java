package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the simulation profile {@link ClaimRuns}. */
@Tag("deep")
@Tag("nightly")
class ClaimRunsTest {

    static LongStream seeds() {
        return LongStream.rangeClosed(Tier.size(1, 11), Tier.size(10, 300));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noKeyHasTwoOwners_orAReleasedOne(long seed) {
        Simulation.Report report = ClaimRuns.run(seed);

        assertThat(report.violations())
                .as("bash .ci/simulate --seeds %d --profile claims%n%s", seed, report.timelines())
                .isEmpty();
    }
}
