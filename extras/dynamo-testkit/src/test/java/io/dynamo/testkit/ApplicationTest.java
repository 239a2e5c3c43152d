package io.dynamo.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.ConfigException;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application's configuration and blocking calls work on a simulated cluster. */
class ApplicationTest {
    private static final DynamoConfig NO_ENGINE = DynamoConfig.empty().with("cluster.partitions", 8);
    private static final DynamoConfig IN_MEMORY = NO_ENGINE.with("storage.engine", "memory");
    private static final DynamoConfig ON_DISK = IN_MEMORY.with("storage.engine", "rocksdb");

    private static Store<String> notes(Dynamo dynamo) {
        return dynamo.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void join_afterTheLetterZ_returnsAnIdThatARealNodeCouldHave() {
        assertThat(SimulatedCluster.start(1, 26, ON_DISK.with("cluster.partitions", 32))
                        .join())
                .isEqualTo("z27");
    }

    @Test
    void settings_ofTheApplication_hold_alsoOnANodeThatJoins() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 3, ON_DISK.with("limits.value", "10B"));

        assertThatThrownBy(() -> notes(cluster.open(cluster.join())).put("k", "more than ten bytes"))
                .hasMessageContaining("limits.value is 10 bytes");
        assertThatThrownBy(() -> SimulatedCluster.start(1, 3, ON_DISK.with("quorum.x", 1)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("quorum.x");
    }

    @Test
    void zones_inAnyOrder_giveTheSameRun() {
        TreeMap<String, Integer> zones = new TreeMap<>(Map.of("eu", 1, "us", 2));
        SimulatedCluster cluster = SimulatedCluster.start(1, zones.descendingMap(), ON_DISK);

        assertThat(cluster.ids("us")).containsExactly("b", "c");
        assertThat(cluster.traceHash())
                .isEqualTo(SimulatedCluster.start(1, zones, ON_DISK).traceHash());
        assertThatThrownBy(() -> cluster.isolateZone("asia")).hasMessage("no zone 'asia'; known zones: [eu, us]");
        assertThatThrownBy(() -> cluster.distance("eu", "us", Duration.ofSeconds(-1)))
                .hasMessageContaining("roundTrip = PT-1S");
        assertThatThrownBy(cluster::join).hasMessageContaining("join(zone)");
        assertThatThrownBy(() -> cluster.join("EU")).hasMessageContaining("only in case");
        assertThatThrownBy(() -> SimulatedCluster.start(1, Map.of("eu", 0), ON_DISK))
                .hasMessage("nodes in zone eu = 0; allowed: 1 to 26");
    }

    @Test
    void distance_isARoundTrip_alsoAfterHealing_andForANodeThatJoins() {
        SimulatedCluster cluster = SimulatedCluster.start(1, Map.of("eu", 1, "us", 1), ON_DISK);
        cluster.distance("eu", "us", Duration.ofMillis(80));
        Store<String> notes = notes(cluster.open(cluster.join("us")));
        cluster.heal();
        assertThat(cluster.settle()).isTrue();

        Duration before = cluster.now();
        notes.get("k", Option.r(3));
        assertThat(cluster.now().minus(before).toMillis()).isBetween(80L, 90L);

        cluster.isolateZone("eu");
        assertThat(notes.get("k").answered()).containsExactlyInAnyOrder("b", "c");
        assertThatThrownBy(() -> notes.get("k", Option.r(3))).isInstanceOf(DynamoException.class);
    }

    @Test
    void powerCut_losesTheDataOfTheMemoryEngineOnly() {
        assertThat(afterPowerCut(ON_DISK)).contains("v");
        assertThat(afterPowerCut(NO_ENGINE)).as("as under dynamo serve").contains("v");
        assertThat(afterPowerCut(IN_MEMORY)).isEmpty();
    }

    private static Optional<String> afterPowerCut(DynamoConfig config) {
        SimulatedCluster cluster = SimulatedCluster.start(1, 3, config);
        notes(cluster.open("a")).put("k", "v");
        cluster.ids().forEach(cluster::crash);
        cluster.endFaults();
        assertThat(cluster.settle()).isTrue();
        return notes(cluster.open("a")).get("k").value();
    }

    /** In some runs the member begins to recover before it has dropped the partitions that have moved. */
    @Test
    @Tag("deep")
    void member_onADiskFromBeforeAJoin_reportsNoDataLoss() {
        for (long seed = 1; seed <= 15; seed++) {
            VirtualCluster cluster = VirtualCluster.start(seed, 3, ON_DISK.with("cluster.partitions", 16));
            Store<String> notes = notes(cluster.open("a"));
            IntStream.range(0, 100).forEach(i -> notes.put("key-" + i, "value", Option.w(3)));
            cluster.snapshotDisk("b");
            cluster.join();
            cluster.run(Duration.ofSeconds(30));
            cluster.restoreDisk("b");
            cluster.restart("b");

            assertThat(cluster.settle()).isTrue();
            assertThat(cluster.core("b").stats().exchanges().lost())
                    .as("seed %d", seed)
                    .isZero();
        }
    }

    @Test
    void crashedNode_failsItsWrites_andClosingItLeavesItsSuccessorRunning() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 3, ON_DISK);
        Dynamo dead = cluster.open("a");
        cluster.crash("a");
        Dynamo successor = cluster.open("a");

