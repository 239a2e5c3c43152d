package io.dynamo.tests.node;

import static io.dynamo.tests.handoff.HintsTest.hint;
import static io.dynamo.tests.handoff.HintsTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.Finding;
import io.dynamo.proto.NodeStatus;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One node asks all members for their state, and says what is wrong. */
class StatusTest {

    private static ClusterStatus status(TestCluster cluster, String asked) {
        CompletableFuture<ClusterStatus> status =
                cluster.node(asked).admin().status().toCompletableFuture();
        cluster.time.runUntil(status::isDone, Duration.ofMillis(3_010));
        return status.join();
    }

    private static List<String> problems(ClusterStatus status) {
        return status.getProblemsList().stream().map(Finding::getDescription).toList();
    }

    @Test
    void healthyCluster_hasNoProblem_andEachMemberCountsItsOwnRequests() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("b").put("k", "one", Context.none());

            ClusterStatus status = status(cluster, "a");

            assertThat(status.getProblemsList()).isEmpty();
            assertThat(status.getNotesList()).isEmpty();
            assertThat(status.getNodesList())
                    .extracting(node -> node.getWrites())
                    .containsExactly(0L, 1L, 0L);
            assertThat(status.getNodesList().get(1).getLatenciesMap().values()).containsExactly(1L);
        }
    }

    @Test
    void memberDown_isNamed_withItsPartitions_andTheWritesThatWaitAtOtherNodes() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("c");
            assertThat(problems(status(cluster, "a"))).first().asString().startsWith("c does not answer");
            cluster.awaitFailureDetection();
            cluster.inject("a", "d", hint(key, write(1, "one"), "c"));
            cluster.time.run(Duration.ofSeconds(5));

            ClusterStatus status = status(cluster, "a");

            int owned = (int) IntStream.range(0, cluster.core("a").services().partitions())
                    .filter(partition -> Stream.of(cluster.core("a").routing().preferenceList(partition))
                            .limit(3)
                            .anyMatch(primary -> primary.id().equals("c")))
                    .count();
            assertThat(status.getUnresponsiveList()).containsExactly("c");
            assertThat(problems(status)).first().asString().startsWith("c is down");
            assertThat(problems(status).subList(1, status.getProblemsList().size()))
                    .containsExactly(
                            owned + " partitions have 2 of 3 copies.",
                            "c is waiting for 1 handoff, the oldest for 5 s.");
        }
    }

    @Test
    void brokenLink_betweenTwoMembersThatRun_isNamedFromBothSides() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(sent -> sent.touches("b") && sent.touches("c"));
            cluster.time.run(Duration.ofSeconds(5));

            // Node a sees nothing wrong itself, which is why status and wait-ready use the reports of all members.
            assertThat(status(cluster, "a").getNodesList())
                    .map(NodeStatus::getReady)
                    .containsExactly(true, false, false);
            assertThat(List.of("a", "b", "c"))
                    .noneMatch(id -> status(cluster, id).getHealthy());
            assertThat(status(cluster, "a").getUnresponsiveList()).isEmpty();
            assertThat(problems(status(cluster, "a")))
                    .satisfiesExactly(
                            b -> assertThat(b).startsWith("b is reachable by a, but not by c"),
                            c -> assertThat(c).startsWith("c is reachable by a, but not by b"));
            assertThat(problems(status(cluster, "b")))
                    .first()
                    .asString()
                    .startsWith("c is reachable by a, but not by b");
        }
    }

    @Test
    @Tag("deep")
    void hints_afterARestartOfTheirHolder_keepTheirAge_andAreIncompleteUntilCounted() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.kill("c");
            // One partition, and more hints than its lane counts at once.
            for (int i = 0; i < 300; i++) {
                cluster.inject("a", "d", hint("{" + key + "}" + i, write(1, "one"), "c"));
            }
            cluster.time.run(Duration.ofSeconds(20));
            cluster.kill("d");
            var unused = cluster.starting("d").thenRun(() -> cluster.engine("d").failsReads = true);
            cluster.time.run(Duration.ofSeconds(5));

            NodeStatus counting = report(status(cluster, "d"), "d");
            assertThat(counting.getCountingHints()).isTrue();

            cluster.engine("d").failsReads = false;
            cluster.time.run(Duration.ofSeconds(5));
            NodeStatus counted = report(status(cluster, "a"), "d");
            assertThat(counted.getCountingHints()).isFalse();
            assertThat(counted.getHintsList()).singleElement().satisfies(hints -> {
                assertThat(hints.getCount()).isEqualTo(300);
                assertThat(Duration.ofMillis(hints.getOldestMillis()))
                        .isBetween(Duration.ofSeconds(30), Duration.ofSeconds(35));
            });
        }
    }

    @Test
    void memberWithANewDisk_isNoCopy_untilItHasRecovered() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put("k", "one", Context.none());
            cluster.kill("c");
            cluster.awaitFailureDetection();
            cluster.network.lose(sent -> sent.is(CompareTreesRequest.class) || sent.is(RangeRequest.class));
            cluster.changeEngine("c", new TestEngine());
            cluster.start("c");
            cluster.link();

            int all = cluster.core("a").services().partitions();
            assertThat(problems(status(cluster, "a")))
                    .containsExactly(
                            "c has lost data, and still has to recover " + all + " partitions.",
                            all + " partitions have 2 of 3 copies.");
        }
    }

    @Test
    void closedNode_refuses() {
        try (TestCluster cluster = TestCluster.of(1)) {
            ClusterAdmin admin = cluster.node("a").admin();
            cluster.stop("a");

            assertThatThrownBy(() -> admin.status().toCompletableFuture().getNow(null))
                    .hasCauseInstanceOf(UnavailableException.class);
        }
    }

    private static NodeStatus report(ClusterStatus status, String id) {
        return status.getNodesList().stream()
                .filter(node -> node.getId().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
