package io.dynamo.core.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.Finding;
import io.dynamo.proto.NodeStatus;
import io.dynamo.proto.NodeStatus.Hints;
import io.dynamo.proto.Shortfall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the sentences for states that are hard to bring about; {@code StatusTest} runs a cluster for the others. */
class DiagnosisTest {

    private static final NodeStatus A = node("a", "0.1.0", "");

    private static NodeStatus node(String id, String version, String storageProblem, Hints... hints) {
        return NodeStatus.newBuilder()
                .setId(id)
                .setVersion(version)
                .setLive(true)
                .setServing(true)
                .setStorageProblem(storageProblem)
                .addAllHints(List.of(hints))
                .build();
    }

    private static ClusterStatus status(Phase phase, NodeStatus... nodes) {
        Membership membership = new Membership(
                1,
                phase,
                Stream.of("a", "b")
                        .map(id -> new Member(id, id + ":1", "", true, false, 0))
                        .toList(),
                List.of(new Move(7, List.of(""), List.of("a"), List.of("b"), 0, 0)),
                List.of(new StoreQuorum("", 1, 1, 1)),
                List.of("b"),
                List.of());
        return diagnosis(membership, List.of(nodes), List.of()).build();
    }

    @Test
    void lostPartitionsAndWrongClock_areProblems_keptDatabasesAndOverloadAreNotes() {
        NodeStatus troubled = node("b", "0.1.0", "").toBuilder()
                .setLostPartitions(2)
                .setClockProblem("its clock is wrong")
                .setKeptBytes(1)
                .setStorageOverloaded(true)
                .build();

        ClusterStatus status = status(Phase.STABLE, A, troubled);

        assertThat(status.getProblemsList())
                .extracting(Finding::getDescription)
                .containsExactly(
                        "b has found 2 partitions whose data all replicas had lost.", "b: its clock is wrong.");
        assertThat(status.getNotesList())
                .extracting(Finding::getDescription)
                .contains(
                        "b keeps 1 megabyte from before a repair, in the directories damaged-*.",
                        "b receives writes faster than its disk completes them.");
    }

    @Test
    void fullStorageAndMixedVersions_areProblems() {
        assertThat(status(Phase.STABLE, A, node("b", "0.2.0", "its storage is full"))
                        .getProblemsList())
                .extracting(Finding::getDescription)
                .containsExactly(
                        "b refuses writes: its storage is full.",
                        "Members run different versions: 0.1.0 (a) and 0.2.0 (b).");
    }

    @Test
    void change_isAProblem_onlyIfAnUnresponsiveMemberHoldsItUp() {
        ClusterStatus moving = status(Phase.COPYING, A, node("b", "0.1.0", ""));

        assertThat(moving.getProblemsList()).isEmpty();
        assertThat(moving.getNotesList())
                .map(note -> note.getDescription() + " " + note.getAdvice())
                .singleElement()
                .asString()
                .startsWith("A membership change is moving 1 partition to b. It waits for b.");
        assertThat(status(Phase.COPYING, A).getProblemsList())
                .extracting(Finding::getDescription)
                .contains("A membership change is moving 1 partition to b, and is held up by b.");
    }

    @Test
    void hintsForAMemberThatIsUp_areAProblem_onlyAfterAMinute() {
        NodeStatus recent = node("b", "0.1.0", "", hints(Duration.ofSeconds(3)));
        NodeStatus overdue = node("b", "0.1.0", "", hints(Duration.ofMinutes(3)));

        assertThat(status(Phase.STABLE, A, recent).getProblemsList()).isEmpty();
        assertThat(status(Phase.STABLE, A, overdue).getProblemsList())
                .extracting(Finding::getDescription)
                .containsExactly("a is waiting for 3 handoffs, the oldest for 3 min.");
    }

    @Test
    void zone_isUnreachable_onlyIfAllItsMembersAreDown() {
        NodeStatus cutOff = A.toBuilder()
                .putDisconnected("b", "no route")
                .putDisconnected("c", "no route")
                .build();
        NodeStatus b = A.toBuilder().setId("b").putDisconnected("c", "no route").build();

        assertThat(problemsWithBAndCIn("us", cutOff)).singleElement().satisfies(problem -> {
            assertThat(problem.getDescription()).isEqualTo("Zone us is unreachable: b and c are down or unreachable.");
            assertThat(problem.getAdvice())
                    .contains("(a reports: no route)")
                    .endsWith("an empty data directory and `dynamo.cluster.seeds=\"a:1\"`.");
        });
        assertThat(problemsWithBAndCIn(
                        "us", cutOff.toBuilder().removeDisconnected("b").build(), b))
                .extracting(Finding::getDescription)
                .containsExactly("c is down or unreachable.");
        assertThat(problemsWithBAndCIn("", cutOff))
                .extracting(Finding::getDescription)
                .containsExactly("b is down or unreachable.", "c is down or unreachable.");
    }

