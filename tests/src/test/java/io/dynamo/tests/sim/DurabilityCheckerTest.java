package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.WriteEvent;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checker for synced copies on a hand-made write that no disk ever stores. */
class DurabilityCheckerTest {

    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final InvariantChecker checker = new InvariantChecker(cluster, SimulationProfile.calm());

    @BeforeEach
    void acknowledgeWrite() {
        cluster.settle();
        long nowNanos = cluster.scheduler().nowNanos();
        WriteEvent write = checker.history.begin("things/key-0", false, "client", nowNanos, new TreeSet<>());
        CausalContext written = CausalContext.of(List.of(new Dot(new Actor(1, 2, 3), 1)), List.of());

        checker.durability.expectOneSynced(write, written, "a");
    }

    @ParameterizedTest
    @CsvSource({"b, 3, 1", "a, 3, 0", "a, 7, 1"})
    void unsyncedWrite_isFoundOnceItsCoordinatorsDiskResponds(String hung, int seconds, int violations) {
        cluster.hangDisk(hung, true);
        cluster.after(Duration.ofSeconds(5), () -> cluster.hangDisk(hung, false));
        cluster.run(Duration.ofSeconds(seconds));

        assertThat(checker.judge()).filteredOn(text -> text.startsWith("I8")).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"b, 3, 1", "a, 3, 0", "a, 6, 0", "a, 9, 1"})
    void unsyncedWrite_isFoundOnceItsCoordinatorHasRun(String paused, int seconds, int violations) {
        cluster.pause(paused, Duration.ofSeconds(5));
        cluster.run(Duration.ofSeconds(seconds));

        assertThat(checker.judge()).filteredOn(text -> text.startsWith("I8")).hasSize(violations);
    }
}
