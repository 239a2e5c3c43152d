package io.dynamo.tests.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.tests.scripted.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The three primaries of a key are in three zones, so that two of them survive the loss of any zone (Dynamo §4.6). */
class LostZoneTest {

    private static final int KEYS = 100;

    @Test
    void lostZone_leavesEveryKeyReadableAndWriteable_byTwoPrimaries() {
        try (TestCluster cluster = TestCluster.unstarted(6)) {
            cluster.setZones("east", "west", "north", "east", "west", "north");
            List.of("a", "b", "c", "d", "e", "f").forEach(id -> cluster.start(id));
            cluster.link();
            for (int key = 0; key < KEYS; key++) {
                cluster.text("a").put("key" + key, "before", Context.none());
            }
            cluster.kill("c", "f");

            for (int key = 0; key < KEYS; key++) {
                ReadResult<String> read = cluster.text("a").get("key" + key, Option.pr(2));
                assertThat(read.value()).as("key %d", key).contains("before");
                cluster.text("b").put("key" + key, "after", read.context(), Option.pw(2));
                assertThat(cluster.text("d").get("key" + key, Option.pr(2)).value())
                        .as("key %d", key)
                        .contains("after");
            }
        }
    }
}
