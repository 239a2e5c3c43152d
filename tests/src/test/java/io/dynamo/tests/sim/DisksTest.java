package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class DisksTest {
    @Test
    void replacedDisk_countsOnlyForWhatItHadSynced() {
        SimulationProfile.Shape shape = SimulationProfile.calm().shape();
        VirtualCluster cluster = VirtualCluster.start(
                1,
                3,
                DynamoConfig.empty()
                        .with("cluster.partitions", SimulatedSettings.partitions(shape))
                        .with("stores.notes.durability", "buffered"));
        Disks disks = new Disks(cluster, SimulationProfile.calm().with(shape));
        cluster.open("a").store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "v", Option.w(3));
        cluster.machine("b").disk.syncAll();

        List.of("b", "c").forEach(disks::replacing);

        assertThat(disks.hadSynced("notes/k", disks.record("a", "notes/k").context()))
                .containsExactly("b");
    }

    @Test
    void hint_whoseDeleteIsStillInFlight_isNoSurvivingCopy() {
        SimulationProfile.Shape shape = SimulationProfile.calm().shape();
        VirtualCluster cluster = VirtualCluster.start(
                1, 5, DynamoConfig.empty().with("cluster.partitions", SimulatedSettings.partitions(shape)));
        Disks disks = new Disks(cluster, SimulationProfile.calm().with(shape));
        List<String> primaries = disks.primaries("notes/k");
        Store<String> notes = cluster.open(primaries.get(0)).store("notes", Codec.utf8(), Reconciler.siblings());
        cluster.crash(primaries.get(1));
        notes.put("k", "v", Option.w(3));
        primaries.forEach(cluster::wipe);

        disks.lostData(List.of());
        WriteBatch delete =
                new WriteBatch().delete(KeySpace.HINTS, disks.key("notes/k").bytes());
        cluster.ids().forEach(id -> disks.stored(id, delete));
        disks.lostData(List.of());

        assertThat(disks.lossesSince(0))
                .map(loss -> loss.left("notes/k").versions().size())
                .containsExactly(1, 0);
    }
}
