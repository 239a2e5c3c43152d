package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.json.Player.Address;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes one record on both sides of a network cut, through nodes in the simulator, and reads it after the cut. */
class NetworkPartitionTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Option[] ALONE = {Option.r(1), Option.w(1)};

    private final VirtualCluster cluster =
            new VirtualCluster(1, SimulationProfile.calm().with(new SimulationProfile.Shape(3, 3, 2, 2, 1, true, 1)));

    @BeforeEach
    void settle() {
        assertThat(cluster.settle()).isTrue();
    }

    @Test
    void differentFieldsElementsAndEntries_allSurvive() {
        start(p -> new Player(
                "ann", 10, Set.of("old", "kept"), Map.of("axe", 2L), Map.of("main", new Address("Rome", "Via A"))));

        update("a", inPlace(p -> {
            p.badges().add("gold");
            p.badges().remove("old");
            p.items().merge("axe", 1L, Long::sum);
            p.homes().put("main", new Address("Pisa", "Via A"));
        }));
        update("a", p -> p.named("anna").plus(5));
        update("b", inPlace(p -> {
            p.badges().add("fast");
            p.items().putAll(Map.of("axe", 6L, "bow", 1L));
            p.homes().putAll(Map.of("main", new Address("Rome", "Via B"), "sea", new Address("Bari", null)));
        }));
        update("b", p -> p.plus(-3));

        assertThat(merged(Player.NEW))
                .isEqualTo(new Player(
                        "anna",
                        12,
                        Set.of("kept", "gold", "fast"),
                        Map.of("axe", 7L, "bow", 1L),
                        Map.of("main", new Address("Pisa", "Via B"), "sea", new Address("Bari", null))));
    }

    @Test
    void sameField_theLaterChangeWins_andAnAddWinsOverARemoval() {
        start(UnaryOperator.identity());

        update("b", p -> new Player("first", 0, Set.of("gold"), Map.of(), Map.of()));
        update("a", p -> new Player("second", 0, Set.of("gold"), Map.of(), Map.of()));
        update("b", inPlace(p -> p.badges().clear()));

        assertThat(merged(Player.NEW)).isEqualTo(new Player("second", 0, Set.of("gold"), Map.of(), Map.of()));
    }

    @Test
    void keyCreatedOnBothSides_theInitialRecordOverwritesNothing() {
        cut();

        update("a", p -> new Player("ann", 1, Set.of("gold"), Map.of(), Map.of()));
        update("b", p -> new Player(p.name(), 2, Set.of("fast"), Map.of(), Map.of()));

        assertThat(merged(Player.NEW)).isEqualTo(new Player("ann", 3, Set.of("gold", "fast"), Map.of(), Map.of()));
    }

    @Test
    void removalOfANestedRecord_winsOverALaterChangeInsideIt() {
        start(inPlace(p -> p.homes().put("sea", new Address("Bari", "Via A"))));

        update("a", inPlace(p -> p.homes().clear()));
        update("b", inPlace(p -> p.homes().put("sea", new Address("Bari", "Via B"))));

        assertThat(merged(Player.NEW).homes()).isEmpty();
    }

    @Test
    void sumResetOnBothSides_isSubtractedTwice_butARemovedEntryOnce() {
        start(p -> new Player("", 10, Set.of(), Map.of("axe", 10L), Map.of()));

        update("a", p -> new Player("", 0, Set.of(), Map.of(), Map.of()));
        update("b", p -> new Player("", 0, Set.of(), Map.of(), Map.of()));
        update("b", inPlace(p -> p.items().put("axe", 1L)));

        assertThat(merged(Player.NEW)).isEqualTo(new Player("", -10, Set.of(), Map.of("axe", 1L), Map.of()));
    }

    @Test
    void delete_winsOverTheUpdatesOfTheOtherSide() {
        start(p -> p.named("ann"));

        cluster.await(records("a", Player.NEW).delete("k", ALONE), LIMIT);
        update("b", p -> p.plus(1));

        repair();
        assertThat(cluster.await(records("c", Player.NEW).get("k", Option.r(3)), LIMIT))
                .isEmpty();
    }

    @Test
    void olderClass_keepsTheFieldsThatItDoesNotKnow_alsoInNestedRecords() {
        record Town(String city) {}
        record Older(@Sum long coins, Map<String, Town> homes) {}
        start(p -> new Player("ann", 1, Set.of("gold"), Map.of(), Map.of("main", new Address("Rome", "Via A"))));

        AsyncRecords<Older> older = records("a", new Older(0, Map.of()));
        cluster.await(older.update("k", o -> new Older(o.coins + 1, Map.of("main", new Town("Pisa"))), ALONE), LIMIT);
        update("b", p -> p.plus(1));

        assertThat(merged(Player.NEW))
                .isEqualTo(
                        new Player("ann", 3, Set.of("gold"), Map.of(), Map.of("main", new Address("Pisa", "Via A"))));
    }

    @Test
    void intSum_thatConcurrentUpdatesOverflow_failsTheRead_staysExact_andCanBeDeleted() {
        record Small(@Sum int coins) {}
        cut();

        for (String node : List.of("a", "b")) {
            cluster.await(records(node, new Small(0)).update("k", s -> new Small(2_000_000_000), ALONE), LIMIT);
        }

        assertThat(merged(Player.NEW).coins()).isEqualTo(4_000_000_000L);
        AsyncRecords<Small> small = records("a", new Small(0));
        assertThat(catchThrowableOfType(DynamoException.class, () -> cluster.await(small.get("k"), LIMIT)))
                .hasMessageContaining("declare it long");
        cluster.await(small.delete("k"), LIMIT);
        assertThat(cluster.await(small.get("k"), LIMIT)).isEmpty();
    }

    @Test
    void add_withUnknownOutcome_countsOnceWhenRetried() {
        AsyncCounters likes = Counters.open(cluster.node("a"), "likes").async();
        cluster.await(likes.add("k", 1, Option.w(3)), LIMIT);
        cluster.isolate("a");

        DynamoException failure = catchThrowableOfType(
                DynamoException.class, () -> cluster.await(likes.add("k", 10, Option.r(1)), LIMIT));
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        repair();
        Option retry = Option.retryOf(failure.writeId().orElseThrow());

        assertThat(cluster.await(likes.add("k", 10, retry), LIMIT)).isEqualTo(11);
        assertThat(cluster.await(likes.get("k", Option.r(3)), LIMIT)).isEqualTo(11);
    }

    @Test
    void getAll_withoutAQuorum_fails_ratherThanLookEmpty() {
        start(p -> p.named("ann"));

        assertThatThrownBy(() -> cluster.await(records("a", Player.NEW).getAll(List.of("k")), Duration.ofMinutes(1)))
                .isInstanceOf(DynamoException.class);
    }

    @Test
    void record_withALifetime_keepsItThroughUpdates_andStartsAnewAfterIt() {
        AsyncRecords<Player> players = records("a", Player.NEW);
        cluster.await(players.update("k", p -> p.plus(1), Option.expiresAfter(Duration.ofSeconds(3))), LIMIT);
        assertThat(cluster.await(players.update("k", p -> p.plus(1)), LIMIT).coins())
                .isEqualTo(2);

        cluster.run(Duration.ofSeconds(4));

        assertThat(cluster.await(players.get("k"), LIMIT)).isEmpty();
        assertThat(cluster.await(players.update("k", p -> p.plus(5)), LIMIT).coins())
                .isEqualTo(5);
    }

    /** Stores the record on all nodes, then cuts node a off. */
    private void start(UnaryOperator<Player> first) {
        cluster.await(records("a", Player.NEW).update("k", first, Option.w(3)), LIMIT);
        cut();
    }

    private void cut() {
        cluster.isolate("a");
        cluster.run(LIMIT);
    }

    private void repair() {
        cluster.reconnectAll();
        assertThat(cluster.settle()).isTrue();
    }

    private void update(String node, UnaryOperator<Player> change) {
        cluster.await(records(node, Player.NEW).update("k", change, ALONE), LIMIT);
        cluster.run(Duration.ofMillis(100));
    }

    private <R extends Record> R merged(R initial) {
        repair();
        return cluster.await(records("c", initial).get("k", Option.r(3)), LIMIT).orElseThrow();
    }

    private <R extends Record> AsyncRecords<R> records(String node, R initial) {
        return Records.open(cluster.node(node), "players", initial).async();
    }

    @Test
    void counters_scan_listsTheMergedTotalsUnderAPrefix() {
        Counters onA = Counters.open(cluster.open("a"), "usage");
        Counters onC = Counters.open(cluster.open("c"), "usage");
        for (String key : List.of("{may}bob", "{may}ann", "{may}gone", "{june}ann")) {
            onA.add(key, 2, Option.w(3));
        }
        onA.delete("{may}gone", Option.w(3));
        cluster.isolate("c");
        onA.add("{may}ann", 3);
        onC.add("{may}ann", 4, ALONE);
        cluster.heal();
        cluster.run(LIMIT);

        assertThat(onA.scan("{may}")).containsExactly(Map.entry("{may}ann", 9L), Map.entry("{may}bob", 2L));
        assertThat(onA.scan("{may}", Option.after("{may}ann"))).containsExactly(Map.entry("{may}bob", 2L));
        assertThat(onA.scan("")).hasSize(3);
        assertThat(cluster.await(onC.async().scan("{may}", 1), LIMIT)).containsExactly(Map.entry("{may}ann", 9L));
    }

    @Test
    void counters_onAStoreOfRecords_areRefusedWhenOpened() {
        Records.open(cluster.open("a"), "players", Player.NEW).update("ann", p -> p.named("Ann"));

        assertThatThrownBy(() -> Counters.open(cluster.open("b"), "players"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("store players", "name", "a store of their own");
    }

    @Test
    void counters_besideAStrayRecordOrWithoutAQuorum_open() {
        Counters.open(cluster.open("a"), "likes").add("post", 1, Option.w(3));
        Records.open(cluster.open("a"), "likes", Player.NEW).update("ann", p -> p.named("Ann"));
        cluster.isolate("c");

        assertThat(Counters.open(cluster.open("b"), "likes").get("post")).isEqualTo(1);
        assertThat(Counters.open(cluster.open("c"), "likes").get("post", Option.r(1)))
                .isEqualTo(1);
    }
}
