package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.client.DynamoClient;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.proto.Membership;
import io.dynamo.proto.MembershipMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests single, failing and concurrent membership changes, on real processes and under load. After each step, every
 * node finds every acknowledged write, and no read in between is stale. {@code -Dgrowing.members=12} grows further.
 */
@Timeout(1_800)
class ChangingMembersIT {

    private static final String REMOVED = "removed from the cluster: node ";
    private static final int MEMBERS_MAX = Integer.getInteger("growing.members", 5);

    @TempDir
    private Path directory;

    @Test
    @Tag("nightly")
    void changes_abortedOrConcurrent_loseNothing_andARemovedNodeIsRefused() {
        try (Processes cluster = processes()) {
            cluster.bootstrap("a", "b", "c");
            underLoad(cluster, (client, adds) -> abortAndOverlap(cluster, client, adds));
        }
    }

    @Test
    @Tag("nightly")
    void changes_ofEveryKind_fromOneProcessToManyAndBack_loseNothing() {
        try (Processes cluster = processes()) {
            cluster.bootstrap("a");
            underLoad(cluster, (client, adds) -> {
                growAndShrinkToThree(cluster, adds);
                abortAndOverlap(cluster, client, adds);
                replaceRestartAndShrinkToOne(cluster, client, adds);
            });
        }
    }

    private Processes processes() {
        return new Processes(directory, "request.timeout=5s");
    }

    private static void underLoad(Processes cluster, BiConsumer<DynamoClient, CartLoad> changes) {
        // The client waits as long as the nodes do.
        DynamoConfig config = DynamoConfig.of(Map.of("client.seeds", cluster.address("a"), "client.timeout", "5s"));
        try (DynamoClient client = DynamoClient.connect(config);
                CartLoad adds = new CartLoad(cluster, "changes", Duration.ofMillis(50));
                MixedLoad mixed = new MixedLoad(client)) {
            adds.through("a");
            changes.accept(client, adds);
            adds.assertRefusedAtMost(0.001);
            mixed.assertAllWasRight();
        }
    }

    /** Begins with a, b and c, and ends with a, c and g. */
    private static void abortAndOverlap(Processes cluster, DynamoClient one, CartLoad adds) {
        adds.through("c");
        Store<String> notes = one.store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put("deleted while b is away", "old", Context.none());

        abortTheJoinOf("f", cluster, one.admin());
        assertMembers(cluster, "c", "a", "b", "c");
        adds.awaitNothingIsLost("a join is aborted");

        leaveDuringAJoin(cluster, one.admin());
        adds.awaitNothingIsLost("one leaves while another one joins");

        notes.delete(
                "deleted while b is away", notes.get("deleted while b is away").context());
        assertThat(cluster.launch("b").exitCode()).isEqualTo(1);
        assertThat(cluster.process("b").output()).contains("node b was refused: " + REMOVED + "b");
        assertThat(notes.get("deleted while b is away").value()).isEmpty();
        adds.awaitNothingIsLost("a removed node starts on its old data");
    }

    private static void replaceRestartAndShrinkToOne(Processes cluster, DynamoClient one, CartLoad adds) {
        replace(cluster, "h", one.admin().change(MembershipChange.replace("g", "h")));
        cluster.kill("g");
        adds.awaitNothingIsLost("a node takes the place of another one");

        startCopyOf("h", cluster);
        // The copy is also a snapshot. If a purge has ended since it was made, it may stop for that reason first.
        patiently("the copy is refused").until(() -> {
            String output = cluster.process("copy").output();
            return output.contains("was refused: its data directory is a snapshot")
                    || (output.contains("refused by a: node h is also running at " + cluster.address("h"))
                            && cluster.process("a").output().contains("two processes run as node h"));
        });
        adds.awaitNothingIsLost("a node and its copy run");

        cluster.kill("copy");
        cluster.kill("h");
        CompletionStage<?> replaced = one.admin().change(MembershipChange.replace("h", "i"));
        awaitMember(one.admin(), member -> member.id().equals("i"));
        replace(cluster, "i", one.admin().change(MembershipChange.remove("h")).runAfterBoth(replaced, () -> {}));
        adds.awaitNothingIsLost("a dead node is replaced");

        restartOneByOne(cluster);
        adds.awaitNothingIsLost("all restart, one after the other");

        adds.stopThrough("c");
        leave(cluster, "i", "c");
        adds.awaitNothingIsLost("one process is left");
    }

