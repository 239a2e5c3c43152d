package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterStatus;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.NodeStatus.Requests;
import io.dynamo.api.admin.NodeStatus.Usage;
import io.dynamo.api.admin.RestoreLimits;
import io.dynamo.dashboard.model.Overview.Point;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverviewTest {

    private static final Duration FAST = Duration.ofMillis(1);
    private static final Duration SLOW = Duration.ofMillis(50);

    private static NodeStatus node(String id, int uptimeSeconds, long fastReads, long slowWrites) {
        return new NodeStatus(
                "1",
                Duration.ofSeconds(uptimeSeconds),
                new Health(id, true, true, true, List.of(), ""),
                new TreeMap<>(),
                "",
                List.of(),
                new Usage(0, 0, 0, 0, 0),
                new Requests(fastReads, slowWrites, 0, 0, new TreeMap<>(Map.of(FAST, fastReads, SLOW, slowWrites))),
                List.of(),
                List.of(),
                false);
    }

    private static ClusterStatus status(NodeStatus... nodes) {
        List<Member> members = Stream.of("a", "b")
                .map(id -> new Member(id, id + ":1", "", true, false, 0))
                .toList();
        return new ClusterStatus(
                "a",
                new Membership(1, Phase.STABLE, members, List.of(), List.of(), List.of(), List.of()),
                List.of(nodes),
                List.of(),
                new RestoreLimits(1, 1, 1, 1));
    }

    @Test
    void point_addsUpTheMembers_andCountsOnlyTheRequestsOfItsInterval() {
        ClusterStatus before = status(node("a", 10, 0, 9_000), node("b", 20, 100, 0));
        ClusterStatus after = status(node("a", 12, 100, 9_004), node("b", 22, 196, 0));

        assertThat(Overview.between(before, after, 7)).isEqualTo(new Point(7, 98, 2, 0, 1.0, 50.0, false));
    }

    @Test
    void point_leavesOutAMemberThatIsSilentOrHasRestarted_andSaysSo() {
        ClusterStatus before = status(node("a", 10, 0, 0), node("b", 20, 100, 0));
        Point idleButPartial = new Point(7, 0, 0, 0, null, null, true);

        assertThat(Overview.between(before, status(node("a", 12, 0, 0)), 7)).isEqualTo(idleButPartial);
        assertThat(Overview.between(before, status(node("a", 12, 0, 0), node("b", 1, 500, 0)), 7))
                .isEqualTo(idleButPartial);
    }
}
