package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checker for purges on hand-made disks. */
class PurgeCheckerTest {

    private static final StoredKey KEY = StoredKey.of(VirtualCluster.LWW_STORE, new byte[] {'k'}, 16);
    private static final Version LOSER = new Version(
            new Dot(new Actor(1, 2, 3), 1),
            1,
            0,
            new WriteId(1, 1),
            TestValues.of("k", 1).getBytes(StandardCharsets.UTF_8));
    private static final Version TOMBSTONE =
            new Version(new Dot(new Actor(4, 5, 6), 1), 2, 0, new WriteId(1, 2), (byte[]) null);

    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final InvariantChecker checker = new InvariantChecker(cluster, SimulationProfile.calm());

    @Test
    void valueThatLostToADelete_mayComeBackOnlyWithItsTombstone() {
        cluster.ids().forEach(id -> store(id, LOSER, TOMBSTONE));
        write("a", new WriteBatch().delete(KeySpace.RECORDS, KEY.bytes()));
        write("b", new WriteBatch().delete(KeySpace.RECORDS, KEY.bytes()));

        store("a", LOSER, TOMBSTONE);
        assertThat(checker.judge()).isEmpty();

        store("b", LOSER);
        assertThat(checker.judge()).isNotEmpty().allMatch(found -> found.endsWith("b stores it again"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void valueThatLostToADelete_besideANewWrite_stillNeedsItsTombstone(int wipes) {
        Version later = value(3, new WriteId(1, 3));
        cluster.ids().forEach(id -> store(id, LOSER, TOMBSTONE));
        write("a", new WriteBatch().delete(KeySpace.RECORDS, KEY.bytes()));
        cluster.machine("a").wipes = wipes;

        store("a", LOSER, TOMBSTONE, later);
        assertThat(checker.judge()).isEmpty();

        store("a", LOSER, later);
        assertThat(checker.judge()).anyMatch(found -> found.endsWith("a stores it again"));
    }

    @Test
    void valueThatLostToADelete_butWinsThroughItsRetry_hasComeBack() {
        cluster.ids().forEach(id -> store(id, LOSER, TOMBSTONE));
        write("a", new WriteBatch().delete(KeySpace.RECORDS, KEY.bytes()));

        store("a", LOSER, TOMBSTONE, value(3, LOSER.writeId()));

        assertThat(checker.judge()).anyMatch(found -> found.endsWith("a stores it again"));
    }

    private static Version value(long timestamp, WriteId id) {
        byte[] bytes = TestValues.of("k", 3).getBytes(StandardCharsets.UTF_8);
        return new Version(new Dot(new Actor(7, 8, 9), 1), timestamp, 0, id, bytes);
    }

    private void store(String id, Version... versions) {
        byte[] set = VersionSet.of(CausalContext.EMPTY, List.of(versions)).encoded();
        byte[] record = ByteBuffer.allocate(6 + set.length).put(6, set).array();
        write(id, new WriteBatch().put(KeySpace.RECORDS, KEY.bytes(), record));
    }

    private void write(String id, WriteBatch batch) {
        VirtualDisk disk = cluster.machine(id).disk;
        disk.enqueue(batch, 0);
        assertThat(disk.write(batch, true)).isNull();
    }
}
