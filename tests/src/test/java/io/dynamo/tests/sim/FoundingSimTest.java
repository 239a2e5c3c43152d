package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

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

    @Test
    void aQuarterOfTheRandomRuns_isFoundedBySeeds() {
        assertThat(LongStream.range(0, 100)
                        .filter(seed ->
                                Plan.draw(seed, SimulationProfile.calm()).isFoundedBySeeds()))
                .hasSizeBetween(15, 35);
    }
}
