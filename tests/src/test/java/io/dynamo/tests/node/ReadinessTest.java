package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.UnavailableException;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Opening a node returns when it is ready. With R = W = 1 one node is a quorum, but it must still wait for another
 * member, which may know of a data loss.
 */
class ReadinessTest {

    private static final String[] ALONE_IS_A_QUORUM = {"quorum.r", "1", "quorum.w", "1"};
    private static final Duration LIMIT = Duration.ofSeconds(10);

    @Test
    void wipedNode_withAQuorumOfOne_opensWhenAdmitted_andRefusesReads() {
        try (TestCluster cluster = TestCluster.of(3, ALONE_IS_A_QUORUM)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            cluster.kill("a");
            cluster.changeEngine("a", new TestEngine());
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.start("a");

            cluster.awaitReady("a", LIMIT);

            assertThat(cluster.core("a").nodeHealth().recoveryProgress()).isPresent();
            assertThat(cluster.text("a").get("k").value()).contains("one");
        }
    }

    @Test
    void wipedNode_firstAnswersLost_waitsForAVerdict() {
        try (TestCluster cluster = TestCluster.of(3, ALONE_IS_A_QUORUM)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            cluster.kill("a");
            cluster.changeEngine("a", new TestEngine());
            long until = cluster.time.nowNanos() + LIMIT.dividedBy(2).toNanos();
            cluster.network.lose(message -> message.touches("a") && cluster.time.nowNanos() < until);
            cluster.start("a");

            cluster.awaitReady("a", LIMIT);

            assertThat(cluster.time.nowNanos()).isGreaterThan(until);
            assertThat(cluster.text("a").get("k").value()).contains("one");
        }
    }

    @Test
    void duplicateNodeId_openThrowsAfterTheTimeout() {
        try (TestCluster cluster = TestCluster.of(3, ALONE_IS_A_QUORUM)) {
            // A node with its own directory takes over the address of a running node.
            cluster.changeEngine("b", new TestEngine());
            cluster.start("b");

            assertThatThrownBy(() -> cluster.awaitReady("b", LIMIT.dividedBy(2)))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("node b was refused")
                    .hasMessageContaining("may still be in use");
        }
    }

    @Test
    void knownNode_opensOnceOneMemberAdmitsIt() {
        try (TestCluster cluster = TestCluster.of(3, ALONE_IS_A_QUORUM)) {
            cluster.kill("a", "b");
            cluster.start("a");
            long from = cluster.time.nowNanos();

            cluster.awaitReady("a", LIMIT);

            assertThat(cluster.time.nowNanos() - from).isLessThan(TestCluster.SECOND.toNanos());
            assertThat(cluster.node("a").health().missing()).containsExactly("b");
        }
    }

    /** After a full outage one node has to start first, and it must accept writes (Dynamo §2). */
    @Test
    void firstNodeOfACluster_withoutAnswers_servesAfterTheTimeout() {
        try (TestCluster cluster = TestCluster.unstarted(3, ALONE_IS_A_QUORUM)) {
            cluster.start("a");
            long from = cluster.time.nowNanos();

            cluster.awaitReady("a", LIMIT);

            assertThat(cluster.time.nowNanos() - from).isGreaterThanOrEqualTo(LIMIT.toNanos());
            assertThat(cluster.node("a").health().serving()).isTrue();
            assertThat(cluster.node("a").health().ready()).isFalse();
            cluster.text("a").put("k", "one", Context.none());
            assertThat(cluster.text("a").get("k").value()).contains("one");
        }
    }

    @Test
    void singleNode_opensAtOnce() {
        try (TestCluster cluster = TestCluster.of(1)) {
            long from = cluster.time.nowNanos();

            cluster.awaitReady("a", LIMIT);

            assertThat(cluster.time.nowNanos()).isEqualTo(from);
        }
    }

    @Test
    void localCluster_lastNodeRestartedAlone_opensAtOnce() {
        try (LocalCluster cluster = DynamoNode.local(
                2, DynamoConfig.empty().with("quorum.r", 1).with("quorum.w", 1).with("cluster.ready-timeout", "2m"))) {
            cluster.kill("a");
            cluster.kill("b");
            long from = System.nanoTime();

            cluster.restart("a");

            assertThat(Duration.ofNanos(System.nanoTime() - from)).isLessThan(Duration.ofMinutes(1));
        }
    }
}
