package io.dynamo.core.admin;

import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Standing;

/** Applies an operator's membership change to a cluster state, and checks whether a change has taken effect. */
final class ClusterChanges {

    private ClusterChanges() {}

    /** Returns the next state, or the current one if the change has already begun, so that a command can be retried. */
    static ClusterState successor(ClusterState state, MembershipChange change) {
        ClusterState.Member member = state.member(change.node());
        boolean isRepeated = member != null
                && switch (change.kind()) {
                    case LEAVE -> member.standing() != Standing.JOINED;
                    case REPLACE ->
                        member.standing() != Standing.JOINED
                                && state.currentIds().contains(change.successor());
                    case JOIN, REMOVE, ABORT -> false;
                };
        if (isRepeated) {
            return state;
        }
        return switch (change.kind()) {
            case JOIN ->
                state.join(new ClusterState.Member(
                        change.node(), ClusterState.NOWHERE, change.weight(), change.zone(), Standing.JOINED));
            case LEAVE -> state.leave(change.node());
            case REMOVE -> state.remove(change.nodes().toArray(String[]::new));
            case REPLACE -> state.replace(change.node(), change.successor());
            case ABORT -> state.abort();
        };
    }

    static boolean hasTakenEffect(ClusterChange change, Membership now) {
        if (change instanceof StoreQuorum quorum) {
            return now.quorum(quorum.store()).equals(quorum);
        }
        return !(change instanceof MembershipChange asked)
                || switch (asked.kind()) {
                    case LEAVE -> !isMember(asked.node(), now);
                    case REPLACE -> !isMember(asked.node(), now) && isMember(asked.successor(), now);
                    case JOIN -> isMember(asked.node(), now);
                    case REMOVE, ABORT -> true;
                };
    }

    static boolean isMember(String id, Membership membership) {
        return membership.members().stream().anyMatch(member -> member.id().equals(id));
    }
}
