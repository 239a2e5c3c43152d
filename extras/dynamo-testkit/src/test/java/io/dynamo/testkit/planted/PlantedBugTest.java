package io.dynamo.testkit.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.testkit.planted.PlantedBugSearch.Row;
import io.dynamo.testkit.sim.Simulation;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A simulator is worth what it finds: each planted bug is found by the seed kept for it, or soon after, and the kept
 * seed finds nothing in the product. {@code -Dplanted.search=2000} looks for the seeds anew.
 */
class PlantedBugTest {

    // Any change of the product changes what a seed does, and most bugs are found by many seeds.
    private static final int SEEDS_TRIED = 20;
    private static final String SEARCH = "look for it anew: CONTRIBUTING.md, \"find planted bugs\"";

    @ParameterizedTest
    @MethodSource("bugs")
    void plantedBug_isFound_onItsKeptSeedOrSoonAfter(PlantedBug bug) {
        PatchedSimulation simulation = PatchedSimulation.of(bug);
        assertThat(LongStream.range(bug.seed(), bug.seed() + SEEDS_TRIED))
                .as("seeds from %d on of %s no longer find: %s; %s", bug.seed(), bug.profile(), bug, SEARCH)
                .anyMatch(seed -> simulation.run(seed, bug.profile()).violations().stream()
                        .anyMatch(bug::isShownBy));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void keptSeed_withoutItsBug_findsNothing(PlantedBug bug) {
        assertThat(Simulation.run(bug.seed(), bug.profile()).violations()).isEmpty();
    }

    @Test
    void eachPlantedBug_isFoundBySomeSeed_andTheProductByNone() throws InterruptedException, ExecutionException {
        long seeds = Long.getLong("planted.search", 0);
        assumeTrue(seeds > 0, "skipped: the search takes half an hour; -Dplanted.search=2000 runs it");
        List<Row> rows = PlantedBugSearch.search(seeds, bugs());
        for (PlantedBug bug : bugs()) {
            assertThat(rows).as("found: %s", bug).anyMatch(row -> row.bug().equals(bug.name()) && row.found() > 0);
        }
        assertThat(rows)
                .filteredOn(Row::isOfTheProductAsItIs)
                .allSatisfy(row -> assertThat(row.broken()).isEmpty());
    }

    static List<PlantedBug> bugs() {
        return Stream.of(
                        PlantedBugs.ALL,
                        PlantedPurgeBugs.ALL,
                        PlantedCopyBugs.ALL,
                        PlantedMemberBugs.ALL,
                        PlantedForwardBugs.ALL,
                        PlantedGrowingBugs.ALL)
                .flatMap(List::stream)
                .toList();
    }
}
