package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.WriteResult;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.History;
import io.dynamo.tests.check.WriteEvent;
import io.dynamo.tests.check.WriteEvent.Outcome;
import io.dynamo.tests.sim.Step.Operation;
import io.dynamo.tests.sim.Step.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that restarts do not make version vectors grow without limit. */
@Tag("nightly")
class RestartsTest {

    private static final int RESTARTS = 1_000;
    private static final int N = 3;

    /** The default number of ended incarnations that a record may have before they are pruned. */
    private static final int FORGETTING = 8;

    /** Two incarnations of each primary, plus the ended ones below the threshold for pruning. */
    private static final int ENTRIES_MAX = 2 * N + FORGETTING;

    private static final String KEY = "k";
    private static final String NAME = Plan.SIBLINGS + "/" + KEY;
    private static final Duration SOON = Duration.ofSeconds(5);

    /** A restarted member refuses to prune for the retention of write ids (ADR 0032). A whole round fits after that. */
    private static final Duration BETWEEN = SimulatedSettings.PRUNING_ID_TTL.plusSeconds(12);

    private static final SimulationProfile PROFILE = SimulationProfile.calm()
            .with(new SimulationProfile.Shape(N, N, 2, 2, 1, true, 0))
            .with(SimulationProfile.calm()
                    .bounds()
                    .repairing(Duration.ofSeconds(5))
                    .purging(Duration.ofSeconds(1))
                    .pruning(FORGETTING));

    private final VirtualCluster cluster = new VirtualCluster(1, PROFILE);
    private final InvariantChecker checker = new InvariantChecker(cluster, PROFILE);

    /** Each node in turn overwrites the same key once, and is killed and restarted. */
    @Test
    void aThousandRestarts_recordStaysBounded() {
        checker.history.promise(NAME, new History.Rules(N, 2, 2, false, List.copyOf(cluster.ids())));
        assertThat(cluster.settle()).isTrue();
        int most = 0;
        for (int restart = 0; restart < RESTARTS; restart++) {
            String id = cluster.ids().get(restart % N);
            overwrite(id);
            most = Math.max(most, mostEntries());
            cluster.crash(id);
            cluster.restart(id);
            assertThat(cluster.settle()).isTrue();
            cluster.run(BETWEEN);
        }

        assertThat(most).isGreaterThan(FORGETTING).isLessThanOrEqualTo(ENTRIES_MAX);
        assertThat(checker.pruned()).isGreaterThan(N * RESTARTS / (2 * FORGETTING));
        // The final checks of any simulation: nothing is lost, all disks agree, and tombstones are purged.
        Operation operation = new Operation(0, 0, Verb.PUT, Plan.SIBLINGS, KEY, 0);
        new ConvergencePhase(cluster, checker, new Plan(1, PROFILE, Set.of(), List.of(operation), 1, 0))
                .run(List.of(), () -> {});
        assertThat(checker.judge()).isEmpty();
    }

    private void overwrite(String id) {
        AsyncStore<String> store = Objects.requireNonNull(cluster.node(id))
                .store(Plan.SIBLINGS, Codec.utf8(), Reconciler.siblings())
                .async();
        ReadResult<String> readResult = cluster.await(store.get(KEY), SOON);
        TreeSet<Integer> seen = new TreeSet<>();
        readResult.siblings().forEach(value -> seen.add(TestValues.numberIn(NAME, value)));
        WriteEvent write =
                checker.history.begin(NAME, false, "client", cluster.scheduler().nowNanos(), seen);
        WriteResult result =
                cluster.await(store.put(KEY, TestValues.of(NAME, write.number()), readResult.context()), SOON);
        checker.named(write, result.id());
        checker.durability.acknowledged(write, result);
        write.answered(Outcome.OK, cluster.scheduler().nowNanos(), id);
    }

    private int mostEntries() {
        int most = 0;
        for (String id : cluster.ids()) {
            VersionSet set = checker.disks.record(id, NAME);
            most = Math.max(most, set.context().entries());
        }
        return most;
    }
}
