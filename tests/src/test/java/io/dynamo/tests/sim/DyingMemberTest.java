package io.dynamo.tests.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.SimulationProfile.Shape;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members die for good during a change: no data is lost that another member has. */
@Tag("deep")
class DyingMemberTest extends GrowingCluster {

    @Test
    void deadMember_isReplaced() {
        start(4, 3);
        repeat("kill and replace", () -> {
            List<String> before = lists();
            String dead = last();
            cluster.wipe(dead);
            cluster.run(Duration.ofSeconds(5));
            change(anyOther(dead), state -> state.remove(dead));
            String heir = cluster.join();
            awaitSettled();
            before.replaceAll(list -> list.replace(dead, heir));
            assertThat(lists()).isEqualTo(before);
        });
    }

    @Test
    void deadMember_isReplacedByOneWithItsId_onAnotherMachine() {
        start(4, 3);
        cluster.join();
        awaitSettled();
        repeat("lose a machine", () -> {
            List<String> before = lists();
            cluster.wipe("c");
            cluster.members().changeAddress("c");
            cluster.restart("c");
            awaitAllReady();
            awaitSettled();
            assertThat(lists()).isEqualTo(before);
        });
    }

    /** The leaving member is a fallback of the dead one, and gets hints for it as long as clients write. */
    @Test
    void memberLeaves_whileADeadOneIsRemoved() {
        start(5, 3);
        repeat("leave and remove", () -> {
            String dead = last();
            String leaving = anyOther(dead);
            cluster.wipe(dead);
            cluster.run(Duration.ofSeconds(5));
            change(leaving, state -> state.leave(leaving));
            change(leaving, state -> state.remove(dead));
            awaitSettled();
            assertThat(cluster.members().latest().currentIds()).hasSize(3).doesNotContain(dead, leaving);
            cluster.join();
            awaitSettled();
            cluster.join();
            awaitSettled();
        });
    }

    @Test
    void nodeThatDiesBeforeAdmission_isNotAddedLater() {
        open(4, 3);
        List.of("c", "d").forEach(cluster::crash);
        String dying = cluster.join();
        cluster.run(SECOND.multipliedBy(10));
        cluster.crash(dying);
        cluster.run(SECOND.multipliedBy(3));
        List.of("c", "d").forEach(cluster::restart);
        cluster.run(SECOND.multipliedBy(10));
        assertThat(cluster.members().latest().currentIds()).containsExactly("a", "b", "c", "d");
    }

    /** A next primary copies a partition and dies. Meanwhile the change is aborted, and restarted after more writes. */
    @Test
    void node_thatMissedAnAbort_copiesAgain() {
        open(4, 1);
        cluster.crash("b");
        change("a", state -> state.leave("d"));
        cluster.run(Duration.ofSeconds(10));
        cluster.crash("c");
        cluster.restart("b");
        cluster.run(Duration.ofSeconds(5));
        change("a", ClusterState::abort);
        cluster.run(SECOND);
        write("new");
        change("a", state -> state.leave("d"));
        cluster.restart("c");
        awaitSettled();
        assertHas("new");
    }

    /** Each restart of the change queues the partitions again, and distant members compare several at once. */
    @Test
    void changeThatIsRestartedOften_amongDistantMembers_stopsNoNode() {
        cluster = new VirtualCluster(7, profile(6, 3), new TreeMap<>(Map.of("east", 3, "west", 3)), null, false);
        cluster.distance("east", "west", Duration.ofMillis(80));
        cluster.members().enableChanges();
        assertThat(cluster.settle()).isTrue();
        write("old");
        cluster.crash("b");
        change("a", state -> state.leave("d"));
        for (int restart = 0; restart < 200; restart++) {
            cluster.run(SECOND.plusMillis(10L * restart));
            change("a", ClusterState::abort);
            change("a", state -> state.leave("d"));
        }
        cluster.restart("b");
        awaitSettled();
        assertHas("old");
    }

