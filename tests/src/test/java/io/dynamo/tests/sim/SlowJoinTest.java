package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write needs W of the next primaries, which a cluster of one cannot give alone. So it waits until they have opened. */
@Tag("nightly")
class SlowJoinTest extends GrowingCluster {

    @ParameterizedTest(name = "{1} join {0}")
    @CsvSource({"1, 1", "1, 4", "2, 2", "3, 2", "5, 3"})
    void nodesThatOpenSlowly_delayWrites_butNoneIsRefused(int members, int joining) {
        startAlone();
        while (cluster.ids().size() < members) {
            cluster.join();
            awaitSettled();
        }
        for (int i = 0; i < joining; i++) {
            String id = cluster.join();
            assertThat(cluster.runUntil(() -> cluster.members().latest().member(id) != null, LIMIT))
                    .isTrue();
            cluster.pause(id, SECOND.dividedBy(2));
        }
        awaitSettled();
        end(joining + " join " + members);
        assertThat(load.failed).isEmpty();
    }
}
