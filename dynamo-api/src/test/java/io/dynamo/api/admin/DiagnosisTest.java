package io.dynamo.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterStatus.Finding;
import io.dynamo.api.admin.NodeStatus.Hints;
import io.dynamo.api.admin.NodeStatus.Requests;
import io.dynamo.api.admin.NodeStatus.Usage;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the sentences for states that are hard to bring about; {@code StatusTest} runs a cluster for the others. */
class DiagnosisTest {

    private static final NodeStatus A = node("a", "0.1.0", "");

    private static NodeStatus node(String id, String version, String storageProblem, Hints... hints) {
        return new NodeStatus(
                version,
                Duration.ZERO,
                new Health(id, true, true, true, List.of(), ""),
                new TreeMap<>(),
                storageProblem,
                List.of(),
                new Usage(0, 0, 0, 0, 0),
                new Requests(0, 0, 0, 0, new TreeMap<>()),
                List.of(),
                List.of(hints),
                false);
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
        return new ClusterStatus("a", membership, List.of(nodes), List.of(), new RestoreLimits(1, 1, 1, 1));
    }

    @Test
    void fullStorageAndMixedVersions_areProblems() {
        assertThat(status(Phase.STABLE, A, node("b", "0.2.0", "its storage is full"))
                        .problems())
                .extracting(Finding::what)
                .containsExactly(
                        "b refuses writes: its storage is full.",
                        "Members run different versions: 0.1.0 (a) and 0.2.0 (b).");
    }

    @Test
    void change_isAProblem_onlyIfASilentMemberHoldsItUp() {
        ClusterStatus moving = status(Phase.COPYING, A, node("b", "0.1.0", ""));

        assertThat(moving.problems()).isEmpty();
        assertThat(moving.notes())
                .singleElement()
                .asString()
                .startsWith("A change is moving 1 partition to b. It waits for b.");
        assertThat(status(Phase.COPYING, A).problems())
                .extracting(Finding::what)
                .contains("A change is moving 1 partition to b, and is held up by b.");
    }

    @Test
    void hintsForAMemberThatIsUp_areAProblem_onlyAfterAMinute() {
        NodeStatus recent = node("b", "0.1.0", "", new Hints("a", 2, Duration.ofSeconds(3), 1));
        NodeStatus overdue = node("b", "0.1.0", "", new Hints("a", 2, Duration.ofMinutes(3), 1));

        assertThat(status(Phase.STABLE, A, recent).problems()).isEmpty();
        assertThat(status(Phase.STABLE, A, overdue).problems())
                .extracting(Finding::what)
                .containsExactly("Writes of 3 keys wait for a, for up to 3 min.");
    }
}
