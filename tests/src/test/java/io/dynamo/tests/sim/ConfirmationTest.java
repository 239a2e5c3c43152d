package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A receiver confirms each partition with its count and Merkle root, before the sender may delete it (Dynamo §4.9). */
class ConfirmationTest extends GrowingCluster {

    private static final int RECEIVER = 2;

    @Test
    void sender_deletesOnlyConfirmedPartitions() {
        open(1, 1);
        write("k");
        Map<Integer, PartitionSummary> given = onDisk("a");
        List<PartitionSummary> told = new ArrayList<>();
        cluster.network().setLossRule((from, to, frame) -> {
            if (from == RECEIVER && MessageFrame.open(frame).message() instanceof CompareTreesResponse response) {
                told.add(response.summary());
            }
            return false;
        });
        cluster.join();
        awaitSettled();
        cluster.run(SECOND.multipliedBy(5));
        given.keySet().removeAll(onDisk("a").keySet());
        assertThat(given).isNotEmpty().isEqualTo(onDisk("b"));
        assertThat(told).containsAll(given.values());
    }

    @Test
    void sender_keepsEverything_whileConfirmationsGetLost() {
        open(1, 1);
        write("k");
        Map<Integer, PartitionSummary> before = onDisk("a");
        Duration until = cluster.now().plusSeconds(60);
        cluster.network()
                .setLossRule((from, to, frame) -> from == RECEIVER
                        && cluster.now().compareTo(until) < 0
                        && MessageFrame.open(frame).message() instanceof CompareTreesResponse response
                        && before.containsValue(response.summary()));
        cluster.join();
        cluster.run(Duration.ofSeconds(59));
        assertThat(onDisk("b")).isNotEmpty();
        assertThat(cluster.members().latest().phase()).isEqualTo(Phase.COPYING);
        assertThat(onDisk("a")).isEqualTo(before);
        awaitSettled();
        assertHas("k");
    }

    /** The keys are written again, so that the disk is right and only the trees in memory are wrong. */
    @Test
    void treesBuiltWithoutDigests_areRebuilt_andTheChangeEnds() {
        joinBesideWrongTrees();
        for (int key = 0; key < KEYS; key++) {
            Context seen = cluster.await(notes("a").get("k" + key), LIMIT).context();
            cluster.await(notes("a").put("k" + key, "k", seen), LIMIT);
        }
        awaitSettled();
        assertHas("k");
    }

    /** The sender sees nothing wrong then: its roots change, and the receiver counts more than it does. */
    @Test
    @Tag("deep")
    void wrongTreesOfTheSender_areRebuilt_whileClientsWrite() {
        joinBesideWrongTrees();
        for (int key = 0; key < KEYS; key++) {
            overwriteForEver("k" + key, Duration.ofMillis(200));
        }
        awaitSettled();
    }

    /** The first member builds its trees without digests. Nothing can be compared for ten more seconds. */
    private void joinBesideWrongTrees() {
        open(1, 1);
        write("k");
        VirtualDisk disk = cluster.machine("a").disk;
        WriteBatch damage = new WriteBatch();
        disk.scan(KeySpace.MERKLE, new byte[0], null)
                .forEach(digest -> damage.delete(KeySpace.MERKLE, digest.getKey()));
        disk.write(damage, true);
        Duration until = cluster.now().plusSeconds(30);
        cluster.network()
                .setLossRule((from, to, frame) -> cluster.now().compareTo(until) < 0
                        && MessageFrame.open(frame).message() instanceof CompareTreesResponse);
        cluster.join();
        cluster.run(Duration.ofSeconds(20));
    }

    /** Frames are so slow that each partition always has writes in flight. */
    @Test
    @Tag("deep")
    void partitions_underConstantWrites_areConfirmed() {
        SimulationProfile.Network slow =
                new SimulationProfile.Network(0, 0, Duration.ofMillis(20), Duration.ofMillis(60), 0, false, 0, 0);
        open(profile(3, 3).with(slow));
        for (int key = 0; key < KEYS; key++) {
            overwriteForEver("k" + key, Duration.ofMillis(1));
        }
        cluster.join();
        awaitSettled();
    }

    private void overwriteForEver(String key, Duration pause) {
        var unused = notes("a")
                .get(key)
                .thenCompose(read -> notes("a").put(key, "busy", read.context()))
                .whenComplete((written, failure) -> cluster.after(pause, () -> overwriteForEver(key, pause)));
    }

    /** Computes the summaries from the records, without the node's Merkle trees. */
    private Map<Integer, PartitionSummary> onDisk(String id) {
        Map<Integer, PartitionSummary> all = new TreeMap<>();
        for (Map.Entry<byte[], byte[]> record : cluster.machine(id).disk.scan(KeySpace.RECORDS, new byte[0], null)) {
            StoredKey key = StoredKey.parse(record.getKey());
            Digest digest = RecordCodec.decode(key, record.getValue()).digest(key);
            PartitionSummary others = all.getOrDefault(key.partition(), PartitionSummary.EMPTY);
            all.put(
                    key.partition(),
                    new PartitionSummary(others.records() + 1, others.root().xor(digest)));
        }
        return all;
    }
}
