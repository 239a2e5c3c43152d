package io.dynamo.json;

import static io.dynamo.json.ListMergeTest.NEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.document.Document;
import io.dynamo.json.ListMergeTest.Board;
import io.dynamo.json.ListMergeTest.Task;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.testsupport.Tier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Shows that a capped list does not grow with its history, even if no metadata can be compacted (ADR 0068). */
class ListGrowthTest {
    @Test
    @Tag("deep")
    void last50_withAMemberDown_keepsItsSize() {
        assertKeepsItsSize(300);
    }

    @Test
    @Tag("deep")
    @Tag("nightly")
    @Timeout(3_600)
    void last50_afterManyAppends_keepsItsSize() {
        assertKeepsItsSize(Tier.size(1_000, 100_000));
    }

    private static void assertKeepsItsSize(int appends) {
        SimulatedCluster cluster =
                SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 16));
        List<Records<Board>> writers = Stream.of("a", "b")
                .map(node -> Records.open(cluster.open(node), "boards", NEW))
                .toList();
        cluster.crash("c");
        int early = 0;
        for (int i = 1; i <= appends; i++) {
            String id = "e" + (1_000_000 + i);
            writers.get(i % 3 % 2).update("k", Player.inPlace(board -> {
                board.tags().add(id);
                board.tasks().add(new Task(id, "", 1));
                while (board.tags().size() > 50) {
                    board.tags().remove(0);
                    board.tasks().remove(0);
                }
            }));
            early = i == 100 ? bytes(cluster) : early;
        }

        System.out.println("bytes after 100 appends: " + early + "; after " + appends + ": " + bytes(cluster));
        assertThat(bytes(cluster)).isLessThan(early * 11 / 10);
    }

    private static int bytes(SimulatedCluster cluster) {
        var store = cluster.open("a").store("boards", Document.CODEC, Document.RECONCILER);
        return Document.CODEC.encode(store.get("k").value().orElseThrow()).length;
    }
}
