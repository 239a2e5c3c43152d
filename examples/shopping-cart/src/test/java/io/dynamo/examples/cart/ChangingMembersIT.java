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
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests changes of members one by one, and ones that go wrong or meet, on real processes and under load. After each step,
 * every node finds every acknowledged write, and no read in between is old. {@code -Dgrowing.members=12} grows further.
 */
@Timeout(1_800)
class ChangingMembersIT {

    private static final String REMOVED = "removed from the cluster: node ";
    private static final int MEMBERS_MAX = Integer.getInteger("growing.members", 5);

    @TempDir
    private Path directory;

    @Test
    void changes_oneByOne_abortedOrAtOnce_loseNothing_andNodesThatMustNotReturnAreRefused() throws Exception {
        try (Processes cluster = new Processes(1, directory, "-Ddynamo.request.timeout=5s");
                DynamoClient one = DynamoClient.connect(cluster.address("a"));
                SteadyAdds adds = new SteadyAdds(cluster, Duration.ofMillis(50));
                MixedLoad mixed = new MixedLoad(one)) {
            adds.through("a");
            growAndShrinkToThree(cluster, adds);
            adds.through("c");
            Store<String> notes = one.store("notes", Codec.utf8(), Reconciler.siblings());
            notes.put("deleted while b is away", "old", Context.none());

            abortTheJoinOf("f", cluster, one.admin());
            assertMembers(cluster, "c", "a", "b", "c");
            adds.assertNothingIsLost("a join is aborted");

            leaveDuringAJoin(cluster, one.admin());
            adds.assertNothingIsLost("one leaves while another one joins");

            notes.delete(
                    "deleted while b is away",
                    notes.get("deleted while b is away").context());
            assertThat(cluster.launch("b").exitCode()).isEqualTo(1);
            assertThat(cluster.output("b")).contains("node b was refused: " + REMOVED + "b");
            assertThat(notes.get("deleted while b is away").value()).isEmpty();
            adds.assertNothingIsLost("a removed node starts on its old data");

            replace(cluster, "h", one.admin().change(MemberChange.replace("g", "h")));
            cluster.forget("g");
            adds.assertNothingIsLost("a node takes the place of another one");

            startCopyOf("h", cluster);
            awaitOutput(cluster, "copy", "refused by a: node h runs at " + cluster.address("h") + " as well");
            awaitOutput(cluster, "a", "two processes run as node h");
            adds.assertNothingIsLost("a node and its copy run");

            cluster.kill("copy");
            cluster.forget("h");
            CompletionStage<?> replaced = one.admin().change(MemberChange.replace("h", "i"));
            awaitMember(one.admin(), member -> member.id().equals("i"));
            replace(cluster, "i", one.admin().change(MemberChange.remove("h")).runAfterBoth(replaced, () -> {}));
            adds.assertNothingIsLost("a dead node is replaced");

            cluster.restartOneByOne();
            adds.assertNothingIsLost("all restart, one after the other");

            adds.stopThrough("c");
            leave(cluster, "i", "c");
            adds.assertNothingIsLost("one process is left");
            adds.assertHardlyAnyRefused();
            mixed.assertAllWasRight();
        }
    }

    private static void growAndShrinkToThree(Processes cluster, SteadyAdds adds) {
        String[] more = IntStream.rangeClosed(4, MEMBERS_MAX)
                .mapToObj(number -> "n" + number)
                .toArray(String[]::new);
        join(cluster, "b", "c");
        join(cluster, more);
        assertMembers(cluster, "a", cluster.ids().stream().sorted().toArray(String[]::new));
        adds.assertNothingIsLost("from one process to " + MEMBERS_MAX);
        leave(cluster, more);
    }

    /** No change ends while a member is down, so the two are sure to overlap. */
    private static void leaveDuringAJoin(Processes cluster, ClusterAdmin admin) {
        cluster.kill("b");
        CompletionStage<?> left = admin.change(MemberChange.leave("b"));
        awaitMember(admin, Member::isLeaving);
        cluster.join("g", "g", "c");
        awaitMember(admin, member -> member.id().equals("g"));
        cluster.launch("b");
        cluster.awaitReady("g");
        left.toCompletableFuture().join();
        cluster.forget("b");
        assertMembers(cluster, "a", "a", "c", "g");
        assertMembers(cluster, "c", "a", "c", "g");
    }

    private static void replace(Processes cluster, String successor, CompletionStage<?> change) {
        join(cluster, successor);
        change.toCompletableFuture().join();
        assertMembers(cluster, "a", "a", "c", successor);
    }

    private static void awaitMember(ClusterAdmin admin, Predicate<Member> wanted) {
        Awaitility.await()
                .atMost(ServiceProcess.PATIENCE)
                .until(() -> admin.members().members().stream().anyMatch(wanted));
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