    @ParameterizedTest
    @CsvSource({
        "eu eu eu us us us ue, 6, Zone ue has only 1 member",
        "eu eu eu us us, 6, Zone us has only 2 members",
        "eu eu eu eu us us, 3, Zone us has only 2 members",
        "' eu eu', 3, The unnamed zone has only 1 member",
        "eu eu eu us us, 3, ",
        "eu eu eu eu us us us, 6, ",
        "eu eu eu, 6, "
    })
    void smallZone_getsANote(String zones, int n, String expected) {
        List<Member> members = new ArrayList<>(List.of(new Member("leaving", "host:1", "old", true, true, 0)));
        Stream.of(zones.split(" ", -1))
                .forEach(zone -> members.add(new Member("n" + members.size(), "host:1", zone, true, false, 0)));
        Membership membership = new Membership(
                1, Phase.STABLE, members, List.of(), List.of(new StoreQuorum("", n, 2, 2)), List.of(), List.of());

        assertThat(diagnosis(membership, List.of(), List.of()).getNotesList())
                .filteredOn(note -> note.getAdvice().contains("node.zone"))
                .map(note -> note.getDescription().replaceFirst(",.*", ""))
                .containsExactlyElementsOf(Stream.ofNullable(expected).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "3, 1, 3, '', ",
        "4, 1, 3, '', d",
        "3, 1, 1, '', ", // its keys would be lost
        "4, 2, 2, '', ", // no majority
        "5, 2, 3, us, d e",
        "5, 2, 4, us, "
    })
    void memberThatIsDown_removalIsAdvised_onlyIfEnoughMembersRemain(
            int size, int down, int n, String zone, String removed) {
        List<String> ids = List.of("a", "b", "c", "d", "e").subList(0, size);
        List<String> gone = ids.subList(size - down, size);
        List<Member> members = ids.stream()
                .map(id -> new Member(id, id + ":1", gone.contains(id) ? zone : "", true, false, 0))
                .toList();
        NodeStatus.Builder report = A.toBuilder();
        gone.forEach(id -> report.putDisconnected(id, "no route"));
        List<NodeStatus> reports = ids.subList(0, size - down).stream()
                .map(id -> report.setId(id).build())
                .toList();
        Membership membership = new Membership(
                1, Phase.STABLE, members, List.of(), List.of(new StoreQuorum("", n, 1, 1)), List.of(), List.of());

        assertThat(diagnosis(membership, reports, List.of()).getProblems(0).getAdvice())
                .contains("an empty data directory", "`dynamo.cluster.seeds=\"a:1,b:1")
                .endsWith(removed == null ? "\"`." : ", or run `dynamo --connect a:1 remove " + removed + "`.");
    }

    @ParameterizedTest
    @CsvSource({"STABLE, 2, 1, true", "STABLE, 2, 0, false", "STABLE, 1, 1, false", "COPYING, 2, 1, false"})
    void removal_isNotAdvised_ifItMayBeRefused(Phase phase, int lowestN, int fewestCopies, boolean isAdvised) {
        List<Member> members = Stream.of("a", "b", "c")
                .map(id -> new Member(id, id + ":1", "", true, false, 0))
                .toList();
        List<StoreQuorum> quorums = List.of(new StoreQuorum("", 2, 1, 1), new StoreQuorum("cache", lowestN, 1, 1));
        Membership membership = new Membership(1, phase, members, List.of(), quorums, List.of(), List.of());
        NodeStatus a = A.toBuilder().putDisconnected("c", "no route").build();
        Shortfall shortfall = Shortfall.newBuilder()
                .setN(2)
                .setCopies(fewestCopies)
                .addPartitions(7)
                .build();

        ClusterStatus.Builder status =
                diagnosis(membership, List.of(a, a.toBuilder().setId("b").build()), List.of(shortfall));

        assertThat(status.getProblems(0).getAdvice().contains("remove c")).isEqualTo(isAdvised);
    }

    @Test
    void storageProblem_aRestartIsAdvised_onlyIfTheNodeIsNotLive() {
        NodeStatus full = node("b", "0.1.0", "its storage is full");

        assertThat(status(Phase.STABLE, A, full).getProblems(0).getAdvice()).contains("a restart does not help");
        assertThat(status(Phase.STABLE, A, full.toBuilder().setLive(false).build())
                        .getProblems(0)
                        .getAdvice())
                .endsWith("restart the node.");
    }

    private static List<Finding> problemsWithBAndCIn(String zone, NodeStatus... nodes) {
        List<Member> members = Stream.of("a", "b", "c")
                .map(id -> new Member(id, id + ":1", id.equals("a") ? "eu" : zone, true, false, 0))
                .toList();
        Membership membership = new Membership(1, Phase.STABLE, members, List.of(), List.of(), List.of(), List.of());
        return diagnosis(membership, List.of(nodes), List.of()).getProblemsList();
    }

    private static Hints hints(Duration oldest) {
        return Hints.newBuilder()
                .setTarget("a")
                .setCount(2)
                .setOldestMillis(oldest.toMillis())
                .setMissedWrites(1)
                .build();
    }

    private static ClusterStatus.Builder diagnosis(
            Membership membership, List<NodeStatus> nodes, List<Shortfall> shortfalls) {
        return Diagnosis.diagnose(
                membership, nodes, shortfalls, new Remedies(membership, nodes, /* isInProcess= */ false));
    }
}
