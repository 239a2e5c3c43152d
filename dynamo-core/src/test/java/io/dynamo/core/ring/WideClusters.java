package io.dynamo.core.ring;

import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Phase;
import java.util.List;

/** Creates clusters of many members, of which few own partitions: preference lists of all members would fill memory. */
public final class WideClusters {

    private WideClusters() {}

    /**
     * Returns the state after a first change.
     *
     * @param members the members, sorted by id
     * @param owners how many of them own partitions, from the first
     * @param partitions the number of partitions
     */
    public static ClusterState of(List<Member> members, int owners, int partitions) {
        List<RingMember> onRing =
                members.stream().limit(owners).map(Member::toRingMember).toList();
        return new ClusterState(
                ClusterIdentity.NONE, 3, 1, Phase.STABLE, members, Placement.of(onRing, partitions), null);
    }
}
