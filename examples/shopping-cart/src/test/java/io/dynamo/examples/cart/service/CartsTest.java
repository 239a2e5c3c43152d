package io.dynamo.examples.cart.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/** Tests the service on real nodes, with a simulated network, disks and clock. Each repetition has its own seed. */
class CartsTest {
    private static final String CART = "family";

    private SimulatedCluster cluster;

    @BeforeEach
    void startCluster(RepetitionInfo run) {
        DynamoConfig config = DynamoConfig.empty().with("storage.engine", "rocksdb");
        cluster = SimulatedCluster.start(run.getCurrentRepetition(), 4, config);
    }

    @RepeatedTest(2)
    void additions_onBothSidesOfAPartition_merge() {
        cluster.isolate("c", "d");
        on("a").add(CART, "book", 1);
        on("c").add(CART, "book", 2);
        on("c").add(CART, "pen", 1);

        heal();

        assertThat(on("b").get(CART).siblings()).hasSize(2);
        assertThat(on("b").get(CART).items()).isEqualTo(Map.of("book", 3L, "pen", 1L));
    }

    @RepeatedTest(1)
    void additions_thatExceedAnIntTogether_showTheTrueQuantity() {
        cluster.isolate("c", "d");
        on("a").addAll(CART, Map.of("book", 2_000_000_000));
        on("c").addAll(CART, Map.of("book", 2_000_000_000));

        heal();

        assertThat(on("b").checkOut(CART).items()).isEqualTo(Map.of("book", 4_000_000_000L));
    }

    @RepeatedTest(2)
    void removedItem_staysRemoved_althoughTheOtherSideStillHasIt() {
        on("a").add(CART, "lamp", 1);
        split();
        on("a").remove(CART, "lamp");
        assertThat(on("c").add(CART, "book", 1).items()).containsOnlyKeys("book", "lamp");

        heal();

        assertThat(on("d").get(CART).items()).containsOnlyKeys("book");
    }

    @RepeatedTest(2)
    void quantity_setOnBothSides_isTheLaterOne_plusAdditions() {
        on("a").add(CART, "book", 5);
        split();
        on("a").set(CART, "book", 4);
        on("a").add(CART, "book", 1);
        cluster.run(Duration.ofSeconds(1));
        on("c").set(CART, "book", 2);

        heal();

        assertThat(on("b").get(CART).items()).isEqualTo(Map.of("book", 3L));
    }

    @RepeatedTest(2)
    void guestCart_movedIntoALargeOldCart_keepsTheItemsOfBothSides() {
        Map<String, Long> expected = new TreeMap<>();
        for (int line = 0; line < 30; line++) {
            on("a").add(CART, "item-" + line, 1);
            expected.put("item-" + line, 1L);
        }
        on("a").add("guest", "item-0", 2);
        cluster.run(Duration.ofMinutes(5));
        split();
        on("a").move("guest", CART);
        on("c").add(CART, "pen", 1);
        on("c").add("guest", "ink", 1);

        heal();

        expected.putAll(Map.of("item-0", 3L, "pen", 1L));
        assertThat(on("b").get(CART).items()).isEqualTo(expected);
        assertThat(on("b").get("guest").items()).isEqualTo(Map.of("ink", 1L));
    }

    @RepeatedTest(2)
    void checkout_leavesWhatTheOtherSideAdds_andAFailedPaymentPutsTheRestBack() {
        on("a").add(CART, "laptop", 1);
        split();
        Cart order = on("a").checkOut(CART);
        on("c").add(CART, "book", 1);

        heal();

        assertThat(order.items()).isEqualTo(Map.of("laptop", 1L));
        assertThat(on("b").get(CART).items()).isEqualTo(Map.of("book", 1L));
        assertThat(on("d").addAll(CART, Map.of("laptop", 1)).items()).isEqualTo(Map.of("book", 1L, "laptop", 1L));
    }

