package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log warns of whatever blocks a membership change, and of nothing else. */
class ChangeLogIT {

    private static final DynamoConfig SMALL = DynamoConfig.empty().with("cluster.partitions", 8);

    @Test
    @Tag("nightly")
    void recordTooLargeToCopy_logsAWarning() {
        DynamoConfig config = DynamoConfig.empty()
                .with("transport.type", "grpc")
                .with("transport.grpc.queue-bytes", "1536KiB")
                .with("cluster.partitions", 4)
                .with("quorum.w", 1)
                .with("limits.siblings-bytes", "1MiB");
        try (LocalCluster cluster = DynamoNode.local(2, config);
                CapturedLog log = new CapturedLog("io.dynamo.core")) {
            cluster.kill("b");
            putLongValue(cluster.node("a"));
            cluster.kill("a");
            putLongValue(cluster.restart("b"));
            cluster.restart("a");

            cluster.add();

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(log.warnings())
                            .anyMatch(line -> line.contains("the membership change is blocked"))
                            .anyMatch(line -> line.contains("a frame holds at most 1572864")));
        }
    }

    @Test
    @Tag("nightly")
    void changedZone_isSaidToBeIgnored() {
        try (LocalCluster cluster = DynamoNode.local(2, DynamoConfig.empty().with("transport.type", "grpc"));
                CapturedLog log = new CapturedLog("io.dynamo.core")) {
            String seed = cluster.node("a").admin().members().members().get(0).address();
            cluster.kill("b");

            DynamoNode.open(DynamoConfig.empty()
                            .with("node.id", "b")
                            .with("node.zone", "west")
                            .with("storage.engine", "memory")
                            .with("transport.grpc.port", 0)
                            .with("cluster.seeds.0", seed))
                    .close();

            assertThat(log.warnings())
                    .anyMatch(line -> line.contains("ignores node.weight = 1 and node.zone = \"west\""));
        }
    }

    @Test
    @Tag("nightly")
    void join_afterAPurge_logsNoWarning() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 3, SMALL);
        var notes = cluster.open("a").store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put("k", "v", Context.none());
        notes.delete("k", notes.get("k").context());
        cluster.run(Duration.ofMinutes(5));

        try (CapturedLog log = new CapturedLog("io.dynamo.core")) {
            cluster.join();

            assertThat(cluster.settle()).isTrue();
            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    @Tag("nightly")
    void nodeThatHasLeft_doesNotClaimToWaitForTheMembers() {
        SimulatedCluster cluster = SimulatedCluster.start(1, 4, SMALL);
        ClusterAdmin admin = cluster.open("d").admin();

        cluster.await(admin.change(MembershipChange.leave("d")), Duration.ofMinutes(5));
        cluster.run(Duration.ofSeconds(10));

        assertThat(admin.members().waitsFor()).isEmpty();
    }

    private static void putLongValue(DynamoNode node) {
        node.store("notes", Codec.bytes(), Reconciler.siblings()).put("long", new byte[1_000_000], Context.none());
    }

    @Test
    @Tag("nightly")
    void silence_ofADepartedMember_logsNoWarning() {
        try (LocalCluster cluster = DynamoNode.local(3, DynamoConfig.empty().with("transport.type", "grpc"));
                CapturedLog log = new CapturedLog("io.dynamo.core")) {
            cluster.remove("c");
            cluster.kill("b");

            // This node became unresponsive later than c.
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(log.warnings())
                            .anyMatch(line -> line.contains("not connected to b: no answer")));
            assertThat(log.warnings()).noneMatch(line -> line.contains("not connected to c: no answer"));
        }
    }
}
