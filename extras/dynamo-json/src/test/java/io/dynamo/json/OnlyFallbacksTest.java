package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** With the default settings, fallback nodes accept writes, but never invent a value (ADR 0022). */
class OnlyFallbacksTest {
    record Player(String role, Set<String> permissions, long points) {}

    private static final String STORE = "data";
    private static final String KEY = "{group}key";
    private static final Player INITIAL = new Player("member", Set.of(), 0);
    private static final Duration DETECTION = Duration.ofSeconds(10);

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1, 5, DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 32));
    private final List<String> nodes = preferenceList(KEY);
    private final DynamoNode fallback = cluster.open(nodes.get(3));

    @Test
    void update_isRefused_ratherThanComputedFromTheInitialRecord() {
        Records<Player> players = Records.open(fallback, STORE, INITIAL);
        Player admin = new Player("admin", Set.of("billing"), 100);
        players.put(KEY, admin);
        isolateFallbacks();

        assertRefused(() -> players.update(KEY, old -> new Player(old.role(), old.permissions(), old.points() + 1)));
        assertRefused(() -> players.update(KEY, old -> new Player("member", Set.of(), old.points())));

        heal();
        assertThat(players.get(KEY)).contains(admin);
    }

    @Test
    void counter_showsNoTotal_butCountsIncrements() {
        Counters counters = Counters.open(fallback, STORE);
        counters.add(KEY, 100);
        isolateFallbacks();

        counters.increment(KEY, 1);
        cluster.await(counters.async().increment(KEY, 2), DETECTION);
        assertRefused(() -> counters.get(KEY));
        assertRefused(() -> counters.add(KEY, 10));
        assertRefused(() -> counters.watch(KEY, total -> {}).close());

        heal();
        assertThat(counters.get(KEY)).isEqualTo(103);
    }

    @Test
    void increment_keepsTheExpiryThatItCannotSee() {
        Counters counters = Counters.open(fallback, STORE);
        counters.add(KEY, 5, Option.expiresAfter(Duration.ofMinutes(1)));
        isolateFallbacks();

        counters.increment(KEY, 1);
        counters.increment(KEY, 1);

        heal();
        assertThat(counters.get(KEY)).isEqualTo(7);
        cluster.run(Duration.ofSeconds(35));
        assertThat(counters.get(KEY)).isZero();
    }

    @Test
    void storedKey_neverReadsAsAbsent_andWritesSucceed() {
        Store<String> orders = fallback.store(STORE, Codec.utf8(), Reconciler.siblings());
        orders.put(KEY, "paid");
        Context cancelled = orders.put("{group}cancelled", "open").context();
        isolateFallbacks();

        assertRefused(() -> orders.get(KEY));
        assertRefused(() -> {
            throw orders.getAll(List.of(KEY)).failures().values().iterator().next();
        });
        assertRefused(() -> orders.scan("{group}").forEach(entry -> {}));
        assertRefused(() -> orders.update(KEY, old -> old));
        assertRefused(() -> orders.watch(KEY, read -> {}).close());
        assertRefused(() -> orders.watchGroup("{group}", (key, read) -> {}).close());
        orders.put("{group}one", "new");
        orders.putAll(Stream.of(Map.entry("{group}two", "new")));
        orders.delete("{group}cancelled", cancelled);

        heal();
        assertThat(orders.scan("{group}").map(Entry::key)).containsExactly(KEY, "{group}one", "{group}two");
    }

    @Test
    void openWatch_reportsAProblem_ratherThanAMissingKey() {
        Store<String> orders = fallback.store(STORE, Codec.utf8(), Reconciler.siblings());
        orders.put(KEY, "paid");
        List<Optional<String>> seen = new ArrayList<>();
        try (var watch = orders.watch(KEY, read -> seen.add(read.value()))) {
            isolateFallbacks();
            orders.put(KEY, "unseen sibling");
            cluster.run(Duration.ofMinutes(1));

            assertThat(watch.problem()).isPresent();
            assertThat(seen).containsExactly(Optional.of("paid"));
        }
    }

    @Test
    void lastWriteWinsDeletes_succeed() {
        Store<String> logins = fallback.store(STORE, Codec.utf8(), Reconciler.lastWriteWins());
        logins.put(KEY, "old");
        logins.put("{group}read", "old");
        Context read = logins.get("{group}read").context();
        isolateFallbacks();

        logins.delete(KEY);
        logins.delete("{group}read", read);

        heal();
        assertThat(logins.scan("{group}")).isEmpty();
    }

    /** A fast disk is read on the thread that sends heartbeats, so its sudden stall pauses the node. */
    @Test
    void stallOfAllPrimaries_isNotReportedAsAMissingKey() {
        Store<String> orders = fallback.store(STORE, Codec.utf8(), Reconciler.siblings());
        orders.put(KEY, "paid");
        cluster.run(Duration.ofSeconds(1));
        nodes.subList(0, 3).forEach(primary -> cluster.pause(primary, Duration.ofMinutes(1)));
        cluster.run(DETECTION);

        assertThat(orders.get(KEY, Option.pr(0)).value()).isEmpty();
        assertRefused(() -> orders.get(KEY));
    }

    @Test
    void onlyKeysWithoutAReachablePrimary_areRefused() {
        List<String> keys = IntStream.range(0, 100).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> strings(fallback).put(key, "stored", Option.w(3)));
        isolateFallbacks();
        List<String> smallSide = nodes.subList(3, 5);

        List<String> unreachable = keys.stream()
                .filter(key -> preferenceList(key).stream().limit(3).noneMatch(smallSide::contains))
                .toList();
        assertThat(unreachable).isNotEmpty().hasSizeLessThan(keys.size() / 4);
        assertThat(refused(fallback, keys)).isEqualTo(unreachable);
        assertThat(refused(cluster.open(nodes.get(0)), keys)).isEmpty();
    }

    @Test
    void anyTwoOfFiveNodesDown_noReadIsRefused() {
        List<String> keys = IntStream.range(0, 30).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> strings(fallback).put(key, "stored", Option.w(3)));
        for (int one = 0; one < nodes.size(); one++) {
            for (int other = 0; other < one; other++) {
                List<String> down = List.of(nodes.get(one), nodes.get(other));
                down.forEach(cluster::crash);
                cluster.run(Duration.ofSeconds(5));

                String up =
                        nodes.stream().filter(cluster::isRunning).findFirst().orElseThrow();
                assertThat(refused(cluster.open(up), keys))
                        .as("without %s", down)
                        .isEmpty();

                down.forEach(cluster::restart);
                cluster.run(Duration.ofSeconds(5));
            }
        }
    }

    /** Returns the keys whose read is refused. The other reads must find the value. */
    private static List<String> refused(DynamoNode node, List<String> keys) {
        List<String> refused = new ArrayList<>();
        for (String key : keys) {
            try {
                assertThat(strings(node).get(key).value()).contains("stored");
            } catch (QuorumException e) {
                refused.add(key);
            }
        }
        return refused;
    }

    private static Store<String> strings(DynamoNode node) {
        return node.store(STORE, Codec.utf8(), Reconciler.siblings());
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        QuorumException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    private List<String> preferenceList(String key) {
        return NodeInspector.of(cluster.open("a")).place(STORE, key).preferenceList();
    }

    private void isolateFallbacks() {
        cluster.run(Duration.ofSeconds(1));
        cluster.isolate(nodes.get(3), nodes.get(4));
        cluster.run(DETECTION);
    }

    private void heal() {
        cluster.heal();
        cluster.run(Duration.ofSeconds(20));
    }
}
