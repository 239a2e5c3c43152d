package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.tests.repository.PatientNodes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster grows and shrinks through the public API, on real threads. */
class ClusterAdminTest {

    private static final int KEYS = 100;

    private static Store<String> store(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    @Tag("deep")
    void cluster_growsFromOneNodeToThree_andBack() {
        try (LocalCluster cluster = PatientNodes.local(1, DynamoConfig.empty().with("quorum.n", 1))) {
            for (int i = 0; i < KEYS; i++) {
                store(cluster.node("a")).put("key" + i, "value" + i, Context.none());
            }

            DynamoNode b = cluster.add();
            cluster.add();
            awaitMembers(b, 3);
            assertAllAreThere(b);

            cluster.remove("a");
            cluster.remove("c");
            assertThat(b.admin().members().members())
                    .extracting(member -> member.id())
                    .containsExactly("b");
            assertAllAreThere(b);
        }
    }

    @Test
    @Tag("deep")
    void idOfARemovedNode_isNotReused() {
        try (LocalCluster cluster = PatientNodes.local(2)) {
            cluster.remove("b");
            assertThatThrownBy(() -> cluster.node("b")).hasMessageContaining("was removed");
            assertThatThrownBy(() -> cluster.restart("b")).hasMessageContaining("was removed");
            assertThat(cluster.add().id()).isEqualTo("c");
        }
    }

    @Test
    @Tag("deep")
    void node_thatWasDownWhenTheFirstJoinBegan_canBeRestarted() {
        try (LocalCluster cluster = PatientNodes.local(3)) {
            cluster.kill("b");
            CompletableFuture<DynamoNode> added = CompletableFuture.supplyAsync(cluster::add);
            org.awaitility.Awaitility.await()
                    .until(() -> cluster.node("a").admin().members().phase() == Phase.COPYING);

            DynamoNode b = cluster.restart("b");

            awaitMembers(b, 4);
            assertThat(added.join().id()).isEqualTo("d");
        }
    }

    @Test
    void stuckChange_failsWhenItsNodeIsClosed() {
        try (LocalCluster cluster = PatientNodes.local(2)) {
            cluster.kill("b");
            CompletableFuture<Membership> change = cluster.node("a")
                    .admin()
                    .change(MembershipChange.leave("b").forced())
                    .toCompletableFuture();

            cluster.node("a").close();

            assertThat(change)
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("node a is closed; the change may continue");
        }
    }

    /** Choosing the next primaries of a large ring takes seconds. */
    @Test
    void node_whileComputingTheNextState_linksAndServes() {
        try (LocalCluster cluster = PatientNodes.local(2)) {
            EmbeddedNode a = (EmbeddedNode) cluster.node("a");
            CompletableFuture<Void> computing = new CompletableFuture<>();
            CompletableFuture<Void> mayEnd = new CompletableFuture<>();
            CompletableFuture<ClusterState> change = CompletableFuture.supplyAsync(
                            () -> a.core().membership().change(state -> {
                                computing.complete(null);
                                mayEnd.join();
                                return state.leave("b");
                            }))
                    .thenCompose(chosen -> chosen);
            try {
                computing.join();
                cluster.kill("b");
                store(cluster.restart("b")).put("key", "value", Context.none());
                assertThat(store(a).get("key").siblings()).containsExactly("value");
            } finally {
                mayEnd.complete(null);
            }
            assertThat(change).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    /** Too few members remain for W, and the successor has no fallback. */
    @ParameterizedTest
    @CsvSource({"1, b", "2, c"})
    @Tag("deep")
    void smallCluster_takesWrites_whileASuccessorHasNotStarted(int nodes, String successor) {
        try (LocalCluster cluster = PatientNodes.local(nodes)) {
            DynamoNode a = cluster.node("a");
            CompletableFuture<Membership> replaced =
                    a.admin().change(MembershipChange.replace("a", successor)).toCompletableFuture();
            AtomicInteger keys = new AtomicInteger();
            org.awaitility.Awaitility.await()
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        store(a).put("key" + keys.get(), "value" + keys.get(), Context.none());
                        return keys.incrementAndGet() == KEYS;
                    });

            DynamoNode added = cluster.add();

            assertThat(replaced.join().members())
                    .extracting(member -> member.id())
                    .hasSize(nodes)
                    .contains(successor)
                    .doesNotContain("a");
            assertAllAreThere(added);
        }
    }

    private static void awaitMembers(DynamoNode node, int members) {
        org.awaitility.Awaitility.await().until(() -> {
            Membership now = node.admin().members();
            return now.phase() == Phase.STABLE && now.members().size() == members;
        });
    }

    private static void assertAllAreThere(DynamoNode node) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(store(node).get("key" + i).siblings()).containsExactly("value" + i);
        }
    }

    @Test
    @Tag("deep")
    void leave_throughTheLeavingNode_returnsTheRemainingMembers() {
        try (LocalCluster cluster = PatientNodes.local(3)) {
            Membership left = cluster.node("c")
                    .admin()
                    .change(MembershipChange.leave("c").forced())
                    .toCompletableFuture()
                    .join();

            assertThat(left.phase()).isEqualTo(Phase.STABLE);
            assertThat(left.members()).extracting(member -> member.id()).containsExactly("a", "b");
        }
    }

    @Test
    void plan_listsTheMoves_andChangesNothing() {
        try (LocalCluster cluster = PatientNodes.local(3)) {
            DynamoNode node = cluster.node("a");
            Membership plan = node.admin()
                    .plan(MembershipChange.join("d"))
                    .toCompletableFuture()
                    .join();

            assertThat(plan.moves()).isNotEmpty().allMatch(move -> move.to().contains("d"));
            assertThat(node.admin().members().members()).hasSize(3);
            assertThat(node.admin().members().moves()).isEmpty();
        }
    }

    @Test
    @Tag("deep")
    void join_waitsForTheNewNode_andEndsWhenItHasItsData() {
        try (LocalCluster cluster = PatientNodes.local(3)) {
            CompletableFuture<Membership> joined =
                    cluster.node("a").admin().change(MembershipChange.join("d")).toCompletableFuture();
            assertThat(cluster.node("a").admin().members().members()).hasSize(3);

            cluster.add();

            assertThat(joined.join().phase()).isEqualTo(Phase.STABLE);
            assertThat(joined.join().members())
                    .extracting(member -> member.id())
                    .containsExactly("a", "b", "c", "d");
        }
    }

    @Test
    void impossibleJoin_isRefusedAtOnce() {
        try (LocalCluster cluster = PatientNodes.local(2, DynamoConfig.empty().with("cluster.partitions", 2))) {
            assertThat(cluster.node("a").admin().change(MembershipChange.join("c")))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(IllegalArgumentException.class)
                    .withMessageContaining("no more nodes can join");
        }
    }

    @Test
    void impossibleChange_isRefusedWithItsReason() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            DynamoNode node = cluster.node("a");
            assertThatThrownBy(() -> cluster.remove("a")).hasMessageContaining("is the last one");
            assertThatThrownBy(() -> node.admin()
                            .plan(MembershipChange.leave("a"))
                            .toCompletableFuture()
                            .join())
                    .cause()
                    .hasMessageContaining("last member");
        }
    }
}
