package io.dynamo.examples.cart.controls;

import io.dynamo.api.DynamoNode;
import io.dynamo.proto.MemberStatus;
import io.dynamo.proto.MemberStatus.State;
import java.util.List;

/**
 * The response of {@code /nodes}: the state of the nodes in this process.
 *
 * @param isolated the nodes on the far side of the network partition; empty if there is none
 */
public record ClusterView(boolean hasControls, List<String> isolated, List<Node> nodes) {

    /** Describes a process that runs one member of a real cluster. */
    public static ClusterView of(DynamoNode node) {
        return new ClusterView(false, List.of(), List.of(Node.of(node)));
    }

    /** A node, which is serving if it reaches a quorum. */
    public record Node(String id, boolean running, boolean serving, List<Other> others) {
        static Node of(DynamoNode node) {
            List<Other> others = node.status().getMembersList().stream()
                    .filter(member -> member.getState() != State.SELF)
                    .map(Other::of)
                    .toList();
            return new Node(node.id(), true, node.health().serving(), others);
        }

        static Node stopped(String id) {
            return new Node(id, false, false, List.of());
        }
    }

    /** Another member as one node sees it, with the writes that the node has yet to deliver to it. */
    public record Other(String id, boolean reachable, long waitingWrites) {
        static Other of(MemberStatus member) {
            return new Other(
                    member.getId(), member.getState() == State.UP, member.getHints() + member.getMissedWrites());
        }
    }
}
