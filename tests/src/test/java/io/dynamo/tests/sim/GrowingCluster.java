package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.Placement;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Changes the members of a simulated cluster, under load or not, for tests. */
abstract class GrowingCluster {

    static final int ROUNDS = Integer.getInteger("growing.rounds", 1);
    static final SimulationProfile.Disk MEMORY =
            new SimulationProfile.Disk(Duration.ofNanos(100), Duration.ofNanos(1_000), 0, 0, 0, 0);
    static final Duration LIMIT = Duration.ofMinutes(2);
    static final int KEYS = 100;
    static final Duration SECOND = Duration.ofSeconds(1);

    VirtualCluster cluster;
    SteadyLoad load;
    private int clusters;

    void start(int nodes, int n) {
        open(nodes, n);
        load = new SteadyLoad(cluster);
        cluster.run(Duration.ofSeconds(5));
    }

    /** One member with the default quorums, which only a larger cluster can fill. */
    void startAlone() {
        open(1, 1);
        change("a", state -> state.withQuorum(new StoreQuorum("notes", 1, 1, 1), new StoreQuorum("notes", 3, 2, 2)));
        awaitSettled();
        load = new SteadyLoad(cluster);
        cluster.run(Duration.ofSeconds(5));
    }

    void open(int nodes, int n) {
        open(profile(nodes, n));
    }

    static SimulationProfile profile(int nodes, int n) {
        int quorum = n / 2 + 1;
        return SimulationProfile.calm()
                .with(new SimulationProfile.Shape(nodes, n, quorum, quorum, 4, true, 0.1))
                .with(MEMORY);
    }

    void open(SimulationProfile profile) {
        cluster = new VirtualCluster(7 + clusters++, profile);
        cluster.members().enableChanges();
        assertThat(cluster.settle()).isTrue();
    }

    void repeat(String what, Runnable change) {
        for (int round = 0; round < ROUNDS; round++) {
            change.run();
        }
        end(what + ", " + ROUNDS + " times");
    }

    void end(String what) {
        load.end();
        System.out.println(what + ": " + load.operations + " operations, " + load.failed.size()
                + " refused, " + load.wrong.size() + " wrong, " + load.missed
                + " written to a fallback and not seen at once");
        assertThat(load.wrong).as(what).isEmpty();
        assertThat(load.failed).as(what).hasSizeLessThanOrEqualTo(load.operations / 1_000 - load.missed);
    }

    void change(String through, UnaryOperator<ClusterState> how) {
        ClusterState chosen = cluster.await(cluster.members().change(through, how), LIMIT);
        cluster.runUntil(() -> cluster.members().latest().number() >= chosen.number(), LIMIT);
    }

    String anyOther(String id) {
        return cluster.members().latest().voters().stream()
                .filter(other -> !other.equals(id) && cluster.node(other) != null)
                .findFirst()
                .orElseThrow();
    }

    void awaitSettled() {
        assertThat(cluster.runUntil(cluster.members()::areSettled, LIMIT))
                .as(() -> cluster.members().latest() + ": " + problems())
                .isTrue();
    }

    /** Only then may the next node be stopped. */
    void awaitAllReady() {
        assertThat(cluster.runUntil(
                        () -> cluster.ids().stream()
                                .map(cluster::node)
                                .allMatch(node -> node != null && node.health().ready()),
                        LIMIT))
                .as(() -> problems().toString())
                .isTrue();
    }

    List<String> problems() {
        return cluster.ids().stream()
                .map(id -> id + ": "
                        + Optional.ofNullable(cluster.node(id))
                                .map(node -> node.health().problem()))
                .toList();
    }

    String last() {
        List<String> present = cluster.members().latest().currentIds();
        return present.get(present.size() - 1);
    }

    void leave(String id) {
        change(anyOther(id), state -> state.leave(id));
        awaitSettled();
    }

    AsyncStore<String> notes(String node) {
        return cluster.node(node)
                .store("notes", Codec.utf8(), Reconciler.siblings())
                .async();
    }

    /** Writes a value to the given number of keys, whose names begin with that value. */
    void write(String value) {
        write("a", value);
    }

    void write(String through, String value) {
        for (int key = 0; key < KEYS; key++) {
            cluster.await(notes(through).put(value + key, value, Context.none()), LIMIT);
        }
    }

    void assertHas(String value) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(cluster.await(notes("a").get(value + key), LIMIT).siblings())
                    .as("%s%d", value, key)
                    .containsExactly(value);
        }
    }

    /** Returns the preference list of each partition; ids are single letters. */
    List<String> lists() {
        Placement placement = cluster.members().latest().placement();
        return IntStream.range(0, placement.partitions())
                .mapToObj(partition -> Arrays.stream(placement.preferenceList(partition))
                        .mapToObj(member -> placement.members().get(member).id())
                        .collect(Collectors.joining()))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
