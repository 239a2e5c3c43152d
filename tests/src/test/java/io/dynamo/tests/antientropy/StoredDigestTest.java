package io.dynamo.tests.antientropy;

import static io.dynamo.tests.handoff.HintsTest.bytes;
import static io.dynamo.tests.handoff.HintsTest.hint;
import static io.dynamo.tests.handoff.HintsTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Each record has a Merkle-tree digest (Dynamo §4.7; traps T10). */
class StoredDigestTest {

    private static final Duration SOON = Duration.ofSeconds(3);

    private static void assertHasDigest(TestCluster cluster, String id, String key) {
        StoredKey placed = StoredKey.of("notes", bytes(key), 256);
        assertThat(cluster.engine(id).get(KeySpace.MERKLE, placed.treeKey()))
                .isEqualTo(Digest.of(placed.bytes(), cluster.held(id, key)).bytes());
    }

    @Test
    void record_andItsDigest_areWrittenTogether() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("one", "1", Context.none());
            cluster.time.run(SOON);

            for (String id : new String[] {"a", "b", "c"}) {
                assertHasDigest(cluster, id, "one");
                assertThat(cluster.engine(id).entries(KeySpace.MERKLE)).hasSize(1);
            }
        }
    }

    @Test
    void hint_hasNoDigest() {
        try (TestCluster cluster = TestCluster.of(4)) {
            cluster.inject("a", "d", hint(cluster.keyNotOn("d", 3), write(1, "one"), "c"));
            cluster.time.run(SOON);

            assertThat(cluster.engine("d").entries(KeySpace.MERKLE)).isEmpty();
        }
    }
}
