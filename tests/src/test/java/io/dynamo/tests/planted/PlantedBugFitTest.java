package io.dynamo.tests.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.dynamo.tests.sim.AllProfiles;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the planted bugs still fit the sources, without compiling or running them. */
class PlantedBugFitTest {

    @ParameterizedTest
    @MethodSource("bugs")
    void bug_inTheCurrentSources_findsItsTextsItsTestAndItsProfile(PlantedBug bug) {
        assertThatNoException().as(bug.name()).isThrownBy(() -> {
            Patch.applyAll(bug.patches());
            bug.test().ifPresent(test -> test.in(getClass().getClassLoader()));
        });
        assertThat(bug.profile()).as(bug.name()).isIn(AllProfiles.names());
    }

    static List<PlantedBug> bugs() {
        return PlantedBug.all();
    }
}
