package io.dynamo.tests.recovery;

import static io.dynamo.tests.recovery.Recoveries.alone;
import static io.dynamo.tests.recovery.Recoveries.catchUp;
import static io.dynamo.tests.recovery.Recoveries.recoveryProgress;
import static io.dynamo.tests.recovery.RestoredDirectoryTest.restartOn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.UnavailableException;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest.Step;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory that has forgotten a committed purge needs an operator, and no other directory does (ADR 0033). */
class SnapshotTest {

    private static final String[] ACCEPT = {"storage.accept-snapshot", "true"};
    private static final Duration PURGED_WITHIN = Duration.ofSeconds(70);
    private static final Duration LINKED_WITHIN = Duration.ofSeconds(6);

    private static TestCluster purging(int nodes) {
        return TestCluster.of(
                nodes,
                ("cluster.partitions 8 anti-entropy.interval 1d tombstones.purge-interval 1s"
                                + " message.lifetime 5s"
                                + " advanced.version-vector.prune-threshold 1")
                        .split(" "));
    }

    private static void put(TestCluster cluster, String key) {
        cluster.text("a").put(key, "v", Context.none(), Option.w(3));
    }

    private static void delete(TestCluster cluster, String key) {
        cluster.text("a").delete(key, cluster.text("a").get(key).context(), Option.w(3));
    }

    private static void deleteAndPurge(TestCluster cluster, String key) {
        delete(cluster, key);
        cluster.time.run(PURGED_WITHIN);
        assertThat(cluster.held(cluster.preferenceList(key).get(0), key).isEmpty())
                .as("purged")
                .isTrue();
    }

    /** Returns a snapshot of a node from before the key "k" was deleted and purged. */
    private static TestEngine snapshotBeforeAPurge(TestCluster cluster, String id) {
        put(cluster, "k");
        TestEngine snapshot = cluster.engine(id).copy();
        deleteAndPurge(cluster, "k");
        return snapshot;
    }

    private static void loseStep(TestCluster cluster, Step step, String id) {
        cluster.network.lose(
                sent -> sent.touches(id) && sent.message() instanceof PurgeRequest purge && purge.step() == step);
    }