    /** The leaving member hands its hints off, but deletes its records. So such a record must not be the only synced copy. */
    @Test
    void oneOfNWrite_duringAChange_isSyncedByAMemberThatStays() {
        Shape shape = new Shape(5, 3, 2, 2, 4, false, 0);
        SimulationProfile profile = profile(5, 3).with(shape);
        open(profile.with(profile.bounds().withDurability(new SimulationProfile.Promise(true, 0))));
        cluster.crash("b");
        change("a", state -> state.leave("d"));
        cluster.run(Duration.ofSeconds(10));
        for (int i = 0; i < KEYS; i++) {
            cluster.await(notes("a").put("k" + i, "v", Context.none()), LIMIT);
            cluster.run(SECOND);
            byte[] key = StoredKey.of("notes", ("k" + i).getBytes(UTF_8), SimulatedSettings.partitions(shape))
                    .bytes();
            assertThat(cluster.ids())
                    .as("k%d is synced", i)
                    .anyMatch(id -> cluster.machine(id).disk.syncedValue(KeySpace.HINTS, key) != null
                            || (!id.equals("d")
                                    && cluster.machine(id).disk.syncedValue(KeySpace.RECORDS, key) != null));
        }
    }

    /** The next primaries answer reads already, and one of them dies for good. */
    @Test
    void memberThatDiesWhileReadsMove_isRemoved() {
        start(5, 3);
        repeat("die while reads move", () -> {
            String dead = last();
            cluster.join();
            cluster.runUntil(() -> cluster.members().latest().phase() == Phase.SWITCHING, LIMIT);
            cluster.wipe(dead);
            cluster.run(Duration.ofSeconds(5));
            assertThat(cluster.members().latest().phase()).isEqualTo(Phase.SWITCHING);
            change(anyOther(dead), state -> state.remove(dead));
            awaitSettled();
            assertThat(cluster.members().latest().currentIds()).hasSize(5).doesNotContain(dead);
        });
    }

    @Test
    void firstMember_afterMoveAndDiskLoss_rejoinsItsCluster() {
        open(1, 1);
        cluster.join();
        cluster.join();
        awaitSettled();
        cluster.crash("a");
        cluster.members().changeAddress("a");
        cluster.restart("a");
        assertThat(cluster.runUntil(cluster.members()::areAddressesKnown, LIMIT))
                .isTrue();
        cluster.wipe("a");
        cluster.restart("a");
        awaitSettled();
        assertThat(cluster.core("a").membership().state().currentIds()).containsExactly("a", "b", "c");
    }

    /** With N = 1 only the leaving member still has the data. */
    @Test
    void onlyNextPrimary_thatDiesWhileReadsMove_losesNothing() {
        open(4, 1);
        successorsDieWhileReadsMove("d");
    }

    @Test
    void bothNextPrimaries_thatDieWhileReadsMove_loseNothing() {
        open(4, 2);
        successorsDieWhileReadsMove("c", "d");
    }

    @Test
    void onlyMember_stays_ifItsSuccessorDiesWhileReadsMove() {
        open(1, 1);
        write("old");
        change("a", state -> state.replace("a", "b"));
        cluster.join();
        cluster.runUntil(() -> cluster.members().latest().phase() == Phase.SWITCHING, LIMIT);
        cluster.wipe("b");
        change("a", state -> state.remove("b"));
        awaitSettled();
        assertThat(cluster.members().latest().currentIds()).containsExactly("a");
        assertHas("old");
    }

    private void successorsDieWhileReadsMove(String... leaving) {
        write("old");
        List<String> dying = new ArrayList<>();
        for (String old : leaving) {
            String successor = SimulatedSettings.idOf(cluster.machines().size() + 1);
            change("a", state -> state.replace(old, successor));
            dying.add(cluster.join());
        }
        cluster.runUntil(() -> cluster.members().latest().phase() == Phase.SWITCHING, LIMIT);
        dying.forEach(cluster::wipe);
        cluster.run(Duration.ofSeconds(5));
        write("new");
        dying.forEach(dead -> change("a", state -> state.remove(dead)));
        awaitSettled();
        assertThat(cluster.members().latest().currentIds())
                .doesNotContain(leaving)
                .doesNotContainAnyElementsOf(dying);
        assertHas("old");
        assertHas("new");
    }
}
