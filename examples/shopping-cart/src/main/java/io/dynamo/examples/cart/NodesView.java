package io.dynamo.examples.cart;

import io.dynamo.api.admin.Health;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.MemberStatus.State;
import io.dynamo.proto.NodeStatus;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code /nodes}, for the web page: the state of all nodes of this process. Its status is always 200.
 *
 * @param canStop whether single nodes can be stopped and started
 * @param nodes the nodes; requests that name no node use the first one
 */
record NodesView(boolean canStop, List<NodeView> nodes) {

    static NodesView of(Nodes nodes) {
        return new NodesView(
                nodes.canStop(),
                nodes.ids().stream().map(id -> NodeView.of(nodes, id)).toList());
    }

    /**
     * The health of a node, and its view of the other members.
     *
     * @param serving whether it can reach a quorum
     * @param ready whether the next node may be stopped
     * @param missing the ids of the members without a working connection
     * @param problem why it is not live or not ready; absent if all is well
     * @param others its view of the other members; empty if it is not running
     */
    record NodeView(
            String node,
            boolean live,
            boolean serving,
            boolean ready,
            List<String> missing,
            @Nullable String problem,
            List<Other> others) {

        static NodeView of(Nodes nodes, String id) {
            Health health = nodes.health(id);
            Optional<NodeStatus> view = nodes.view(id);
            return new NodeView(
                    health.node(),
                    health.live(),
                    health.serving(),
                    health.ready(),
                    health.missing(),
                    health.problem().isEmpty() ? null : health.problem(),
                    view.map(NodeView::others).orElse(List.of()));
        }

        private static List<Other> others(NodeStatus view) {
            return view.getMembersList().stream()
                    .filter(member -> member.getState() != State.SELF)
                    .map(Other::of)
                    .toList();
        }
    }

    /**
     * Another member, as one node sees it.
     *
     * @param why the reason for the state; absent if the member is up
     * @param hints the number of keys for which the node stores a hint for the member
     * @param missedWrites the number of keys of which the member has not acknowledged a write
     */
    record Other(String node, State state, @Nullable String why, long hints, long missedWrites) {
        static Other of(MemberStatus member) {
            return new Other(
                    member.getId(),
                    member.getState(),
                    member.getWhy().isEmpty() ? null : member.getWhy(),
                    member.getHints(),
                    member.getMissedWrites());
        }
    }
}
