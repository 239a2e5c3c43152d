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
class FoundingSimTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wipedFounder_startsOnlyWhenASeedAnswers(boolean isFoundedBySeeds) {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm(), null, isFoundedBySeeds);
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.node("a") == null).as("still listens").isEqualTo(isFoundedBySeeds);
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
    void diskThatGoesBackToBeforeTheFounding_recovers(boolean isDetected) {
        VirtualCluster cluster = rememberedBeforeTheFounding();
        int all = SimulationProfile.calm().shape().n();
        String owner = cluster.members().owners("notes", "k", all).get(0);
        notes(cluster, owner).put("k", "one", Context.none(), Option.w(all));
        cluster.run(Duration.ofSeconds(2));

        if (isDetected) {
            cluster.goBack(owner);
        } else {
            cluster.restoreDisk(owner);
        }
        cluster.restart(owner);

        assertThat(cluster.settle()).isTrue();
        assertThat(notes(cluster, owner).get("k", Option.r(1)).siblings()).containsExactly("one");
    }

    @Test
    void seedsThatHaveAllLostTheirLogs_foundNoNewCluster() {
        VirtualCluster cluster = rememberedBeforeTheFounding();
        cluster.ids().forEach(cluster::goBack);
        cluster.heal();
        cluster.run(Duration.ofSeconds(15));

        assertThat(cluster.ids()).allMatch(id -> cluster.node(id) == null);
    }

    private static VirtualCluster rememberedBeforeTheFounding() {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm(), null, true);
        cluster.run(Duration.ofSeconds(1));
        cluster.machines().forEach(machine -> machine.disk.remember());
        cluster.ids().forEach(cluster::snapshotDisk);
        assertThat(cluster.settle()).isTrue();
        return cluster;
    }

    private static Store<String> notes(VirtualCluster cluster, String id) {
        return cluster.node(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void aQuarterOfTheRandomRuns_isFoundedBySeeds() {
        assertThat(LongStream.range(0, 100)
                        .filter(seed ->
                                Plan.draw(seed, SimulationProfile.calm()).isFoundedBySeeds()))
                .hasSizeBetween(15, 35);
    }
}