    /** With five nodes, all three primary replicas of some carts are on the other side. */
    @RepeatedTest(1)
    void removal_withoutAPrimaryReplica_fails(RepetitionInfo run) {
        cluster = SimulatedCluster.start(run.getCurrentRepetition(), 5, DynamoConfig.empty());
        List<String> ids = IntStream.range(0, 30).mapToObj(i -> "cart-" + i).toList();
        ids.forEach(id -> on("a").add(id, "lamp", 1));
        split();
        cluster.run(Duration.ofSeconds(5));
        List<String> refused = new ArrayList<>();
        for (String id : ids) {
            try {
                on("c").remove(id, "lamp");
            } catch (QuorumException e) {
                refused.add(id);
            }
        }

        heal();

        assertThat(ids)
                .filteredOn(id -> on("a").checkOut(id).items().containsKey("lamp"))
                .isEqualTo(refused);
        assertThat(refused).isNotEmpty().hasSizeLessThan(ids.size());
    }

    @RepeatedTest(1)
    void addition_withoutAPrimaryReplica_succeeds_andItsResultIsPartial(RepetitionInfo run) {
        cluster = SimulatedCluster.start(run.getCurrentRepetition(), 5, DynamoConfig.empty());
        List<String> ids = IntStream.range(0, 30).mapToObj(i -> "cart-" + i).toList();
        ids.forEach(id -> on("a").add(id, "lamp", 1));
        split();
        cluster.run(Duration.ofSeconds(5));

        List<Cart> results = ids.stream().map(id -> on("c").add(id, "pen", 1)).toList();
        heal();

        assertThat(results).anyMatch(Cart::partial);
        assertThat(results).allMatch(cart -> cart.partial() != cart.items().containsKey("lamp"));
        assertThat(ids).allMatch(id -> on("a").get(id).items().equals(Map.of("lamp", 1L, "pen", 1L)));
    }

    @RepeatedTest(1)
    void move_whileItsNodeStops_canBeRetriedIfNotApplied() {
        for (int i = 0; i < 20; i++) {
            Carts carts = on("a");
            carts.add("guest-" + i, "tea", 1);
            cluster.after(Duration.ofNanos(500_000L * i), () -> cluster.stop("a"));
            boolean isMoved = true;
            try {
                carts.move("guest-" + i, "user-" + i);
            } catch (DynamoException e) {
                isMoved = e.outcome() == Outcome.NOT_APPLIED;
                if (isMoved) {
                    on("b").move("guest-" + i, "user-" + i);
                }
            }
            cluster.run(Duration.ofSeconds(2));

            assertThat(on("b").get("user-" + i).items().getOrDefault("tea", 0L)).isBetween(isMoved ? 1L : 0L, 1L);
        }
    }

    /** The README lists these limits. */
    @RepeatedTest(2)
    void checkout_isNoTransaction() {
        on("a").add(CART, "laptop", 1);
        on("a").add("other", "book", 1);
        split();
        assertThat(on("a").checkOut(CART).items()).isEqualTo(Map.of("laptop", 1L));
        assertThat(on("c").checkOut(CART).items()).isEqualTo(Map.of("laptop", 1L));
        on("a").checkOut("other");
        on("c").set("other", "book", 2);

        heal();

        assertThat(on("b").get(CART).items()).isEmpty();
        assertThat(on("b").get("other").items()).isEqualTo(Map.of("book", 2L));
    }

    @RepeatedTest(2)
    void crashOfAllNodes_losesNothing() {
        on("a").add(CART, "book", 1);

        cluster.ids().forEach(cluster::crash);
        heal();

        assertThat(on("d").get(CART).items()).isEqualTo(Map.of("book", 1L));
    }

    private Carts on(String node) {
        return new Carts(cluster.open(node));
    }

    private void split() {
        cluster.run(Duration.ofSeconds(1)); // earlier writes reach their third replica
        cluster.isolate("c", "d");
    }

    /** Reconnects and restarts the nodes, and gives them simulated time to synchronize. */
    private void heal() {
        cluster.endFaults();
        cluster.run(Duration.ofSeconds(30));
    }
}
