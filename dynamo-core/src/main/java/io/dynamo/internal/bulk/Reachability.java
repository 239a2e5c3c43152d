package io.dynamo.internal.bulk;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.ClusterStatus;
import java.util.List;

/**
 * Checks that a scan can find every key of a store. A sloppy quorum may consist of any W members, so fewer than that
 * may be out of reach. A status asks them, whereas the failure detector takes seconds to notice a network partition.
 */
public final class Reachability {
    private Reachability() {}

    /**
     * Returns the membership of a status.
     *
     * @throws QuorumException if all copies of an acknowledged write may be on members that have not answered
     */
    public static Membership check(ClusterStatus status, String operation, String store) {
        Membership now = MembershipMapper.toMembership(status.getMembership());
        List<String> unresponsive = status.getUnresponsiveList();
        List<String> down = now.members().stream()
                .filter(member ->
                        unresponsive.contains(member.id()) && !member.address().isEmpty())
                .map(Member::id)
                .toList();
        int w = now.quorum(store).w();
        if (down.size() >= w) {
            int members = now.members().size();
            throw new QuorumException(
                    operation + " " + store + " (unreachable, and may hold keys: " + String.join(", ", down) + ")",
                    Outcome.NOT_APPLIED,
                    members - w + 1,
                    members - down.size(),
                    List.of(),
                    /* writeId= */ null);
        }
        return now;
    }
}
