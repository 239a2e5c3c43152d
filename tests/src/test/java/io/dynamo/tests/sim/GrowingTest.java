package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.spi.Address;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members join, leave and are replaced under load: no value is lost or stale, and nothing is refused.
 * {@code -Dgrowing.rounds=50} repeats each change 50 times, and prints the number of operations.
 */
@Tag("nightly")
class GrowingTest extends GrowingCluster {

    @Test
    void joinAndLeave_underLoad_loseNothing() {
        start(4, 3);
        repeat("join and leave", () -> {
            String added = cluster.join();
            awaitSettled();
            leave(added);
        });
    }

    @Test
    void member_isReplaced_andNothingElseMoves() {
        start(4, 3);
        repeat("replace", () -> {
            List<String> before = lists();
            String old = last();
            String heir = SimulatedSettings.idOf(cluster.machines().size() + 1);
            change(anyOther(old), state -> state.replace(old, heir));
            assertThat(cluster.join()).isEqualTo(heir);
            awaitSettled();
            before.replaceAll(list -> list.replace(old, heir));
            assertThat(lists()).isEqualTo(before);
        });
    }

    @Test
    void members_restartOneAfterTheOther() {
        start(4, 3);
        repeat("rolling restart", () -> {
            for (String id : cluster.ids()) {
                cluster.stop(id);
                cluster.run(SECOND.multipliedBy(2));
                cluster.restart(id);
                awaitAllReady();
            }
        });
    }

    @Test
    void member_isReachedAtANewAddress() {
        start(4, 3);
        cluster.join();
        awaitSettled();
        repeat("new address", () -> {
            for (String id : cluster.ids()) {
                cluster.crash(id);
                cluster.members().changeAddress(id);
                cluster.restart(id);
                awaitAllReady();
            }
            awaitSettled();
            assertThat(cluster.members().latest().members())
                    .allMatch(member -> member.address()
                            .equals(cluster.machine(member.id()).member.address()));
        });
    }

    @Test
    void replacement_survivesACrashOfEachNodeInvolved() {
        start(5, 3);
        repeat("crashes during a replacement", () -> {
            List<String> before = lists();
            String old = last();
            String heir = SimulatedSettings.idOf(cluster.machines().size() + 1);
            change(anyOther(old), state -> state.replace(old, heir));
            cluster.join();
            for (String crashing : List.of(heir, old, "a")) {
                cluster.run(SECOND);
                cluster.crash(crashing);
                cluster.run(SECOND.multipliedBy(5));
                cluster.restart(crashing);
            }
            awaitSettled();
            before.replaceAll(list -> list.replace(old, heir));
            assertThat(lists()).isEqualTo(before);
        });
    }

    @Test
    void replacementThatNeverStarts_isAborted_andClientsContinue() {
        start(4, 3);
        repeat("replacement that never starts", () -> {
            List<String> before = lists();
            change("a", state -> state.replace("d", "x"));
            cluster.run(Duration.ofSeconds(20));
            assertThat(cluster.members().latest().phase()).isEqualTo(Phase.COPYING);
            change("a", ClusterState::abort);
            awaitSettled();
            assertThat(lists()).isEqualTo(before);
        });
    }

