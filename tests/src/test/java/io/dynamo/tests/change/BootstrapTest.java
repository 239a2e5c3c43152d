package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.scripted.TestEngine;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster is bootstrapped once, keeps strangers out, and finds its members again (ADR 0043). */
class BootstrapTest {

    private static final Duration A_WHILE = Duration.ofSeconds(15);

    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Deployment memory = new Deployment(hosts, "live", true).seeds(1, 2, 3);
    private final Deployment disks = new Deployment(hosts, "live", false).seeds(1, 2, 3);
    private final Deployment other = new Deployment(hosts, "test", false).seeds(11, 12, 13);

    @ParameterizedTest
    @ValueSource(strings = {"abc", "cba", "dbac"})
    void sameSeedsEverywhere_foundOneCluster_whenTheLastSeedStarts(String order) {
        List<CompletableFuture<DynamoNode>> opening = new ArrayList<>();
        for (char id : order.toCharArray()) {
            memory.run(Duration.ofSeconds(5));
            assertThat(opening).noneMatch(CompletableFuture::isDone);
            opening.add(memory.start(Character.toString(id), 1 + id - 'a'));
        }

        memory.awaitReady();
    }

    @Test
    void newCluster_untilItIsReady_reportsNoRepairOrRecovery() {
        List<CompletableFuture<DynamoNode>> nodes =
                List.of(disks.start("a", 1), disks.start("b", 2), disks.start("c", 3));
        List<String> problems = new ArrayList<>();

        hosts.runUntil(() -> {
            nodes.stream()
                    .filter(CompletableFuture::isDone)
                    .forEach(node -> problems.add(node.join().health().problem()));
            return nodes.stream()
                    .allMatch(node -> node.isDone() && node.join().health().ready());
        });

        assertThat(problems)
                .anyMatch(problem -> problem.contains("in sync"))
                .noneMatch(problem -> problem.matches(".*(repair|recover|lost).*"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void onlySeed_emptyAndUnderAnotherId_isRefused_andRecoversUnderTheAdvisedId(int nodes) {
        disks.seeds(1).startAll(nodes, 1);
        disks.write("a", 10);
        disks.stop("a");
        disks.engines.remove("a");

        disks.start("host", 1);
        assertThatThrownBy(() -> disks.node("host")).hasMessageContaining("set node.id = a");

        disks.kill("host");
        disks.start("a", 1);
        disks.assertWhole();
    }

    @Test
    void allVolumesUnmounted_warnsOfTheNewCluster_andTheDataReturnsWithTheVolumes() {
        disks.startAll(3, 1);
        disks.write("a", 10);
        disks.stop("a", "b", "c");
        var volumes = Map.copyOf(disks.engines);
        disks.engines.clear();

        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            disks.startAll(3, 1);
            disks.stop("a", "b", "c");
            disks.engines.putAll(volumes);
            disks.startAll(3, 1);
        } finally {
            System.setErr(before);
        }

        assertThat(log.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("a new, empty cluster")
                .containsPattern("WARN.*node a: bootstrapping a new, empty cluster.*volumes");
        disks.assertWhole();
    }

    @Test
    void seedsThatDiffer_foundNothing() {
        memory.start("b", 2);
        memory.seeds(1, 2).start("a", 1);

        assertThatThrownBy(() -> memory.node("a"))
                .hasMessageContaining("[virtual:1, virtual:2] here, [virtual:1, virtual:2, virtual:3] on node b");
    }

    @Test
    void seedsWithOtherSettings_foundNothing() {
        memory.seeds(1, 2).start("a", 1);
        memory.start("b", 2, "quorum.n", "2");

        assertThatThrownBy(() -> memory.node("a")).hasMessageContaining("on node b: quorum.n = 3 here, 2 there");
    }

    @Test
    void twoNodesInMemory_restartedWhenReady_loseNothing() {
        memory.seeds(1, 2).startAll(2, 1);
        memory.write("a", 20);

        for (String id : List.of("a", "b", "a")) {
            memory.stop(id);
            memory.run(Duration.ofSeconds(4));
            memory.start(id, memory.ports.get(id));
            hosts.runUntil(() -> memory.isReady(id));
        }

        memory.assertWhole();
    }

    @Test
    void allSeedsInMemory_restartedTogether_returnToTheMembersThatStillRun() {
        memory.seeds(1, 2).startAll(4, 1);
        memory.write("c", 20);

        memory.stop("a", "b");
        memory.startAll(2, 1);

        memory.assertWhole();
    }

    @Test
    void seedsThatBootstrappedAgainUnheard_areNotReadyOnceTheyAreCalled_andReturnWhenEmptied() {
        disks.seeds(1, 2).startAll(4, 1);
        disks.write("c", 20);
        disks.stop("a", "b", "c", "d");
        disks.engines.keySet().removeAll(List.of("a", "b"));
        disks.startAll(2, 1);

        disks.start("c", 3);
        disks.start("d", 4);
        disks.run(A_WHILE);

        assertThat(disks.running()).noneMatch(disks::isReady);
        assertThat(disks.node("a").health().problem()).contains("[a, b, c, d] lists this node as a member");
        for (String old : List.of("c", "d")) {
            assertThat(disks.node(old).health().problem()).contains("node a of cluster", "node b of cluster");
        }
        disks.stop("a", "b");
        disks.engines.keySet().removeAll(List.of("a", "b"));
        disks.startAll(2, 1);
        disks.assertWhole();
    }

    @Test
    void nodeInMemoryWithoutSeeds_refusesASecondNode_withAdvice() {
        memory.seeds().startAll(1, 1);

        memory.seeds(1).start("b", 2);

        assertThatThrownBy(() -> memory.node("b")).hasMessageContaining("give all nodes the same cluster.seeds");
        assertThat(memory.members("a")).containsExactly("a");
    }

    @Test
    void nodeOfAnotherCluster_atAMembersAddress_isRefusedByName_andNoKeyCrosses() {
        disks.startAll(3, 1);
        other.startAll(3, 11);
        disks.write("a", 10);
        other.write("a", 10);
        disks.stop("c");
        other.stop("a", "b", "c");

        other.start("c", 3);
        disks.run(A_WHILE);

        assertThat(disks.node("a").health().problem())
                .containsPattern("node c of cluster dynamo/\\w{16} has answered, but this is dynamo/\\w{16}");
        assertThat(other.node("c").health().problem()).contains("lists this node as a member");
        assertThat(other.found("c", disks.written, Option.r(1))).isEmpty();
        other.stop("c");
        disks.start("c", 4);
        disks.assertWhole();
        assertThat(disks.found("a", other.written)).isEmpty();
    }

    @Test
    void newNode_atTheOldAddressOfAnotherClustersMember_joinsItsSeeds() {
        disks.startAll(4, 1);
        other.startAll(3, 11);
        other.write("a", 10);
        disks.stop("d");
        other.stop("a", "b", "c");

        CompletableFuture<DynamoNode> opening = other.start("d", 4);
        other.run(A_WHILE);
        assertThat(opening).isNotDone();
        List.of("a", "b", "c").forEach(id -> other.start(id, other.ports.get(id)));

        assertThat(other.node("d").health().live()).isTrue();
        other.run(A_WHILE);
        assertThat(other.found("d", other.written)).isEqualTo(other.written);
    }

    @Test
    void contextOfAnotherCluster_withTheSameName_isRefused() {
        disks.seeds().startAll(1, 1);
        other.seeds().startAll(1, 11);
        Context context = hosts.await(disks.notes("a").get("k")).context();

        assertThatThrownBy(() -> hosts.await(other.notes("a").put("k", "value", context)))
                .hasMessageContaining("another key or cluster");
    }

    @Test
    void directoryWithDataOfItsOwn_isRefusedAtAJoin_andKeepsIt() {
        disks.startAll(3, 1);
        other.seeds().start("d", 4);
        other.write("d", 10);
        other.stop("d");

        other.seeds(1, 2, 3).start("d", 4);

        assertThatThrownBy(() -> other.node("d")).hasMessageContaining("join with an empty directory");
        other.stop("d");
        other.seeds().start("d", 4);
        other.assertWhole();
        assertThat(disks.members("a")).containsExactly("a", "b", "c");
    }

    @Test
    void nodeThatRanAlone_growsWhenAllGetTheSameSeeds() {
        disks.seeds().startAll(1, 1);
        disks.write("a", 10);
        disks.stop("a");

        disks.seeds(1, 2, 3).startAll(3, 1);

        disks.assertWhole();
    }

    @Test
    void oldBackup_thatKnowsNoPresentMember_followsItsCluster() {
        disks.startAll(3, 1);
        disks.write("a", 10);
        TestEngine backup = disks.engines.get("c").copy();
        disks.start("d", 4);
        disks.start("e", 5);
        disks.awaitReady();
        for (String id : List.of("a", "b")) {
            hosts.await(disks.node("c").admin().change(MembershipChange.leave(id)));
            disks.stop(id);
        }

        disks.stop("c");
        disks.engines.put("c", backup);
        disks.start("c", 3);

        disks.assertWhole();
    }

    @Test
    void copyOfADirectory_openedWithoutSeeds_callsNobody() {
        disks.startAll(3, 1);
        disks.write("a", 5);
        other.engines.put("b", disks.engines.get("b").copy());
        List<String> old = List.copyOf(disks.written);
        disks.write("a", 5);
        disks.stop("b");

        other.seeds().start("b", 12);
        other.run(A_WHILE);

        assertThat(other.found("b", disks.written, Option.r(1))).isEqualTo(old);
        assertThat(other.node("b").health().problem()).contains("may be running on a copied data directory");
        assertThat(disks.node("a").health().missing()).containsExactly("b");
    }

    @Test
    void majority_replacedAtNewAddresses_returnsWithoutAVote() {
        memory.startAll(3, 1);
        memory.write("a", 20);
        memory.stop("b", "c");

        memory.seeds(1, 12, 13).start("b", 12);
        memory.start("c", 13);

        memory.assertWhole();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6})
    void allSeedsMove_withAnUnmovedMemberAsASeed_findTheRunningMembers(int members) {
        moveAllSeeds(members, 11, 12, 13, 4);

        disks.assertWhole();
    }

    /** The moved nodes cannot be told from the copies in a {@link RestoreDrillTest restore drill}. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6})
    void allSeedsMove_withoutAnUnmovedSeed_stayApartUntilAMemberRestartsWithTheNewList(int members) {
        moveAllSeeds(members, 11, 12, 13);
        disks.run(Duration.ofMinutes(2));

        assertThat(disks.node("a").health().missing()).isEqualTo(disks.running().subList(3, members));
        assertThat(disks.node("d").health().missing()).containsExactly("a", "b", "c");
        assertThat(disks.running()).noneMatch(disks::isReady);

        disks.stop("d");
        disks.start("d", 4);

        disks.assertWhole();
    }

    private void moveAllSeeds(int members, int... newSeeds) {
        disks.startAll(members, 1);
        disks.write("a", 20);
        disks.stop("a", "b", "c");
        disks.seeds(newSeeds);
        disks.start("a", 11);
        disks.start("b", 12);
        disks.start("c", 13);
    }

    @Test
    void allAddressesChange_andOneSeedIsEnough() {
        disks.startAll(5, 1);
        disks.write("a", 20);
        disks.stop("a", "b", "c", "d", "e");

        disks.seeds(15).startAll(5, 11);

        disks.assertWhole();
    }
}
