package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.ClusterAdmin.Member;
import io.dynamo.api.ClusterAdmin.Membership;
import io.dynamo.api.ClusterAdmin.Phase;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.MemberChange;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests changes of members one by one, and ones that go wrong or meet, on real processes and under load. After each step,
 * every node finds every acknowledged write.
 */
@Timeout(600)
class ChangingMembersIT {

    private static final String REMOVED = "removed from the cluster: node ";

    @TempDir
    private Path directory;

    @Test
    void changes_oneByOne_abortedOrAtOnce_loseNothing_andNodesThatMustNotReturnAreRefused() throws Exception {
        try (Processes cluster = new Processes(1, directory, "-Ddynamo.request.timeout=5s");
                DynamoClient one = DynamoClient.connect(cluster.address("a"));
                SteadyAdds adds = new SteadyAdds(cluster, Duration.ofMillis(20))) {
            adds.through("a");
            growToFive(cluster, adds);
            leave(cluster, "e", "d");
            adds.through("c");
            Store<String> notes = one.store("notes", Codec.utf8(), Reconciler.siblings());
            notes.put("deleted while b is away", "old", Context.none());

            abortTheJoinOf("f", cluster, one.admin());
            assertMembers(cluster, "c", "a", "b", "c");
            adds.assertNothingIsLost("a join is aborted");

            CompletionStage<?> left = one.admin().change(MemberChange.leave("b"));
            cluster.join("g", "g", "c");
            cluster.awaitReady("g");
            left.toCompletableFuture().join();
            cluster.forget("b");
            assertMembers(cluster, "a", "a", "c", "g");
            assertMembers(cluster, "c", "a", "c", "g");
            adds.assertNothingIsLost("one leaves while another one joins");

            notes.delete(
                    "deleted while b is away",
                    notes.get("deleted while b is away").context());
            assertThat(cluster.launch("b").exitCode()).isEqualTo(1);
            assertThat(cluster.output("b")).contains("node b was refused: " + REMOVED + "b");
            assertThat(notes.get("deleted while b is away").value()).isEmpty();
            adds.assertNothingIsLost("a removed node starts on its old data");

            CompletionStage<?> replaced = one.admin().change(MemberChange.replace("g", "h"));
            cluster.join("h", "h", "a");
            cluster.awaitReady("h");
            replaced.toCompletableFuture().join();
            cluster.forget("g");
            assertMembers(cluster, "a", "a", "c", "h");
            adds.assertNothingIsLost("a node takes the place of another one");

            startCopyOf("h", cluster);
            awaitOutput(cluster, "copy", "refused by a: node h runs at " + cluster.address("h") + " as well");
            awaitOutput(cluster, "a", "two processes run as node h");
            adds.assertNothingIsLost("a node and its copy run");

            cluster.kill("copy");
            cluster.forget("h");
            one.admin().change(MemberChange.remove("h")).toCompletableFuture().join();
            assertMembers(cluster, "a", "a", "c");
            adds.assertNothingIsLost("a dead node is removed");
            adds.assertHardlyAnyRefused();

            leave(cluster, "c");
            adds.assertNothingIsLost("one process is left");
        }
    }

    private static void growToFive(Processes cluster, SteadyAdds adds) {
        join(cluster, "b", "c", "d", "e");
        assertMembers(cluster, "a", "a", "b", "c", "d", "e");
        adds.assertNothingIsLost("from one process to five");
    }

    private static void join(Processes cluster, String... ids) {
        for (String id : ids) {
            cluster.join(id, id, "a");
            cluster.awaitReady(id);
        }
    }

    private static void leave(Processes cluster, String... ids) {
        try (DynamoClient client = DynamoClient.connect(cluster.address("a"))) {
            for (String id : ids) {
                client.admin()
                        .change(MemberChange.leave(id))
                        .toCompletableFuture()
                        .join();
                awaitOutput(cluster, id, REMOVED + id);
                cluster.forget(id);
            }
        }
    }

    private static void abortTheJoinOf(String id, Processes cluster, ClusterAdmin admin) {
        cluster.join(id, id, "c");
        Awaitility.await("the join begins")
                .atMost(ServiceProcess.PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> admin.members().phase() == Phase.COPYING);
        admin.change(MemberChange.abort()).toCompletableFuture().join();
        // The process ends only if its node hears of it while it opens. Later, the node stops and the process stays.
        awaitOutput(cluster, id, REMOVED + id);
        cluster.forget(id);
    }

    /** Members accept the process that reaches them first, so the copy starts when they have a link to the original. */
    private static void startCopyOf(String id, Processes cluster) throws IOException {
        cluster.kill(id);
        RefusedNodeIT.copy(cluster.data(id), cluster.data("copy"));
        awaitMissingAtTheOthers(cluster, id, 1);
        cluster.start(id);
        awaitMissingAtTheOthers(cluster, id, 0);
        cluster.join("copy", id, "a");
    }

    private static void awaitMissingAtTheOthers(Processes cluster, String id, int count) {
        Awaitility.await()
                .atMost(ServiceProcess.PATIENCE)
                .untilAsserted(() -> assertThat(cluster.ids())
                        .filteredOn(other -> !other.equals(id))
                        .allSatisfy(other -> assertThat(cluster.client(other)
                                        .get("/health")
                                        .json()
                                        .path("missing"))
                                .hasSize(count)));
    }

    private static void assertMembers(Processes cluster, String asked, String... ids) {
        try (DynamoClient client = DynamoClient.connect(cluster.address(asked))) {
            Awaitility.await().atMost(ServiceProcess.PATIENCE).untilAsserted(() -> {
                Membership now = client.admin().members();
                assertThat(now.phase()).isEqualTo(Phase.STABLE);
                assertThat(now.members()).extracting(Member::id).containsExactly(ids);
            });
        }
    }

    private static void awaitOutput(Processes cluster, String name, String text) {
        Awaitility.await()
                .atMost(ServiceProcess.PATIENCE)
                .untilAsserted(() -> assertThat(cluster.output(name)).contains(text));
    }
}
