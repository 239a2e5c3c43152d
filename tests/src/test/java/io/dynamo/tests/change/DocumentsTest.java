package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.sim.Simulation;
import io.dynamo.testsupport.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the simulation profile {@link Documents}. */
@Tag("sampled")
class DocumentsTest {

    static LongStream seeds() {
        return System.getProperty("test.tier", "fast").equals("fast")
                ? LongStream.of(0)
                : LongStream.range(Tier.size(1, 6), Tier.size(6, 300));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sumsAreExact_andNoFieldOrElementIsLost(long seed) {
        Simulation.Report report = Documents.run(seed);

        assertThat(report.violations())
                .as("bash .ci/simulate --seeds %d --profile documents%n%s", seed, report.timelines())
                .isEmpty();
    }
}
