package io.dynamo.tests.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Trace;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import io.dynamo.core.admin.StagingInspector;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the views that a node offers to tools. */
class InspectorTest {

    @Test
    void placement_namesThePrimaryOfEachPartition() {
        try (TestCluster cluster = TestCluster.of(5)) {
            Placement placement = cluster.node("a").inspect().placement();

            assertThat(placement.members()).containsExactly("a", "b", "c", "d", "e");
            assertThat(placement.partitions()).isEqualTo(256);
            PlacedKey key = cluster.node("b").inspect().place("notes", "k");
            assertThat(key.preferenceList()).isEqualTo(cluster.preferenceList("k"));
            assertThat(key.n()).isEqualTo(3);
            assertThat(placement.owners().get(key.partition()))
                    .isEqualTo(key.preferenceList().get(0));
            assertThat(key.position()).hasSize(16);
        }
    }

    @Test
    void record_showsVersionsClockAndHint() {
        try (TestCluster cluster = TestCluster.of(4)) {
            List<String> list = cluster.preferenceList("k");
            cluster.kill(list.get(1));
            cluster.awaitFailureDetection();
            cluster.text(list.get(0)).put("k", "one", Context.none(), Option.w(3));

            LocalRecord own = record(cluster, list.get(0));
            assertThat(own.hintFor()).isEmpty();
            assertThat(own.versions()).singleElement().satisfies(version -> {
                assertThat(version.value().map(TestCluster.TEXT::decode)).contains("one");
                assertThat(version.writtenBy().node()).isEqualTo(list.get(0));
                assertThat(version.writtenBy().counter()).isEqualTo(1);
                assertThat(version.writtenAt().toEpochMilli())
                        .isCloseTo(cluster.core(list.get(0)).runtime().wallMillis(), within(1_000L));
            });
            assertThat(own.clock()).extracting(ClockEntry::toString).containsExactly("(" + list.get(0) + ", 1)");
            LocalRecord hint = record(cluster, list.get(3));
            assertThat(hint.hintFor()).containsExactly(list.get(1));
            assertThat(hint.clock()).isEqualTo(own.clock());
        }
    }

    private static LocalRecord record(TestCluster cluster, String id) {
        return await(cluster, cluster.node(id).inspect().record("notes", "k"));
    }

    private static <T> T await(TestCluster cluster, CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        cluster.time.runUntil(future::isDone, Duration.ofSeconds(20));
        return future.join();
    }

    @Test
    void postponeComparisons_keepsAStalePrimary_untilTheTimeIsOver() {
        try (TestCluster cluster = TestCluster.of(3, "anti-entropy.interval", "20s", "cluster.partitions", "8")) {
            int partition = cluster.node("a").inspect().place("notes", "k").partition();
            cluster.network.lose(message -> message.to().equals("c"));
            cluster.text("a").put("k", "one", Context.none());
            cluster.network.heal();
            cluster.stop("a");
            cluster.start("a");
            cluster.link();
            for (String id : List.of("a", "b", "c")) {
                StagingInspector.of(cluster.node(id)).postponeComparisons(partition, Duration.ofSeconds(40));
            }

            cluster.time.run(Duration.ofSeconds(39));
            assertThat(cluster.values("c", "k")).isEmpty();
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(cluster.values("c", "k")).containsExactly("one");
        }
    }

    @Test
    void compareNow_repairsAStalePrimary_andReportsThePath() {
        try (TestCluster cluster = TestCluster.of(3)) {
            int partition = cluster.node("a").inspect().place("notes", "k").partition();
            cluster.network.lose(message -> message.to().equals("c"));
            cluster.text("a").put("k", "one", Context.none());
            cluster.network.heal();
            // The coordinator forgets that it has a missed write to send.
            cluster.restart("a");
            List<NodeEvent> told = new ArrayList<>();
            cluster.node("b").listen(told::add);

            long repaired = await(cluster, cluster.node("b").inspect().compareNow(partition));

            assertThat(repaired).isEqualTo(1);
            assertThat(cluster.values("c", "k")).containsExactly("one");
            assertThat(told)
                    .filteredOn(ReplicasCompared.class::isInstance)
                    .map(ReplicasCompared.class::cast)
                    .anySatisfy(compared -> {
                        assertThat(compared.with()).isEqualTo("c");
                        assertThat(compared.partition()).isEqualTo(partition);
                        assertThat(compared.hashesCompared()).isPositive();
                        assertThat(compared.path()).containsExactly("notes/root");
                        assertThat(compared.keysDiffering()).isEqualTo(1);
                    });
        }
    }