    /** A copy of a data directory is started on another machine, while its node runs. Its seed is a real member. */
    @Test
    void copyOfARunningNode_isRefusedWithTheReason() {
        start(4, 3);
        cluster.join();
        awaitSettled();
        SimulatedMachine original = cluster.machine("d");
        NodeSettings.Member elsewhere = new NodeSettings.Member("d", new Address("virtual", 100), 1, "");
        VirtualDisk disk = new VirtualDisk(cluster.scheduler(), "copy", MEMORY);
        disk.copyFrom(original.disk);
        SimulatedMachine copy = new SimulatedMachine(elsewhere, disk, original.clock);
        copy.runs = original.runs;
        NodeSettings own = SimulatedSettings.of(elsewhere, SimulationProfile.calm(), false);
        copy.start(
                cluster,
                new SimulationProfile.Shape(4, 3, 2, 2, 4, true, 0.1),
                own.with(elsewhere, List.of(cluster.machine("a").member.address())));
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            cluster.run(Duration.ofSeconds(2));
            assertThat(log.toString(StandardCharsets.UTF_8))
                    .as("a refusal may be part of a join")
                    .doesNotContain("refused by");
            repeat("copy of a node", () -> cluster.run(Duration.ofSeconds(10)));
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(StandardCharsets.UTF_8)).containsOnlyOnce("refused by a: node d is also running");
        assertThat(copy.node().health().serving()).isFalse();
        assertThat(copy.node().health().problem()).contains("refused by a: node d is also running at virtual:4");
        assertThat(cluster.node("d").health().missing()).isEmpty();
    }

    @Test
    void node_downForAYear_catchesUp() {
        open(4, 3);
        for (int key = 0; key < KEYS; key++) {
            cluster.await(notes("a").put("old" + key, "old", Context.none()), LIMIT);
        }
        cluster.crash("d");
        cluster.run(Duration.ofSeconds(5));
        for (int key = 0; key < KEYS; key += 2) {
            Context seen = cluster.await(notes("a").get("old" + key), LIMIT).context();
            cluster.await(notes("b").delete("old" + key, seen), LIMIT);
        }
        cluster.join();
        cluster.run(Duration.ofMinutes(5));
        cluster.ids().forEach(id -> cluster.jumpClock(id, Duration.ofDays(365)));
        load = new SteadyLoad(cluster);
        cluster.run(Duration.ofSeconds(5));
        cluster.restart("d");
        awaitSettled();
        end("back after a year");
        for (String node : cluster.ids()) {
            for (int key = 0; key < KEYS; key++) {
                assertThat(cluster.await(notes(node).get("old" + key), LIMIT).siblings())
                        .as("old%d on %s", key, node)
                        .isEqualTo(key % 2 == 0 ? List.of() : List.of("old"));
            }
        }
    }

    @Test
    void abortedJoin_andAbortedLeave_changeNothing() {
        start(4, 3);
        repeat("aborted join and aborted leave", () -> {
            List<String> before = lists();
            cluster.join();
            abortWhileDataMoves(before);
            change("a", state -> state.leave("d"));
            abortWhileDataMoves(before);
        });
    }

    private void abortWhileDataMoves(List<String> before) {
        cluster.runUntil(() -> cluster.members().latest().phase() == Phase.COPYING, LIMIT);
        cluster.run(SECOND.dividedBy(2));
        change(anyOther(""), ClusterState::abort);
        awaitSettled();
        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "b", "c", "d");
        assertThat(lists()).isEqualTo(before);
    }

    /** About 25 MB move, and each of the two nodes may transfer 1 MiB a second. */
    @Test
    void join_keepsToTheRateOfBackgroundWork() {
        open(1, 1);
        for (int key = 0; key < 1_000; key++) {
            cluster.await(notes("a").put("k" + key, "x".repeat(50_000), Context.none()), LIMIT);
        }
        Duration begun = cluster.now();
        cluster.join();
        awaitSettled();
        assertThat(cluster.now().minus(begun)).isGreaterThan(SECOND.multipliedBy(10));
    }

    @Test
    void join_onASlowNetwork_completes() {
        Duration delay = Duration.ofMillis(250);
        open(SimulationProfile.calm().with(new SimulationProfile.Network(0, 0, delay, delay, 0, false, 0, 0)));
        cluster.join();
        assertThat(cluster.runUntil(
                        () -> cluster.members().latest().currentIds().size() == 4, SECOND.multipliedBy(3)))
                .isTrue();
    }

    /** The member that leads the change is the one that leaves. */
    @Test
    void leavingMember_staysUntilTheOthersKnowTheLastState() {
        open(4, 3);
        change("b", state -> state.leave("a"));
        cluster.runUntil(
                () -> cluster.ids().stream()
                        .allMatch(id -> cluster.core(id).membership().state().phase() == Phase.SWITCHING),
                LIMIT);
        Duration until = cluster.now().plusSeconds(5);
        cluster.network()
                .setLossRule((from, to, frame) -> from == 1
                        && cluster.now().compareTo(until) < 0
                        && MessageFrame.open(frame).message() instanceof ClusterStateMessage);
        awaitSettled();
        assertThat(cluster.members().latest().currentIds()).containsExactly("b", "c", "d");
    }

    @Test
    void twoJoinAtOnce_whileOneLeaves() {
        start(5, 3);
        repeat("two join while one leaves", () -> {
            String leaving = last();
            cluster.join();
            cluster.join();
            cluster.run(SECOND);
            leave(leaving);
            assertThat(cluster.members().latest().currentIds()).hasSize(6);
            leave(last());
        });
    }

    private void setN(int n) {
        StoreQuorum now = new StoreQuorum("notes", 2, 2, 2);
        change(anyOther(""), state -> state.withQuorum(now, new StoreQuorum("notes", n, 2, 2)));
        awaitSettled();
    }

    /** Then only a forgotten copy has the old values. Primaries that get their partitions back would show it. */
    @Test
    void deletedValues_stayDeleted_wheneverPartitionsMove() {
        SimulationProfile base = profile(4, 3);
        open(base.with(base.bounds().repairing(SECOND.multipliedBy(10)).purging(SECOND)));
        List.of("before", "while", "after", "kept").forEach(this::write);
        delete("before");
        awaitPurged("before");
        delete("while");
        cluster.run(SECOND.multipliedBy(4));
        String added = cluster.join();
        awaitSettled();
        awaitPurged("while");
        delete("after");
        awaitPurged("after");
        leave(added);
        cluster.run(SECOND.multipliedBy(10));
        assertHas("kept");
        assertThat(stored("")).as("4 nodes, N = 3").hasSize(3 * KEYS);
    }

    private void delete(String value) {
        for (int key = 0; key < KEYS; key++) {
            Context seen = cluster.await(notes("a").get(value + key), LIMIT).context();
            cluster.await(notes("b").delete(value + key, seen), LIMIT);
        }
    }

    private void awaitPurged(String value) {
        assertThat(cluster.runUntil(() -> stored(value).isEmpty(), LIMIT))
                .as(value)
                .isTrue();
    }

    /** Returns the records on all disks whose keys begin with a value, including tombstones. */
    private List<String> stored(String value) {
        return cluster.ids().stream()
                .flatMap(id -> cluster.machine(id).disk.scan(KeySpace.RECORDS, new byte[0], null).stream())
                .map(record -> StoredKey.parse(record.getKey()).toString())
                .filter(key -> key.startsWith("notes/" + value))
                .toList();
    }

    @Test
    void nIsRaised_andLoweredAgain() {
        start(4, 2);
        repeat("N from 2 to 3 and back", () -> {
            setN(3);
            cluster.run(SECOND);
            setN(2);
        });
    }

    /** There are more partitions than a disk accepts writes at once. */
    @Test
    void manyPartitionsOfOneLane_areLostTogether() {
        open(SimulationProfile.calm().with(new SimulationProfile.Shape(8, 8, 5, 5, 1, true, 0.1)));
        for (String store : List.of("", VirtualCluster.LWW_STORE)) {
            change("a", state -> state.withQuorum(new StoreQuorum(store, 8, 5, 5), new StoreQuorum(store, 1, 1, 1)));
            awaitSettled();
        }
        cluster.join();
        awaitSettled();
    }

    /** Another store has N = 2, so all members are primaries of all partitions, but not of all keys. */
    @Test
    void keysWithOneReplica_moveToo() {
        open(2, 2);
        change("a", state -> state.withQuorum(new StoreQuorum("notes", 2, 2, 2), new StoreQuorum("notes", 1, 1, 1)));
        awaitSettled();
        load = new SteadyLoad(cluster);
        cluster.run(Duration.ofSeconds(5));
        cluster.join();
        awaitSettled();
        leave("a");
        leave("b");
        end("N = 1 beside N = 2");
    }

    @Test
    void formerPrimary_emitsTheDeletionOfAWatchedKey() {
        open(3, 3);
        write("k");
        Map<String, Boolean> isStored = new TreeMap<>();
        EventSubscription events = EventSubscription.open(cluster.node("a"), event -> {
            if (event instanceof RecordChanged changed) {
                isStored.put(
                        changed.record().key(), !changed.record().versions().isEmpty());
            }
        });
        IntStream.range(0, KEYS).forEach(key -> events.watch("notes", "k" + key));
        cluster.join();
        awaitSettled();
        cluster.run(SECOND.multipliedBy(5));
        assertThat(isStored)
                .hasSize(KEYS)
                .containsValue(false)
                .allSatisfy((key, is) -> assertThat(is)
                        .as(key)
                        .isEqualTo(cluster.members().primaries("notes", key, 3).contains("a")));
    }

    /** A new cluster each time: the load never ends, and changes take longer with more data. */
    @Test
    void cluster_growsFromOneMember_andShrinksBack() {
        int most = ROUNDS > 1 ? 12 : 5;
        for (int round = 1; round <= ROUNDS; round++) {
            startAlone();
            while (cluster.ids().size() < most) {
                cluster.join();
                awaitSettled();
            }
            while (cluster.ids().size() > 1) {
                leave(last());
            }
            end("from 1 to " + most + " members and back, number " + round);
        }
    }

    @Test
    void removedNode_thatComesBackWithItsData_isRefused() {
        start(4, 3);
        repeat("removed node restarted", () -> {
            String gone = last();
            leave(gone);
            cluster.start(cluster.machine(gone));
            cluster.run(Duration.ofSeconds(10));
            assertThat(cluster.core(gone).health().problem()).startsWith(ClusterState.REMOVED);
            cluster.machine(gone).stop();
            cluster.join();
            awaitSettled();
        });
    }

    /** No member is left to inform the node again. */
    @Test
    void removedNode_onceInformed_staysRefusedWithoutPeers() {
        open(4, 3);
        cluster.crash("d");
        change("a", state -> state.remove("d"));
        awaitSettled();
        SimulatedMachine removed = cluster.machine("d");
        cluster.start(removed);
        cluster.run(Duration.ofSeconds(5));
        removed.stop();
        removed.disk.crash();
        cluster.isolate("d");
        cluster.start(removed);
        cluster.run(SECOND);
        assertThat(cluster.core("d").health().problem()).startsWith(ClusterState.REMOVED);
    }
}