        assertThatThrownBy(() -> notes(dead).put("k", "lost")).isInstanceOf(DynamoException.class);
        dead.close();

        notes(successor).put("k", "v");
        successor.close();
        assertThat(cluster.isRunning("a")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "restart", "boot"})
    void stoppingNode_thatIsStartedAtOnce_runsAgain(String method) {
        SimulatedCluster cluster = SimulatedCluster.start(1, 3, ON_DISK);
        notes(cluster.open("a")).put("k", "v");
        cluster.stop("a");
        switch (method) {
            case "open" -> cluster.open("a");
            case "restart" -> cluster.restart("a");
            default -> cluster.boot("a");
        }

        assertThat(cluster.settle()).isTrue();
        assertThat(notes(cluster.node("a")).get("k").value()).contains("v");
        cluster.stop("a");
        assertThat(cluster.runUntil(() -> cluster.isRunning("a"), Duration.ofSeconds(5)))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cluster_afterALeaveOrRemoval_settles(boolean isDead) {
        SimulatedCluster cluster = SimulatedCluster.start(1, 4, ON_DISK);
        if (isDead) {
            cluster.crash("d");
            cluster.run(Duration.ofSeconds(10));
        }
        var change = isDead ? MembershipChange.remove("d") : MembershipChange.leave("d");
        cluster.await(cluster.open("a").admin().change(change), Duration.ofMinutes(1));

        assertThat(cluster.settle()).isTrue();
        assertThat(cluster.ids()).containsExactly("a", "b", "c");
    }

    @Test
    void memoryEngine_refusesWhatARealNodeRefuses() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 1, IN_MEMORY);

        assertThatThrownBy(() -> notes(cluster.open("a")).put("k", "v", Option.durable(1)))
                .hasMessageContaining("keeps its data in memory");
        assertThatThrownBy(cluster::join).hasMessageContaining("single in-memory node");
    }

    @Test
    void heal_inAScheduledTask_letsNoTimePass() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 2, ON_DISK);
        Duration length = Duration.ofSeconds(10);
        Duration end = cluster.now().plus(length);
        cluster.isolate("b");
        cluster.after(length, cluster::heal);
        cluster.run(length);

        assertThat(cluster.now()).isEqualTo(end);
        assertThat(cluster.settle()).isTrue();
    }

    @Test
    void blockingCalls_withOneSeed_giveOneRun() {
        assertThat(run(5)).isEqualTo(run(5)).isNotEqualTo(run(6));
    }

    private static String run(long seed) {
        SimulatedCluster cluster = SimulatedCluster.start(seed, 3, ON_DISK);
        Store<String> notes = notes(cluster.open("a"));
        notes.putAll(IntStream.range(0, 50).mapToObj(i -> Map.entry("k" + i, "v")));
        assertThat(notes.scan("")).hasSize(50);
        return cluster.traceHash();
    }

    @Test
    void clock_isThatOfTheNodes() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 1, IN_MEMORY);
        Store<String> notes = notes(cluster.open("a"));
        notes.put("k", "v", Option.expiresAt(cluster.clock().instant().plusSeconds(10)));

        cluster.run(Duration.ofSeconds(9));
        assertThat(notes.get("k").value()).isPresent();
        cluster.run(Duration.ofSeconds(1));
        assertThat(notes.get("k").value()).isEmpty();
    }

    @Test
    void blockingCall_inAScheduledTask_isRefused_andSaysWhatToDo() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 1, IN_MEMORY);
        Store<String> notes = notes(cluster.open("a"));
        cluster.after(Duration.ZERO, () -> notes.get("k"));

        assertThatThrownBy(() -> cluster.run(Duration.ofSeconds(1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Store.async()");
    }
}
