package io.dynamo.tests.recovery;

import static io.dynamo.tests.recovery.Recoveries.alone;
import static io.dynamo.tests.recovery.Recoveries.catchUp;
import static io.dynamo.tests.recovery.Recoveries.recoveryProgress;
import static io.dynamo.tests.recovery.RestoredDirectoryTest.FEW;
import static io.dynamo.tests.recovery.RestoredDirectoryTest.partition;
import static io.dynamo.tests.recovery.RestoredDirectoryTest.restartOn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A recovering node deletes what the others may have purged, and keeps what it has acknowledged since. */
class StaleDataTest {

    private static TestCluster purging() {
        return TestCluster.of(
                3, "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s", "session.lifetime", "1m");
    }

    private static void deleteAndPurge(TestCluster cluster, String key) {
        Context seen = cluster.text("a").get(key).context();
        cluster.text("a").delete(key, seen, Option.w(3));
        cluster.time.run(Duration.ofMinutes(5));
        for (String id : List.of("a", "b", "c")) {
            assertThat(cluster.held(id, key).isEmpty()).as("purged").isTrue();
        }
    }

    @Test
    void restoredCopy_dropsPurgedRecords_andKeepsTheOthers() {
        try (TestCluster cluster = purging()) {
            cluster.text("a").put("k", "v", Context.none(), Option.w(3));
            cluster.text("a").put("other", "w", Context.none(), Option.w(3));
            TestEngine copy = cluster.engine("c").copy();
            deleteAndPurge(cluster, "k");
            restartOn(cluster, "c", copy);
            cluster.link();
            catchUp(cluster, "c");
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));

            for (String id : List.of("a", "b", "c")) {
                assertThat(alone(cluster, id, "k")).isEmpty();
                assertThat(alone(cluster, id, "other")).containsExactly("w");
            }
        }
    }

    /** Like a member that was taken out of the configuration, and whose directory no other member has seen since. */
    @Test
    void copyWithAPlausibleSequence_isDetectedByItsVoteNumber() {
        try (TestCluster cluster = purging()) {
            cluster.text("a").put("k", "v", Context.none(), Option.w(3));
            TestEngine copy = cluster.engine("c").copy();
            deleteAndPurge(cluster, "k");
            copy.durableSequence = Long.MAX_VALUE / 2;
            restartOn(cluster, "c", copy);
            cluster.link();
            catchUp(cluster, "c");
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));

            for (String id : List.of("a", "b", "c")) {
                assertThat(alone(cluster, id, "k")).isEmpty();
            }
        }
    }

    /**
     * The only member that can detect the copies returns late. Writes that the two others acknowledged meanwhile must
     * stay.
     */
    @Test
    void twoCopies_whileTheThirdIsDown_keepNewerWrites() {
        try (TestCluster cluster = purging()) {
            String key = "k";
            String next = cluster.keyNextTo(key);
            cluster.text("a").put(key, "v", Context.none(), Option.w(3));
            TestEngine b = cluster.engine("b").copy();
            TestEngine c = cluster.engine("c").copy();
            deleteAndPurge(cluster, key);
            cluster.kill("a", "b", "c");
            cluster.changeEngine("b", b);
            cluster.changeEngine("c", c);
            cluster.start("b");
            cluster.start("c");
            cluster.link();
            cluster.text("b").put(next, "new", Context.none(), Option.w(2));
            cluster.time.run(Duration.ofMinutes(1));
            cluster.start("a");
            cluster.link();
            catchUp(cluster, "b");
            catchUp(cluster, "c");
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));

            for (String id : List.of("a", "b", "c")) {
                assertThat(alone(cluster, id, key)).as(id).isEmpty();
                assertThat(alone(cluster, id, next)).as(id).containsExactly("new");
            }
        }
    }

    /** With the time of the takeover, the next old copy would also delete what was written long after the round. */
    @Test
    void purgeRound_thatIsTakenOver_keepsItsTime() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            WriteBatch round = new WriteBatch();
            PurgeProgress.voted(0, 1, 1_000, round);
            cluster.engine("b").prepare(round);
            TestEngine older = cluster.engine("a").copy();
            older.detectedRollback = "3 synced changes are missing";

            restartOn(cluster, "a", older);
            catchUp(cluster, "a");

            assertThat(PurgeProgress.stored(new MetaStore(older))).containsExactly(new PurgeProgress(0, 1, 1_000, 0));
        }
    }

    /** A recovering node cannot tell a purge round that it has missed from one that its disk has forgotten. */
    @Test
    void twoRecoveringNodes_keepWhatTheyAcknowledged_whileATombstoneIsDue() {
        try (TestCluster cluster = purging()) {
            String first = cluster.preferenceList("k").get(0);
            List<String> others = cluster.preferenceList("k").subList(1, 3);
            String next = cluster.keyNextTo("k");
            Context seen = cluster.text(first).put("k", "v", Context.none()).context();
            cluster.text(first).delete("k", seen, Option.w(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class)
                    || message.is(PutReplicaRequest.class) && message.touches(first));
            for (String id : others) {
                cluster.engine(id).detectedRollback = "3 synced changes are missing";
                restartOn(cluster, id, cluster.engine(id));
            }
            cluster.link();
            cluster.text(others.get(0)).put(next, "new", Context.none());
            cluster.time.run(Duration.ofMinutes(3));

            cluster.restart(first);
            cluster.link();
            cluster.network.heal();
            others.forEach(id -> catchUp(cluster, id));

            assertThat(cluster.text(first).get(next, Option.r(3)).siblings()).containsExactly("new");
            cluster.time.run(Duration.ofMinutes(1));
            assertThat(cluster.held(first, "k").isEmpty()).as("purged").isTrue();
        }
    }

    /** Its memory may be too full to finish recovery, until tombstones are purged. */
    @Test
    void nodeInMemory_thatRecovers_neitherBlocksPurgingNorDropsWrites() {
        try (TestCluster cluster = TestCluster.of(
                4, "cluster.partitions", "8", "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s")) {
            String deleted = cluster.keyNotOn("d", 3);
            String kept = cluster.keyNotOn("c", 3);
            cluster.text("a").put(deleted, "v", Context.none(), Option.w(3));
            deleteAndPurge(cluster, deleted);
            TestEngine memory = new TestEngine();
            memory.isInMemory = true;
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            restartOn(cluster, "d", memory);
            cluster.time.run(Duration.ofSeconds(10));
            cluster.text("a").put(kept, "w", Context.none(), Option.w(3), Option.pw(3));
            cluster.text("a").put(deleted, "v", Context.none(), Option.w(3));

            deleteAndPurge(cluster, deleted);

            WriteBatch missed = new WriteBatch();
            PurgeProgress.voted(partition(kept), 1, Long.MAX_VALUE, missed);
            cluster.engine("a").prepare(missed);
            cluster.restart("a");
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(recoveryProgress(cluster, "d")).isPresent();
            assertThat(memory.entries(KeySpace.RECORDS)).hasSize(1);
        }
    }
}
