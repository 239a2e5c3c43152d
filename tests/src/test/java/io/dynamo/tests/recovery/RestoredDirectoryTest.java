package io.dynamo.tests.recovery;

import static io.dynamo.tests.recovery.Recoveries.alone;
import static io.dynamo.tests.recovery.Recoveries.catchUp;
import static io.dynamo.tests.recovery.Recoveries.recoveryProgress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.ring.Ring;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.proto.RecoveryProgress;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A node on an old copy of its data directory detects the rollback, and serves reads again after recovery. */
class RestoredDirectoryTest {

    static final String[] FEW = {"cluster.partitions", "8"};

    static void restartOn(TestCluster cluster, String id, TestEngine engine) {
        cluster.kill(id);
        cluster.changeEngine(id, engine);
        cluster.start(id);
    }

    @Test
    void rolledBackDisk_refusesReads_untilRecovered() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine older = cluster.engine("a").copy();
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            older.detectedRollback = "3 synced changes are missing";
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "a", older);
            assertThat(recoveryProgress(cluster, "a"))
                    .as("before anybody was heard")
                    .isPresent();
            cluster.link();

            assertThat(recoveryProgress(cluster, "a")).hasValue(Recoveries.progress(8, "b", "c"));
            assertThat(older.detectedRollback).as("is kept now").isEmpty();
            assertThat(cluster.text("a").get("k", Option.r(2)).siblings()).containsExactly("one");
            assertThatThrownBy(() -> cluster.text("b").get("k", Option.r(3))).hasMessageContaining("RECOVERING");

            cluster.network.heal();
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    @Test
    void rolledBackDisk_isStillIncomplete_afterACrash() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine older = cluster.engine("a").copy();
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            older.detectedRollback = "3 synced changes are missing";
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "a", older);
            cluster.link();
            restartOn(cluster, "a", older.copy());
            cluster.link();

            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .hasValue(8);
            cluster.network.heal();
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    /** The node answers a later purge round before it hears again from the member that reported a missing one. */
    @Test
    void recovery_resumes_evenIfOnlyOneHeartbeatShowsAMissingPurge() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            WriteBatch purged = new WriteBatch();
            PurgeProgress.voted(0, 1, 0, purged);
            PurgeProgress.ordered(0, 1, purged);
            cluster.engine("b").prepare(purged);
            cluster.engine("c").prepare(purged);
            TestEngine slow = cluster.engine("a");
            slow.holdsWrites = true;
            restartOn(cluster, "b", cluster.engine("b"));
            cluster.time.run(TestCluster.SECOND);
            assertThat(recoveryProgress(cluster, "a")).isPresent();

            slow.prepare(purged);
            slow.holdsWrites = false;
            slow.releaseWrites();

            catchUp(cluster, "a");
        }
    }

    @Test
    void rollbackThatFailedToStore_isDetectedAgain() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine older = cluster.engine("a").copy();
            older.detectedRollback = "3 synced changes are missing";
            older.failsWrites = true;
            cluster.kill("a");
            cluster.changeEngine("a", older);
            assertThatThrownBy(() -> cluster.start("a")).isInstanceOf(RuntimeException.class);
            assertThat(older.detectedRollback).isNotEmpty();
        }
    }

    @Test
    void onlyMember_whoseDiskRolledBack_isRefused() {
        try (TestCluster cluster = TestCluster.unstarted(1, FEW)) {
            cluster.engine("a").detectedRollback = "3 synced changes are missing";
            assertThatThrownBy(() -> cluster.start("a")).hasMessageContaining("no other member");
            assertThat(cluster.engine("a").detectedRollback).isNotEmpty();
        }
    }

    @Test
    void restoredCopy_isDetectedByPeers_andRecovers() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine copy = cluster.engine("a").copy();
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.time.run(TestCluster.SECOND.multipliedBy(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "a", copy);
            cluster.link();

            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .hasValue(8);
            assertThatThrownBy(() -> cluster.text("b").get("k", Option.r(3))).hasMessageContaining("RECOVERING");
            cluster.network.heal();
            catchUp(cluster, "a");
            assertThat(alone(cluster, "a", "k")).containsExactly("one");
        }
    }

    @Test
    void copyOfAnEarlierIncarnation_isDetectedByPeers() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine copy = cluster.engine("a").copy();
            cluster.restart("a");
            cluster.link();
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "a", copy);
            cluster.link();

            assertThat(recoveryProgress(cluster, "a")).isPresent();
        }
    }

    /** A start that no member saw is reported by the next incarnation. */
    @Test
    void copyThatRanAloneFirst_isStillDetected() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine copy = cluster.engine("a").copy();
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.time.run(TestCluster.SECOND.multipliedBy(3));
            cluster.network.lose(message -> message.touches("a"));
            restartOn(cluster, "a", copy);
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));
            restartOn(cluster, "a", copy);
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));
            cluster.network.heal();
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "a", copy);
            cluster.link();

            assertThat(recoveryProgress(cluster, "a")).isPresent();
        }
    }

    @Test
    void restartedNode_isNotMistakenForACopy() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            for (int i = 0; i < 5; i++) {
                cluster.time.run(TestCluster.SECOND);
                cluster.restart("a");
                cluster.link();
                assertThat(recoveryProgress(cluster, "a")).isEmpty();
            }
            for (String id : List.of("b", "c")) {
                cluster.restart(id);
                cluster.link();
                cluster.restart("a");
                cluster.link();
                assertThat(recoveryProgress(cluster, "a")).isEmpty();
            }
        }
    }

    /** A member that missed some starts does not mistake the node for an old copy. */
    @Test
    void restartedNode_whileAnotherIsDown_isNotMistakenForACopy() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.kill("c");
            for (int i = 0; i < 5; i++) {
                cluster.text("b").put("k" + i, "one", Context.none());
                cluster.time.run(TestCluster.SECOND.multipliedBy(4));
                cluster.restart("a");
                cluster.link();
                assertThat(recoveryProgress(cluster, "a")).isEmpty();
            }
            cluster.start("c");
            cluster.link();
            assertThat(recoveryProgress(cluster, "a")).isEmpty();
        }
    }

    @Test
    void peer_afterItsOwnRestart_stillDetectsACopy() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            TestEngine copy = cluster.engine("a").copy();
            cluster.restart("a");
            cluster.link();
            cluster.restart("b");
            cluster.restart("c");
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "a", copy);
            cluster.link();

            assertThat(recoveryProgress(cluster, "a")).isPresent();
        }
    }

    /** The node may still drop the write, along with all data as old as the purged records. */
    @Test
    void hintsForARolledBackNode_areKeptUntilItHasRecovered() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            String key = cluster.keyNotOn("d", 3);
            TestEngine older = cluster.engine("a").copy();
            older.detectedRollback = "3 synced changes are missing";
            cluster.kill("a");
            cluster.noticeSilence();
            cluster.text("b").put(key, "v", Context.none(), Option.w(3));
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(1);
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.changeEngine("a", older);
            cluster.start("a");
            cluster.link();
            cluster.time.run(TestCluster.SECOND.multipliedBy(20));

            assertThat(recoveryProgress(cluster, "a")).isPresent();
            assertThat(older.entries(KeySpace.RECORDS)).as("was handed over").isNotEmpty();
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(1);
            cluster.network.heal();
            catchUp(cluster, "a");
            cluster.time.run(TestCluster.SECOND.multipliedBy(10));
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).isEmpty();
        }
    }

    static int partition(String key) {
        return Ring.partition(Ring.position(key.getBytes(StandardCharsets.UTF_8)), 8);
    }

    /** An owner of one partition may be down for long; hints for the node's other partitions need not wait for it. */
    @Test
    void laggingPartition_blocksNoOther() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            TestEngine older = cluster.engine("a").copy();
            older.detectedRollback = "3 synced changes are missing";
            cluster.kill("a");
            cluster.noticeSilence();
            SortedMap<Integer, Integer> written = new TreeMap<>();
            for (int i = 0; i < 200; i++) {
                String key = "x" + i;
                if (!cluster.preferenceList(key).subList(0, 3).contains("d")) {
                    cluster.text("b").put(key, "v", Context.none(), Option.w(3));
                    written.merge(partition(key), 1, Integer::sum);
                }
            }
            int lagging = written.firstKey();
            assertThat(written).hasSizeGreaterThan(1);
            assertThat(written.get(lagging)).as("more than go at once").isGreaterThan(16);
            cluster.network.lose(message ->
                    message.message() instanceof CompareTreesRequest compare && compare.partition() == lagging);
            cluster.changeEngine("a", older);
            cluster.start("a");
            cluster.link();
            cluster.time.run(TestCluster.SECOND.multipliedBy(30));

            assertThat(recoveryProgress(cluster, "a").map(RecoveryProgress::getPartitions))
                    .hasValue(1);
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(written.get(lagging));
            cluster.network.heal();
            catchUp(cluster, "a");
            cluster.time.run(TestCluster.SECOND.multipliedBy(10));
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).isEmpty();
        }
    }

    /** The hints in a restored copy are as outdated as its records. */
    @Test
    void copyOfAFallback_dropsItsHints() {
        try (TestCluster cluster = TestCluster.of(
                4, "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s", "session.lifetime", "1m")) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("a");
            cluster.noticeSilence();
            Context seen =
                    cluster.text("b").put(key, "v", Context.none(), Option.w(3)).context();
            TestEngine copy = cluster.engine("d").copy();
            cluster.start("a");
            cluster.link();
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));
            cluster.text("b").delete(key, seen, Option.w(3));
            cluster.time.run(Duration.ofMinutes(5));
            assertThat(cluster.held("a", key).isEmpty()).isTrue();
            restartOn(cluster, "d", copy);
            cluster.link();
            cluster.time.run(TestCluster.SECOND.multipliedBy(10));

            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).isEmpty();
            for (String id : List.of("a", "b", "c")) {
                assertThat(alone(cluster, id, key)).as(id).isEmpty();
            }
        }
    }
}
