package io.dynamo.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.proto.RecoveryProgress;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Observes the recovery of nodes in a test cluster. */
final class Recoveries {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Recoveries() {}

    static Optional<RecoveryProgress> recoveryProgress(TestCluster cluster, String id) {
        return cluster.core(id).nodeHealth().recoveryProgress();
    }

    static void catchUp(TestCluster cluster, String... ids) {
        cluster.time.runUntil(
                () -> List.of(ids).stream()
                        .allMatch(id -> recoveryProgress(cluster, id).isEmpty()),
                LIMIT);
        for (String id : ids) {
            assertThat(recoveryProgress(cluster, id)).as(id).isEmpty();
        }
    }

    /** Returns the values that a node reads from its own data alone. */
    static List<String> alone(TestCluster cluster, String id, String key) {
        cluster.network.lose(message -> message.touches(id));
        try {
            return cluster.values(id, key);
        } finally {
            cluster.network.heal();
        }
    }

    static RecoveryProgress progress(int partitions, String... waitingFor) {
        return RecoveryProgress.newBuilder()
                .setPartitions(partitions)
                .addAllWaitingFor(List.of(waitingFor))
                .build();
    }

    /** Kills a node, and restarts it on an empty disk. */
    static void letIn(TestCluster cluster, String id) {
        cluster.link();
        assertThat(cluster.node(id).health().missing()).isEmpty();
    }
}
