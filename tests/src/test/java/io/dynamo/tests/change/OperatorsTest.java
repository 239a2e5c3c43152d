package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.sim.Simulation;
import io.dynamo.testsupport.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the simulation profile {@link Operators}. */
@Tag("sampled")
class OperatorsTest {

    static LongStream seeds() {
        return LongStream.range(0, System.getProperty("test.tier", "fast").equals("fast") ? 1 : Tier.size(8, 200));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void mistakes_loseNothingUnlessForced_andMixNothing(long seed) {
        Simulation.Report report = Operators.run(seed);

        assertThat(report.violations())
                .as("bash .ci/simulate --seeds %d --profile operators%n%s", seed, report.timelines())
                .isEmpty();
    }
}
