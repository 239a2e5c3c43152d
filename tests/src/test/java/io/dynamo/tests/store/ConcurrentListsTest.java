package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the conflicts in lists that few seeds of the simulation produce. */
class ConcurrentListsTest {

    record Task(@Id String id, boolean done) {}

    record Board(List<String> tags, List<Task> tasks) {}

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 4));

    @Test
    void twoMoves_ofOneValue_leaveItOnce() {
        assertThat(merge(tags("a b c d"), tags("b c a d"), tags("b c d a"))).isEqualTo(tags("b c d a"));
    }

    @Test
    void insertsIntoOneGap_doNotInterleave() {
        assertThat(merge(tags("a b"), tags("a 1 2 b"), tags("a x y b"))).isIn(tags("a 1 2 x y b"), tags("a x y 1 2 b"));
    }

    @Test
    void laterEdit_doesNotUndoAMove() {
        Task a = new Task("a", false);
        Task b = new Task("b", false);
        Task c = new Task("c", false);
        Task done = new Task("a", true);

        Runnable edit = () -> boards("b").update("k", _ -> tasks(done, b, c), Option.r(1), Option.w(1));

        assertThat(merge(tasks(a, b, c), tasks(b, c, a), edit)).isEqualTo(tasks(b, c, done));
    }

    private Board merge(Board start, Board earlier, Board later) {
        return merge(start, earlier, () -> boards("b").put("k", later, Option.r(1), Option.w(1)));
    }

    private Board merge(Board start, Board earlier, Runnable later) {
        boards("a").put("k", start, Option.w(3));
        cluster.isolate("a");
        boards("a").put("k", earlier, Option.r(1), Option.w(1));
        cluster.run(Duration.ofSeconds(1));
        later.run();
        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(5));
        return boards("a").get("k", Option.r(3)).orElseThrow();
    }

    private Records<Board> boards(String node) {
        return Records.open(cluster.open(node), "boards", tasks());
    }

    private static Board tags(String text) {
        return new Board(List.of(text.split(" ")), List.of());
    }

    private static Board tasks(Task... tasks) {
        return new Board(List.of(), List.of(tasks));
    }
}