    @Test
    void tree_withManyKeys_showsEqualHashesOnAllPrimaries() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "4")) {
            for (int i = 0; i < 600; i++) {
                cluster.text("a").put("k" + i, "one", Context.none(), Option.w(3));
            }

            List<TreeNode> nodes = await(cluster, cluster.node("a").inspect().tree("notes", 0, ""));

            assertThat(nodes).extracting(TreeNode::path).startsWith("0", "1").hasSize(16);
            assertThat(nodes).allMatch(node -> node.hash().length() == 32);
            assertThat(await(cluster, cluster.node("b").inspect().tree("notes", 0, "")))
                    .isEqualTo(nodes);
            assertThat(await(cluster, cluster.node("a").inspect().tree("notes", 0, "f0f0")))
                    .isEmpty();
            assertThatThrownBy(() -> cluster.node("a").inspect().tree("notes", 4, ""))
                    .hasMessage("partition = 4; allowed: 0 to 3");
        }
    }

    @Test
    void leaves_differWhereAReplicaMissedAWrite() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            int partition = cluster.node("a").inspect().place("notes", "k").partition();
            String next = cluster.keyNextTo("k");
            cluster.text("a").put(next, "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.to().equals("c"));
            cluster.text("a").put("k", "two", Context.none());

            Map<String, String> a = leaves(cluster, "a", partition);
            Map<String, String> c = leaves(cluster, "c", partition);

            assertThat(a).containsOnlyKeys("k", next).containsEntry(next, c.get(next));
            assertThat(a.get("k")).hasSize(32).isNotEqualTo(c.get("k"));
        }
    }

    private static Map<String, String> leaves(TestCluster cluster, String id, int partition) {
        return await(cluster, cluster.node(id).inspect().leaves("notes", partition, "")).stream()
                .collect(Collectors.toMap(Leaf::key, Leaf::hash));
    }

    @Test
    void trace_ofAPut_showsEachMessageWithItsTimes() {
        try (TestCluster cluster = TestCluster.of(4)) {
            List<String> list = cluster.preferenceList("k");
            String coordinator = list.get(0);

            Trace trace = cluster.text(coordinator)
                    .put("k", "one", Context.none(), Option.w(3), Option.trace())
                    .trace();

            assertThat(trace.coordinator()).isEqualTo(coordinator);
            assertThat(trace.preferenceList()).isEqualTo(list);
            assertThat(trace.n()).isEqualTo(3);
            assertThat(trace.messages())
                    .filteredOn(message -> message.kind() == Trace.Kind.WRITE)
                    .extracting(Trace.Message::to)
                    .containsExactlyElementsOf(list.subList(0, 3));
            assertThat(trace.messages())
                    .filteredOn(message -> message.kind() == Trace.Kind.ACK)
                    .hasSize(3)
                    .allMatch(message -> message.to().equals(coordinator));
            assertThat(trace.quorumAt()).isPositive().isEqualTo(trace.doneAt());
        }
    }

    @Test
    void trace_ofAForwardedPut_showsBothNodes() {
        try (TestCluster cluster = TestCluster.of(4)) {
            List<String> list = cluster.preferenceList("k");
            String outsider = list.get(3);

            Trace trace = cluster.text(outsider)
                    .put("k", "one", Context.none(), Option.trace())
                    .trace();

            assertThat(trace.coordinator()).isEqualTo(list.get(0));
            assertThat(trace.messages().get(0).kind()).isEqualTo(Trace.Kind.FORWARD);
            assertThat(trace.messages())
                    .filteredOn(message -> message.kind() == Trace.Kind.WRITE)
                    .allMatch(message -> message.from().equals(list.get(0)))
                    .hasSize(3);
        }
    }
}
