package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.dashboard.model.Overview.Point;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverviewTest {

    private static final Duration FAST = Duration.ofMillis(1);
    private static final Duration SLOW = Duration.ofMillis(50);

    private static NodeStatus node(String id, int uptimeSeconds, long fastReads, long slowWrites) {
        return NodeStatus.newBuilder()
                .setId(id)
                .setUptimeMillis(uptimeSeconds * 1_000L)
                .setReads(fastReads)
                .setWrites(slowWrites)
                .putLatencies(FAST.toNanos(), fastReads)
                .putLatencies(SLOW.toNanos(), slowWrites)
                .build();
    }

    private static ClusterStatus status(NodeStatus... nodes) {
        ClusterStatus.Builder status = ClusterStatus.newBuilder().addAllNodes(List.of(nodes));
        Stream.of("a", "b")
                .forEach(id -> status.getMembershipBuilder().addMembersBuilder().setId(id));
        return status.build();
    }

    @Test
    void point_addsUpTheMembers_andCountsOnlyTheRequestsOfItsInterval() {
        ClusterStatus before = status(node("a", 10, 0, 9_000), node("b", 20, 100, 0));
        ClusterStatus after = status(node("a", 12, 100, 9_004), node("b", 22, 196, 0));

        assertThat(Overview.pointBetween(before, after, 7)).isEqualTo(new Point(7, 98, 2, 0, 1.0, 50.0, false));
    }

    @Test
    void point_leavesOutAMemberThatIsUnresponsiveOrHasRestarted_andSaysSo() {
        ClusterStatus before = status(node("a", 10, 0, 0), node("b", 20, 100, 0));
        Point idleButPartial = new Point(7, 0, 0, 0, null, null, true);

        assertThat(Overview.pointBetween(before, status(node("a", 12, 0, 0)), 7))
                .isEqualTo(idleButPartial);
        assertThat(Overview.pointBetween(before, status(node("a", 12, 0, 0), node("b", 1, 500, 0)), 7))
                .isEqualTo(idleButPartial);
    }
}