    private static void assertRefuses(TestCluster cluster, String id) {
        cluster.time.run(LINKED_WITHIN);
        assertThat(cluster.node(id).health().live()).as("%s is live", id).isFalse();
        assertThatThrownBy(() -> cluster.held(id, "k"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll("empty directory", "storage.accept-snapshot = true");
    }

    private static void assertReady(TestCluster cluster, String id) {
        cluster.time.runUntil(() -> cluster.node(id).health().ready(), Duration.ofMinutes(1));
        assertThat(cluster.node(id).health().problem()).as(id).isEmpty();
    }

    @Test
    void snapshot_refusesToServe_andDeletesNothing() {
        try (TestCluster cluster = purging(3)) {
            TestEngine snapshot = snapshotBeforeAPurge(cluster, "c");

            restartOn(cluster, "c", snapshot);
            cluster.time.run(LINKED_WITHIN);

            assertThat(snapshot.entries(KeySpace.RECORDS)).hasSize(1);
            assertRefuses(cluster, "c");
            assertThat(cluster.node("a").health().missing()).containsExactly("c");
            assertThat(cluster.text("a").get("k", Option.askAll()).siblings()).isEmpty();
        }
    }

    @Test
    void snapshot_withAPlausibleSequenceNumber_refuses() {
        try (TestCluster cluster = purging(3)) {
            TestEngine snapshot = snapshotBeforeAPurge(cluster, "c");
            snapshot.durableSequence = Long.MAX_VALUE / 2;

            restartOn(cluster, "c", snapshot);

            assertRefuses(cluster, "c");
        }
    }

    @Test
    void refusal_survivesARestart_whileNoOtherMemberIsUp() {
        try (TestCluster cluster = purging(3)) {
            restartOn(cluster, "c", snapshotBeforeAPurge(cluster, "c"));
            assertRefuses(cluster, "c");
            cluster.kill("a", "b");

            restartOn(cluster, "c", cluster.engine("c"));

            assertThatThrownBy(() -> cluster.awaitReady("c", LINKED_WITHIN)).hasMessageContaining("accept-snapshot");
        }
    }

    /** Read repair through that member would bring the deleted value to the other primaries. */
    @Test
    void snapshot_thatReachesNoOtherPrimary_refuses() {
        try (TestCluster cluster = purging(4)) {
            List<String> nodes = cluster.preferenceList("k");
            TestEngine snapshot = snapshotBeforeAPurge(cluster, nodes.get(2));
            cluster.kill(nodes.get(0), nodes.get(1));
            restartOn(cluster, nodes.get(3), cluster.engine(nodes.get(3)));

            restartOn(cluster, nodes.get(2), snapshot);

            assertRefuses(cluster, nodes.get(2));
        }
    }

    @Test
    void snapshot_thatReachesOnlyAPrimaryThatMissedTheCommit_refuses() {
        try (TestCluster cluster = purging(3)) {
            List<String> nodes = cluster.preferenceList("k");
            loseStep(cluster, Step.COMMIT, nodes.get(1));
            TestEngine snapshot = snapshotBeforeAPurge(cluster, nodes.get(2));
            cluster.restart(nodes.get(1));
            cluster.kill(nodes.get(0));

            restartOn(cluster, nodes.get(2), snapshot);

            assertRefuses(cluster, nodes.get(2));
        }
    }

    @Test
    void snapshot_thatLinksBetweenConfirmAndCommit_resurrectsNothing() {
        try (TestCluster cluster = purging(4)) {
            List<String> nodes = cluster.preferenceList("k");
            String id = nodes.get(2);
            put(cluster, "k");
            TestEngine snapshot = cluster.engine(id).copy();
            delete(cluster, "k");
            AtomicBoolean isConfirming = new AtomicBoolean();
            // One CONFIRM is lost, so the commit waits for its retry.
            cluster.network.lose(sent -> sent.is(CompareTreesRequest.class)
                    || (sent.touches(nodes.get(3))
                            && sent.message() instanceof PurgeRequest purge
                            && purge.step() == Step.CONFIRM
                            && !isConfirming.getAndSet(true)));
            cluster.time.runUntil(isConfirming::get, PURGED_WITHIN);
            cluster.time.run(Duration.ofMillis(10));

            restartOn(cluster, id, snapshot);
            cluster.time.run(LINKED_WITHIN);
            cluster.network.heal();
            cluster.time.run(PURGED_WITHIN);

            assertThat(cluster.text(nodes.get(0)).get("k").siblings()).isEmpty();
        }
    }

    @Test
    void snapshotOfAFallback_deliversNoHints() {
        try (TestCluster cluster = purging(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("b");
            cluster.awaitFailureDetection();
            put(cluster, key);
            TestEngine snapshot = cluster.engine("d").copy();
            cluster.start("b");
            assertReady(cluster, "b");
            deleteAndPurge(cluster, key);

            restartOn(cluster, "d", snapshot);

            assertRefuses(cluster, "d");
            assertThat(snapshot.entries(KeySpace.HINTS)).hasSize(1);
            assertThat(alone(cluster, "b", key)).isEmpty();
        }
    }

    @Test
    void snapshotOfADirectoryThatWasStillNew_refuses() {
        try (TestCluster cluster = purging(3)) {
            cluster.kill("b");
            cluster.restartEmpty("c");
            cluster.link();
            cluster.text("a").put("k", "v", Context.none());
            TestEngine snapshot = cluster.engine("c").copy();
            cluster.start("b");
            assertReady(cluster, "c");
            deleteAndPurge(cluster, "k");

            restartOn(cluster, "c", snapshot);

            assertRefuses(cluster, "c");
        }
    }

    @Test
    void twoSnapshots_thatAreDetectedLate_keepTheWritesThatTheyAcknowledged() {
        try (TestCluster cluster = purging(3)) {
            TestEngine b = cluster.engine("b").copy();
            TestEngine c = snapshotBeforeAPurge(cluster, "c");
            cluster.kill("a", "c");
            restartOn(cluster, "b", b);
            cluster.changeEngine("c", c);
            cluster.start("c");
            cluster.link();
            cluster.text("b").put("late", "v", Context.none());

            cluster.start("a");
            assertRefuses(cluster, "b");
            assertRefuses(cluster, "c");
            assertThat(cluster.engine("a").entries(KeySpace.RECORDS)).isEmpty();

            cluster.kill("b", "c");
            cluster.start("b", ACCEPT);
            cluster.start("c", ACCEPT);
            assertReady(cluster, "a");
            assertThat(alone(cluster, "a", "late")).containsExactly("v");
        }
    }

    /** The snapshots are taken in alphabetical order, with purges between them. */
    @Tag("deep")
    @ParameterizedTest
    @ValueSource(strings = {"abcde", "edcba", "dac"})
    void acceptedSnapshots_keepAllTheirData_andNeedTheSettingOnlyOnce(String startOrder) {
        try (TestCluster cluster = purging(5)) {
            List<String> restored = List.of(startOrder.split(""));
            List<String> keys = IntStream.range(0, 24).mapToObj(i -> "key" + i).toList();
            keys.forEach(key -> put(cluster, key));
            Map<String, TestEngine> snapshots = new TreeMap<>();
            for (String id : restored.stream().sorted().toList()) {
                snapshots.put(id, cluster.engine(id).copy());
                keys.forEach(key -> put(cluster, id + key));
                keys.forEach(key -> delete(cluster, id + key));
                cluster.time.run(PURGED_WITHIN);
            }
            restored.forEach(cluster::kill);
            snapshots.forEach(cluster::changeEngine);
            restored.forEach(cluster::start);
            assertRefuses(cluster, "a");

            restored.forEach(cluster::kill);
            for (String id : restored) {
                cluster.start(id, ACCEPT);
                cluster.link();
            }
            restored.forEach(id -> assertReady(cluster, id));
            restored.forEach(cluster::restart);

            restored.forEach(id -> assertReady(cluster, id));
            assertThat(keys)
                    .allSatisfy(key ->
                            assertThat(cluster.text("a").get(key).siblings()).containsExactly("v"));
            deleteAndPurge(cluster, keys.get(0));
        }
    }

    @Test
    void acceptedSnapshot_isMerged_andTheStatusWarns() {
        try (TestCluster cluster = purging(3)) {
            TestEngine snapshot = snapshotBeforeAPurge(cluster, "c");
            snapshot.durableSequence = Long.MAX_VALUE / 2;
            put(cluster, "late");
            cluster.changeEngine("c", snapshot);

            cluster.restart("c", ACCEPT);

            assertReady(cluster, "c");
            assertThat(alone(cluster, "c", "late")).containsExactly("v");
            assertThat(alone(cluster, "a", "k")).containsExactly("v");
            var status = cluster.node("a").admin().status().toCompletableFuture();
            cluster.time.runUntil(status::isDone, LINKED_WITHIN);
            assertThat(status.join().getNotesList())
                    .singleElement()
                    .asString()
                    .contains("c runs with storage.accept-snapshot");
        }
    }

    @Test
    void valueThatReturnsAfterItsVersionVectorEntryWasPruned_canBeOverwritten() {
        try (TestCluster cluster = purging(3)) {
            put(cluster, "k");
            TestEngine snapshot = cluster.engine("c").copy();
            cluster.restart("a");
            cluster.text("a").put("k", "w", cluster.text("a").get("k").context(), Option.w(3));
            cluster.time.run(PURGED_WITHIN);
            cluster.changeEngine("c", snapshot);
            cluster.restart("c", ACCEPT);
            assertReady(cluster, "c");
            assertThat(cluster.values("a", "k")).containsExactly("v", "w");

            cluster.text("a").put("k", "x", cluster.text("a").get("k").context(), Option.w(3));

            assertThat(cluster.text("a").get("k", Option.r(3)).siblings()).containsExactly("x");
        }
    }

    @Test
    void lostVote_inARoundThatNeverCommitted_needsNoOperator() {
        try (TestCluster cluster = purging(3)) {
            String id = cluster.preferenceList("k").get(2);
            put(cluster, "k");
            TestEngine truncated = cluster.engine(id).copy();
            truncated.detectedRollback = "3 synced changes are missing";
            loseStep(cluster, Step.CONFIRM, id);
            delete(cluster, "k");
            cluster.time.run(PURGED_WITHIN);

            restartOn(cluster, id, truncated);

            assertReady(cluster, id);
            assertThat(alone(cluster, id, "k")).containsExactly("(deleted)");
        }
    }

    @Test
    void newDirectory_thatMeetsASnapshotFirstAndThenCrashes_needsNoOperator() {
        try (TestCluster cluster = purging(3)) {
            TestEngine snapshot = snapshotBeforeAPurge(cluster, "b");
            cluster.kill("a", "c");
            restartOn(cluster, "b", snapshot);
            cluster.changeEngine("c", new TestEngine());
            cluster.start("c");
            cluster.link();
            cluster.restart("c");

            cluster.start("a");
            assertRefuses(cluster, "b");
            cluster.restartEmpty("b");

            assertReady(cluster, "b");
            cluster.restart("c");
            assertReady(cluster, "c");
        }
    }

    @Test
    void newDirectory_thatCannotStoreThePurgeNumbers_linksOnlyOnceItCan() {
        try (TestCluster cluster = purging(3)) {
            put(cluster, "k");
            deleteAndPurge(cluster, "k");
            cluster.restartEmpty("c");
            cluster.engine("c").failsWrites = true;
            cluster.time.run(LINKED_WITHIN);
            assertThat(cluster.node("c").health().missing()).containsExactly("a", "b");

            cluster.engine("c").failsWrites = false;

            assertReady(cluster, "c");
            cluster.restart("c");
            assertReady(cluster, "c");
        }
    }

    @Test
    void recoveringNode_doesNotBlockPurgingInOtherPartitions() {
        try (TestCluster cluster = purging(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.restartEmpty("d");
            cluster.link();
            put(cluster, key);

            deleteAndPurge(cluster, key);

            assertThat(recoveryProgress(cluster, "d")).isPresent();
            cluster.network.heal();
            cluster.restart("d");
            catchUp(cluster, "d");
        }
    }
}
