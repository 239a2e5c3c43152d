package io.dynamo.tests.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reports how often the simulator finds each planted bug. {@code -Dplanted.search=2000} sets the most seeds for one bug,
 * and {@code -Dplanted.name=hint} selects bugs by a part of their names. Without the first, only the bugs that have no
 * scripted test are searched for.
 */
@Tag("nightly")
class PlantedBugSearchTest {

    private static final int SEEDS_AT_ONCE = 8;
    private static final int FINDS_ENOUGH = 8;

    @ParameterizedTest
    @MethodSource("bugs")
    void bug_thatFewSeedsFind_hasAScriptedTest(PlantedBug bug) {
        PatchedProduct product = new PatchedProduct(bug.patches());
        long seeds = 0;
        long finds = 0;
        while (seeds < Long.getLong("planted.search", 200) && finds < FINDS_ENOUGH) {
            finds += LongStream.rangeClosed(seeds + 1, seeds + SEEDS_AT_ONCE)
                    .parallel()
                    .filter(seed -> bug.isFoundBy(seed, product))
                    .count();
            seeds += SEEDS_AT_ONCE;
        }
        String result = String.format(Locale.ROOT, "%d of %d seeds of %s find: %s", finds, seeds, bug.profile(), bug);
        System.out.println(result);

        // The rule is every second seed; a third leaves room for chance.
        if (3 * finds < seeds) {
            assertThat(bug.test()).as(result).isPresent();
        }
    }

    static List<PlantedBug> bugs() {
        return PlantedBug.selected()
                .filter(bug -> bug.test().isEmpty() || Long.getLong("planted.search") != null)
                .toList();
    }
}