    private static void growAndShrinkToThree(Processes cluster, CartLoad adds) {
        String[] more = IntStream.rangeClosed(4, MEMBERS_MAX)
                .mapToObj(number -> "n" + number)
                .toArray(String[]::new);
        join(cluster, "b", "c");
        join(cluster, more);
        assertMembers(cluster, "a", cluster.running().stream().sorted().toArray(String[]::new));
        adds.awaitNothingIsLost("from one process to " + MEMBERS_MAX);
        leave(cluster, more);
    }

    /** No change ends while a member is down, so the two are sure to overlap. Until the join, the leave goes below N. */
    private static void leaveDuringAJoin(Processes cluster, ClusterAdmin admin) {
        cluster.kill("b");
        CompletionStage<?> left = admin.change(MembershipChange.leave("b").forced());
        awaitMember(admin, Member::isLeaving);
        cluster.join("g", "g", "c");
        awaitMember(admin, member -> member.id().equals("g"));
        cluster.launch("b");
        cluster.awaitServing("g");
        left.toCompletableFuture().join();
        cluster.kill("b");
        assertMembers(cluster, "a", "a", "c", "g");
        assertMembers(cluster, "c", "a", "c", "g");
    }

    private static void replace(Processes cluster, String successor, CompletionStage<?> change) {
        join(cluster, successor);
        change.toCompletableFuture().join();
        assertMembers(cluster, "a", "a", "c", successor);
    }

    private static void awaitMember(ClusterAdmin admin, Predicate<Member> wanted) {
        patiently("a member").until(() -> admin.members().members().stream().anyMatch(wanted));
    }

    private static void join(Processes cluster, String... ids) {
        for (String id : ids) {
            cluster.join(id, id, "a");
            cluster.awaitServing(id);
        }
    }

    private static void leave(Processes cluster, String... ids) {
        try (DynamoClient client = DynamoClient.connect(cluster.address("a"))) {
            for (String id : ids) {
                client.admin()
                        .change(MembershipChange.leave(id).forced())
                        .toCompletableFuture()
                        .join();
                cluster.process(id).awaitOutput(REMOVED + id);
                cluster.kill(id);
            }
        }
    }

    private static void abortTheJoinOf(String id, Processes cluster, ClusterAdmin admin) {
        cluster.join(id, id, "c");
        patiently("the join begins")
                .pollInterval(Duration.ofMillis(10))
                .until(() -> admin.members().phase() == Phase.COPYING);
        admin.change(MembershipChange.abort()).toCompletableFuture().join();
        // The process exits only if its node learns of the removal while opening. Later, the node stops and the process
        // stays.
        cluster.process(id).awaitOutput(REMOVED + id);
        cluster.kill(id);
    }

    /** Members accept the process that reaches them first, so the copy starts when they have a link to the original. */
    private static void startCopyOf(String id, Processes cluster) {
        cluster.kill(id);
        RefusedNodeIT.copy(cluster.data(id), cluster.data("copy"));
        awaitMissingAtTheOthers(cluster, id, 1);
        cluster.start(id);
        awaitMissingAtTheOthers(cluster, id, 0);
        cluster.join("copy", id, "a");
    }

    private static void awaitMissingAtTheOthers(Processes cluster, String id, int count) {
        cluster.running().stream()
                .filter(other -> !other.equals(id))
                .forEach(other -> cluster.client(other).awaitHealth(health -> health.getMissingCount() == count));
    }

    private static void assertMembers(Processes cluster, String asked, String... ids) {
        patiently("the members at " + asked).untilAsserted(() -> {
            Membership now = cluster.client(asked).members();
            assertThat(now.getPhase()).isEqualTo(Membership.Phase.PHASE_STABLE);
            assertThat(now.getMembersList()).extracting(MembershipMember::getId).containsExactly(ids);
        });
    }

    /** A rolling restart, as docs/growing.md describes it. */
    private static void restartOneByOne(Processes cluster) {
        for (String id : List.copyOf(cluster.running())) {
            cluster.stop(id);
            cluster.start(id);
            cluster.running().forEach(each -> cluster.client(each).awaitHealth(HealthResponse::getReady));
        }
    }
}
