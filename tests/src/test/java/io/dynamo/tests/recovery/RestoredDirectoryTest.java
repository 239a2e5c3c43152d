package io.dynamo.tests.recovery;

import static io.dynamo.tests.recovery.Recoveries.alone;
import static io.dynamo.tests.recovery.Recoveries.catchUp;
import static io.dynamo.tests.recovery.Recoveries.recoveryProgress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.proto.RecoveryProgress;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.util.List;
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

    @Test
    void hintsForARolledBackNode_areDeliveredWhileItRecovers() {
        try (TestCluster cluster = TestCluster.of(4, FEW)) {
            String key = cluster.keyNotOn("d", 3);
            TestEngine older = cluster.engine("a").copy();
            older.detectedRollback = "3 synced changes are missing";
            cluster.kill("a");
            cluster.awaitFailureDetection();
            cluster.text("b").put(key, "v", Context.none(), Option.w(3));
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(1);
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.changeEngine("a", older);
            cluster.start("a");
            cluster.link();
            cluster.time.run(TestCluster.SECOND.multipliedBy(20));

            assertThat(recoveryProgress(cluster, "a")).isPresent();
            assertThat(older.entries(KeySpace.RECORDS)).as("was handed over").isNotEmpty();
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).isEmpty();
        }
    }
}
