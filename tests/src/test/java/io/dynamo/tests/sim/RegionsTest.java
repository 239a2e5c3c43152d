package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the simulation profile {@link Regions}. Any three seeds in a row cover the three layouts. */
@Tag("deep")
@Tag("nightly")
class RegionsTest {

    static LongStream seeds() {
        return LongStream.rangeClosed(Tier.size(1, 4), Tier.size(3, 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachChangeEnds_whileClientsWrite_andNoPromiseIsBroken(long seed) {
        Simulation.Report report = Regions.run(seed);

        assertThat(report.violations())
                .as("bash .ci/simulate --seeds %d --profile regions%n%s", seed, report.timelines())
                .isEmpty();
    }
}
