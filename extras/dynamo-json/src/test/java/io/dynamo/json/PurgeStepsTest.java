package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Purge.Step;
import io.dynamo.proto.AdminResponse;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows that each step of {@code dynamo purge} waits for its own kind of copy. */
class PurgeStepsTest {
    private static SimulatedCluster start(int nodes, DynamoConfig config) {
        SimulatedCluster cluster = SimulatedCluster.start(1, nodes, config.with("cluster.partitions", 4));
        cluster.run(Duration.ofSeconds(3));
        return cluster;
    }

    private static Store<String> notes(SimulatedCluster cluster, String node) {
        return cluster.open(node).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    /** Polls a step once a second, and returns its last state. */
    private static AdminResponse.Purge poll(SimulatedCluster cluster, String node, Step step, int seconds) {
        AdminRequest.Builder request = AdminRequest.newBuilder();
        request.getPurgeBuilder().setStep(step);
        for (int i = 0; ; i++) {
            var answer = ((Inspection) cluster.open(node).admin()).ask(node, request.build());
            AdminResponse.Purge state =
                    cluster.await(answer, Duration.ofSeconds(5)).getPurge();
            if (state.getDone() || i == seconds) {
                return state;
            }
            cluster.run(Duration.ofSeconds(1));
        }
    }

    @Test
    void handoff_waitsForAHint() {
        SimulatedCluster cluster = start(4, DynamoConfig.empty());
        List<String> nodes =
                NodeInspector.of(cluster.open("a")).place("notes", "k").preferenceList();
        cluster.stop(nodes.get(0));
        notes(cluster, nodes.get(1)).put("k", "v", Option.w(3));

        assertThat(poll(cluster, nodes.get(3), Step.HANDOFF, 5).getDone()).isFalse();
        cluster.restart(nodes.get(0));
        assertThat(poll(cluster, nodes.get(3), Step.HANDOFF, 60).getDone()).isTrue();
    }

    @Test
    void compare_waitsForEveryOtherPrimary() {
        SimulatedCluster cluster = start(3, DynamoConfig.empty());
        cluster.stop("c");

        assertThat(poll(cluster, "a", Step.COMPARE, 10).getDone()).isFalse();
        cluster.restart("c");
        assertThat(poll(cluster, "a", Step.COMPARE, 60).getDone()).isTrue();
    }

    @Test
    void tombstones_waitsUntilTheyArePurged() {
        SimulatedCluster cluster = start(3, DynamoConfig.empty());
        notes(cluster, "a").put("k", "v");
        notes(cluster, "a").delete("k", Option.w(3));

        assertThat(poll(cluster, "a", Step.TOMBSTONES, 60).getDone()).isFalse();
        assertThat(poll(cluster, "a", Step.TOMBSTONES, 120).getDone()).isTrue();
    }

    @Test
    void nodeThatPurgesNothing_fails() {
        SimulatedCluster cluster = start(1, DynamoConfig.empty().with("tombstones.purge-interval", "off"));

        assertThat(poll(cluster, "a", Step.HANDOFF, 1).getFailure()).contains("tombstones.purge-interval");
    }
}
