package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Checks the three rules of {@link Records} through the nodes of a cluster. */
class RecordRulesSimTest {
    record Line(String name, int quantity) {
        Line {
            Objects.requireNonNull(name, "name");
        }
    }

    record Order(boolean isHeld, Map<String, Line> lines, Map<String, Set<String>> likes, List<Integer> stars) {}

    private static final Order NEW = new Order(false, Map.of(), Map.of(), List.of());
    private static final Order FULL =
            new Order(true, Map.of("tea", new Line("Tea", 1)), Map.of("tea", Set.of("ann")), List.of(5, 5, 4));
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int RACES = 10;

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 5, DynamoConfig.empty().with("cluster.partitions", 8));
    private final Records<Order> a = orders("a");
    private final Records<Order> b = orders("b");

    @Test
    void delete_besideAnEditOfANestedRecord_leavesNothing() {
        UnaryOperator<Order> edit = inPlace(order -> order.lines.put("tea", new Line("Tea", 2)));
        for (int i = 0; i < RACES; i++) {
            String key = "k" + i;
            a.put(key, FULL, Option.w(3));

            await(a.async().delete(key), b.async().updateIfPresent(key, edit));

            assertThat(a.get(key, Option.r(3))).isEmpty();
            assertThat(a.update(key, order -> order)).isEqualTo(NEW);
        }
    }

    @Test
    void addToASet_besideTheRemovalOfThatSetFromItsMap_isKept() {
        a.put("k", FULL);

        Runnable removal = () -> a.update("k", inPlace(order -> order.likes.remove("tea")));
        UnaryOperator<Order> addition = inPlace(order -> order.likes.get("tea").add("bob"));
        LateEdit.beside(removal, cluster.node("b"), "orders", "k", NEW, addition);

        assertThat(a.get("k").map(Order::likes)).contains(Map.of("tea", Set.of("bob")));
    }

    @Test
    void appends_throughFallbacks_thatEqualOlderElements_areAllKept() {
        List<String> nodes =
                NodeInspector.of(cluster.open("a")).place("orders", "k").preferenceList();
        a.put("k", FULL);
        cluster.run(LIMIT);
        for (String primary : nodes.subList(0, 3)) {
            for (String fallback : nodes.subList(3, 5)) {
                cluster.disconnect(primary, fallback);
                cluster.disconnect(fallback, primary);
            }
        }
        cluster.run(LIMIT);

        for (int stars : List.of(5, 4, 5, 1)) {
            orders(nodes.get(4)).update("k", inPlace(order -> order.stars.add(stars)), Option.pr(0));
        }
        cluster.reconnectAll();
        assertThat(cluster.settle()).isTrue();

        assertThat(a.get("k").map(Order::stars)).contains(List.of(5, 5, 4, 5, 4, 5, 1));
    }

    @Test
    void append_withUnknownOutcome_insertsOnceWhenRetried() {
        String primary = NodeInspector.of(cluster.open("a"))
                .place("orders", "k")
                .preferenceList()
                .get(0);
        UnaryOperator<Order> append = inPlace(order -> order.stars.add(5));
        a.put("k", FULL, Option.w(3));
        cluster.isolate(primary);
        DynamoException failure = catchThrowableOfType(
                DynamoException.class, () -> orders(primary).update("k", append, Option.r(1)));
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        cluster.reconnectAll();
        assertThat(cluster.settle()).isTrue();

        orders(primary).update("k", append, Option.retryOf(failure.writeId().orElseThrow()));

        Optional<Order> stored = b.get("k", Option.r(3));
        assertThat(stored.map(Order::stars)).contains(List.of(5, 5, 4, 5));
    }

    private void await(CompletionStage<?> first, CompletionStage<?> second) {
        cluster.await(first, LIMIT);
        cluster.await(second, LIMIT);
    }

    private Records<Order> orders(String node) {
        return Records.open(cluster.open(node), "orders", NEW);
    }
}
