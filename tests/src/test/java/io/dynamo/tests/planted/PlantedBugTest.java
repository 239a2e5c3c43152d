package io.dynamo.tests.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that every planted bug is noticed, by its scripted test or by the simulator (ADR 0018). */
@Tag("nightly")
class PlantedBugTest {

    // If every second seed finds a bug, the chance that all of these miss it is 1 in 4,096.
    private static final int SEEDS = 12;

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("scripted")
    void bug_withAScriptedTest_failsAnAssertionOfIt(PlantedBug bug) {
        ScriptedTest test = bug.test().orElseThrow();

        assertThat(new PatchedProduct(bug.patches()).run(test))
                .as("failures of %s if %s", test, bug)
                .hasAtLeastOneElementOfType(AssertionError.class);
    }

    /** A test that fails because of the class loader would seem to notice any bug. */
    @Test
    void scriptedTests_withoutABug_pass() {
        PatchedProduct unchanged = new PatchedProduct(List.of());

        assertThat(scripted().stream().flatMap(bug -> bug.test().stream()).distinct())
                .allSatisfy(test -> assertThat(unchanged.run(test)).isEmpty());
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("simulated")
    void bug_withoutAScriptedTest_isFoundWithinAFewSeeds(PlantedBug bug) {
        PatchedProduct product = new PatchedProduct(bug.patches());

        assertThat(LongStream.rangeClosed(1, SEEDS).anyMatch(seed -> bug.isFoundBy(seed, product)))
                .withFailMessage("%d seeds of %s miss that %s: name a scripted test for it", SEEDS, bug.profile(), bug)
                .isTrue();
    }

    static List<PlantedBug> scripted() {
        return PlantedBug.selected().filter(bug -> bug.test().isPresent()).toList();
    }

    static List<PlantedBug> simulated() {
        return PlantedBug.selected().filter(bug -> bug.test().isEmpty()).toList();
    }
}
