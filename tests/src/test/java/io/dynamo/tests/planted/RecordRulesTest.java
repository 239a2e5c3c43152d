package io.dynamo.tests.planted;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests each rule of records with one conflict, for the {@link RecordBugs}. Not every seed of the simulation has one. */
class RecordRulesTest {
    private static final Option[] ALONE = {Option.r(1), Option.w(1)};
    private static final Shop EMPTY = new Shop(Map.of(), List.of(), 0);
    private static final Shop RATED = new Shop(Map.of(), List.of(5), 0);

    record Shop(
            Map<String, Set<Integer>> shelves,
            List<Integer> ratings,
            @Sum long balance) {}

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 4));

    @Test
    void editBesideADelete_leavesNoRecord() {
        assertThat(merge(EMPTY, () -> update("a", RATED), () -> shops("b").delete("k")))
                .isEmpty();
    }

    @Test
    void editBesideADelete_staysOutOfANewRecord() {
        Runnable createAgain = () -> {
            shops("b").delete("k");
            update("b", shelf(1));
        };

        Shop edited = new Shop(Map.of(), List.of(5), 7);

        assertThat(merge(EMPTY, () -> update("a", edited), createAgain)).contains(shelf(1));
    }

    @Test
    void addBesideADelete_staysInACounter() {
        counters("a").add("k", 1, Option.w(3));

        runConcurrently(
                () -> counters("a").add("k", 2, ALONE), () -> counters("b").delete("k"));

        assertThat(counters("a").get("k", Option.r(3))).isEqualTo(2);
    }

    @Test
    void additionBesideTheRemovalOfItsSet_stays() {
        assertThat(merge(shelf(1), () -> update("a", shelf(1, 2)), () -> update("b", EMPTY)))
                .contains(shelf(2));
    }

    @Test
    void equalAppends_allCount() {
        assertThat(merge(EMPTY, () -> update("a", RATED), () -> update("b", RATED)))
                .contains(new Shop(Map.of(), List.of(5, 5), 0));
    }

    @Test
    void equalPuts_setASumOnce() {
        Shop funded = new Shop(Map.of(), List.of(), 100);

        assertThat(merge(
                        EMPTY,
                        () -> shops("a").put("k", funded, ALONE),
                        () -> shops("b").put("k", funded)))
                .contains(funded);
    }

    private Optional<Shop> merge(Shop start, Runnable onA, Runnable onB) {
        shops("a").put("k", start, Option.w(3));
        runConcurrently(onA, onB);
        return shops("a").get("k", Option.r(3));
    }

    private void runConcurrently(Runnable onA, Runnable onB) {
        cluster.isolate("a");
        onA.run();
        onB.run();
        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(5));
    }

    private void update(String node, Shop next) {
        shops(node).update("k", old -> next, ALONE);
    }

    private Records<Shop> shops(String node) {
        return Records.open(cluster.open(node), "shops", EMPTY);
    }

    private Counters counters(String node) {
        return Counters.open(cluster.open(node), "counters");
    }

    private static Shop shelf(Integer... items) {
        return new Shop(Map.of("left", Set.of(items)), List.of(), 0);
    }
}
