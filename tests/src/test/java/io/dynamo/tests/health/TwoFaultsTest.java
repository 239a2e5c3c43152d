package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults of several nodes that {@link FaultMatrixSimTest} does not combine, or calls that it does not make. */
class TwoFaultsTest {
    private static final List<String> KEYS =
            IntStream.range(0, 30).mapToObj(i -> "key" + i).toList();
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 16);

    private static Store<String> notes(SimulatedCluster cluster) {
        return cluster.open("a").store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void disksHangInOneRegion_itsReadsScansAndDeletesSeeItsWrites(int hungDisks) {
        DynamoConfig config = CONFIG.with("quorum.n", 6).with("quorum.r", 2).with("quorum.w", 2);
        SimulatedCluster cluster = SimulatedCluster.start(1, Map.of("eu", 3, "us", 3), config);
        cluster.distance("eu", "us", Duration.ofMillis(80));
        Store<String> notes = notes(cluster);
        notes.delete("nothing");
        cluster.run(Duration.ofSeconds(20));
        cluster.ids("eu").subList(0, hungDisks).forEach(id -> cluster.hangDisk(id, true));
        cluster.run(Duration.ofSeconds(20));
        KEYS.forEach(key -> notes.put(key, "note"));

        assertThat(KEYS).allMatch(key -> notes.get(key).value().isPresent());
        assertThat(notes.getAll(KEYS).reads().values())
                .hasSameSizeAs(KEYS)
                .allMatch(read -> read.value().isPresent());
        assertThat(notes.keys()).containsExactlyInAnyOrderElementsOf(KEYS);

        KEYS.forEach(notes::delete);
        cluster.endFaults();
        cluster.run(Duration.ofSeconds(30));
        assertThat(KEYS).noneMatch(key -> notes.get(key).value().isPresent());
    }

    @Test
    void oneOfFourStops_whileAnotherIsRemoved_theRestKeepServing() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 4, CONFIG.with("anti-entropy.rate", "1KiB"));
        Store<String> notes = notes(cluster);
        KEYS.forEach(key -> notes.put(key, "x".repeat(10_000)));
        cluster.crash("d");
        cluster.run(Duration.ofSeconds(5));
        var unused = cluster.node("a").admin().change(MembershipChange.remove("d"));
        cluster.run(Duration.ofSeconds(2));
        cluster.crash("c");
        cluster.run(Duration.ofSeconds(10));

        KEYS.forEach(key -> notes.update(key, old -> Optional.of(old.orElseThrow() + "y")));

        assertThat(List.of("a", "b")).allMatch(id -> cluster.node(id).health().serving());
    }

    /** Node c cannot finish its recovery while the others are down. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void nodeThatReturnsEmpty_besideDeadOnes_failsNoPut(int dead) {
        SimulatedCluster cluster = SimulatedCluster.start(1, 5, CONFIG);
        Store<String> notes = notes(cluster);
        cluster.ids().subList(3, 3 + dead).forEach(cluster::crash);
        cluster.wipe("c");
        cluster.boot("c");
        cluster.run(Duration.ofSeconds(20));

        KEYS.forEach(key -> notes.put(key, "note"));

        // Some keys have no primary replica that can be read.
        assertThat(KEYS).allMatch(key -> notes.get(key, Option.pr(0)).value().isPresent());
    }

    /** The full nodes cannot store the new cluster state, and reject all requests that assume it. */
    @Test
    void twoDisksAreFull_andThenANodeJoins_readsSucceed() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 5, CONFIG);
        Store<String> notes = notes(cluster);
        KEYS.forEach(key -> notes.put(key, "note", Option.w(3)));
        List.of("d", "e").forEach(id -> cluster.fillDisk(id, true));
        cluster.run(Duration.ofSeconds(20));
        cluster.join();
        cluster.run(Duration.ofSeconds(20));

        assertThat(KEYS).allMatch(key -> notes.get(key).value().isPresent());
    }

    /** With nine full disks, the writes of most keys go to nodes that are not among the first 2N. */
    @ParameterizedTest
    @ValueSource(ints = {9, 12})
    void mostOfTwelveDisksAreFull_readsAskAtMostTwiceN_andSeeTheWrites(int fullDisks) {
        SimulatedCluster cluster = SimulatedCluster.start(1, 12, CONFIG);
        Store<String> notes = notes(cluster);
        KEYS.forEach(key -> notes.put(key, "old", Option.w(3)));
        cluster.ids().subList(12 - fullDisks, 12).forEach(id -> cluster.fillDisk(id, true));
        cluster.run(Duration.ofSeconds(10));
        String value = fullDisks < 12 ? "new" : "old";
        if (fullDisks < 12) {
            KEYS.forEach(key -> notes.put(key, value));
        }

        assertThat(KEYS.stream().map(notes::get)).allSatisfy(read -> {
            assertThat(read.siblings()).containsExactly(value);
            assertThat(read.answered()).hasSizeLessThanOrEqualTo(6);
        });
    }
}
