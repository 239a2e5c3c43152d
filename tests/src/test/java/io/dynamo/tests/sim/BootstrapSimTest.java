package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated nodes get their cluster as deployed ones do (ADR 0043). */
class BootstrapSimTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wipedInitialMember_startsOnlyWhenASeedAnswers(boolean isBootstrappedBySeeds) {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm(), null, isBootstrappedBySeeds);
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.node("a") == null).as("still listens").isEqualTo(isBootstrappedBySeeds);
        assertThat(cluster.settle()).isTrue();
        long id = cluster.core("a").membership().state().id();

        cluster.wipe("a");
        cluster.isolate("a");
        cluster.restart("a");
        cluster.run(Duration.ofSeconds(15));
        assertThat(cluster.node("a")).isNull();

        cluster.heal();
        assertThat(cluster.settle()).isTrue();
        assertThat(cluster.core("a").membership().state().id()).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void diskThatGoesBackToBeforeTheBootstrapping_recovers(boolean isDetected) {
        VirtualCluster cluster = rememberedBeforeTheBootstrapping();
        int all = SimulationProfile.calm().shape().n();
        String primary = cluster.members().primaries("notes", "k", all).get(0);
        notes(cluster, primary).put("k", "one", Context.none(), Option.w(all));
        cluster.run(Duration.ofSeconds(2));

        if (isDetected) {
            cluster.rollBackDisk(primary);
        } else {
            cluster.restoreDisk(primary);
        }
        cluster.restart(primary);

        assertThat(cluster.settle()).isTrue();
        assertThat(notes(cluster, primary).get("k", Option.r(1)).siblings()).containsExactly("one");
    }

    @Test
    void seedsThatHaveAllLostTheirLogs_foundNoNewCluster() {
        VirtualCluster cluster = rememberedBeforeTheBootstrapping();
        cluster.ids().forEach(cluster::rollBackDisk);
        cluster.heal();
        cluster.run(Duration.ofSeconds(15));

        assertThat(cluster.ids()).allMatch(id -> cluster.node(id) == null);
    }

    private static VirtualCluster rememberedBeforeTheBootstrapping() {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm(), null, true);
        cluster.run(Duration.ofSeconds(1));
        cluster.machines().forEach(machine -> machine.disk.markRollbackPoint());
        cluster.ids().forEach(cluster::snapshotDisk);
        assertThat(cluster.settle()).isTrue();
        return cluster;
    }

    private static Store<String> notes(VirtualCluster cluster, String id) {
        return cluster.node(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void aQuarterOfTheRandomRuns_isBootstrappedBySeeds() {
        assertThat(LongStream.range(0, 100)
                        .filter(seed ->
                                Plan.draw(seed, SimulationProfile.calm()).isBootstrappedBySeeds()))
                .hasSizeBetween(15, 35);
    }
}
