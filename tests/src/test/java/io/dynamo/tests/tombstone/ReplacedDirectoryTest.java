package io.dynamo.tests.tombstone;

import static io.dynamo.tests.tombstone.VectorPruningTest.LONG_ENOUGH;
import static io.dynamo.tests.tombstone.VectorPruningTest.cluster;
import static io.dynamo.tests.tombstone.VectorPruningTest.entries;
import static io.dynamo.tests.tombstone.VectorPruningTest.overwrite;
import static io.dynamo.tests.tombstone.VectorPruningTest.runs;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The entries of a replaced directory are pruned, and never those of its successor, whatever its clock says. */
class ReplacedDirectoryTest {

    private static final List<String> ALL = List.of("a", "b", "c");

    /** Restarts a node on an empty directory, as the memory engine does. */
    private static void replaceDirectory(TestCluster cluster, String node) {
        cluster.restartEmpty(node);
        cluster.time.run(Duration.ofSeconds(15));
    }

    @Test
    @Tag("deep")
    void entriesOfReplacedDirectories_arePruned_onlyWhenOldEnough() {
        try (TestCluster cluster = cluster(3)) {
            for (int run = 1; run <= 5; run++) {
                replaceDirectory(cluster, "b");
                overwrite(cluster, "b", "k", "b" + run);
            }
            cluster.time.run(Duration.ofSeconds(30));
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();

            cluster.time.run(LONG_ENOUGH);

            ALL.forEach(node -> assertThat(entries(cluster, node, "k")).isEqualTo(1));
            ALL.forEach(node -> assertThat(cluster.values(node, "k")).containsExactly("b5"));
        }
    }

    /** Gives b an incarnation that seems older than the one that it has replaced, which has written the key. */
    private static void replaceDirectoryWithAClockThatIsBehind(TestCluster cluster) {
        overwrite(cluster, "b", "k", "before");
        cluster.setClock("b", Duration.ofSeconds(-10));
        replaceDirectory(cluster, "b");
        cluster.time.run(LONG_ENOUGH);
    }

    @Test
    void runningIncarnationThatLooksEnded_keepsItsEntry_andBlocksNoOther() {
        try (TestCluster cluster = cluster(3, "advanced.version-vector.prune-threshold", "1")) {
            replaceDirectoryWithAClockThatIsBehind(cluster);
            overwrite(cluster, "b", "k", "after");
            Actor running = cluster.held("a", "k").context().actors().get(0);
            runs(cluster, "a", "k", 3);

            cluster.time.run(LONG_ENOUGH);

            for (String node : ALL) {
                assertThat(cluster.held(node, "k").context().actors())
                        .hasSize(3)
                        .contains(running);
                assertThat(cluster.core(node).purgeBlocked()).isEmpty();
            }
        }
    }

    @Test
    void session_waitsForARunningIncarnationThatLooksEnded() {
        try (TestCluster cluster = cluster(3)) {
            replaceDirectoryWithAClockThatIsBehind(cluster);
            Context seen = cluster.text("b").get("k").context();
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            Context token = cluster.text("b").put("k", "after", seen).context();

            ReadResult<String> result = cluster.text("c").get("k", Option.r(1), Option.session(token));

            assertThat(result.value()).contains("after");
        }
    }
}
