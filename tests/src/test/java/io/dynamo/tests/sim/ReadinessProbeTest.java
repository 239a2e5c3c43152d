package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.admin.Health;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link Health#recovered} paces a rollout, and keeps intact members in service. */
class ReadinessProbeTest extends GrowingCluster {
    private final List<String> acknowledged = new ArrayList<>();
    private boolean isWriting = true;

    @ParameterizedTest
    @Tag("nightly")
    @ValueSource(ints = {3, 4, 5})
    void rolloutWithoutDisks_underWrites_losesNothing(int nodes) {
        // Recovery takes much longer than a restart.
        cluster = VirtualCluster.start(
                nodes,
                nodes,
                DynamoConfig.empty()
                        .with("storage.engine", "memory")
                        .with("cluster.partitions", 16)
                        .with("anti-entropy.rate", "64KiB"));
        awaitAllReady();
        for (int key = 0; key < KEYS; key++) {
            cluster.await(put("a", "before" + key, "x".repeat(10_000)), LIMIT);
        }
        keepWriting(0);

        for (String id : cluster.ids()) {
            cluster.wipe(id);
            cluster.run(Duration.ofMillis(200));
            cluster.restart(id);
            assertThat(cluster.runUntil(() -> passes(id), LIMIT)).as(id).isTrue();
        }
        isWriting = false;
        awaitAllReady();

        assertThat(List.copyOf(acknowledged))
                .hasSizeGreaterThan(KEYS)
                .allMatch(key ->
                        !cluster.await(notes("a").get(key), LIMIT).siblings().isEmpty());
    }

    @Test
    void memberDown_intactMembersPass_evenWhileTheyGainPartitions() {
        open(5, 3);
        List<String> intact = List.of("a", "b", "c", "d");
        cluster.crash("e");
        cluster.run(SECOND.multipliedBy(10));
        assertThat(intact).allMatch(this::passes);

        change("a", state -> state.leave("d"));
        cluster.run(SECOND.multipliedBy(5));
        assertThat(intact)
                .anyMatch(id -> cluster.node(id).status().hasRecovery())
                .allMatch(this::passes);
    }

    @Test
    void joiningNode_passesOnlyWithItsData() {
        open(3, 3);
        write("before");
        String joining = cluster.join();

        assertThat(cluster.runUntil(() -> passes(joining), LIMIT)).isTrue();
        assertThat(cluster.node(joining).status().hasRecovery()).isFalse();
    }

    private boolean passes(String id) {
        return cluster.node(id) != null && cluster.node(id).health().recovered();
    }

    private CompletionStage<Void> put(String id, String key, String value) {
        return notes(id).put(key, value, Context.none()).thenRun(() -> acknowledged.add(key));
    }

    private void keepWriting(int number) {
        String id = cluster.ids().get(number % cluster.ids().size());
        if (passes(id)) {
            var unused = put(id, "during" + number, "x");
        }
        if (isWriting) {
            cluster.after(Duration.ofMillis(100), () -> keepWriting(number + 1));
        }
    }
}
