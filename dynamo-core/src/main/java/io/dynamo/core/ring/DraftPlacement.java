package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Holds the partition owners while {@link Rebalancing} reassigns them, and computes the cost of each reassignment. The
 * cost is a score for moved copies and uneven load; lower is better. Each member has a {@linkplain Quotas quota}.
 * Members are identified by index: first those of the next placement, then leaving ones.
 */
final class DraftPlacement {

    private final int[] owners;
    // By member: its quota minus the partitions that it owns; negative if it owns too many.
    private final int[] lacking;
    private final int nextMemberCount;
    private final List<DraftReplicas> replicas;

    /**
     * Begins with the current owners.
     *
     * @param members the members of the next placement
     * @param quotas how many partitions each of them is to own
     * @param ns the distinct values of N that the stores use
     */
    DraftPlacement(Placement from, List<RingMember> members, int[] quotas, List<Integer> ns) {
        List<RingMember> all = new ArrayList<>(members);
        from.members().stream().filter(old -> !members.contains(old)).forEach(all::add);
        int[] indexes = from.members().stream().mapToInt(all::indexOf).toArray();
        owners = new int[from.partitions()];
        lacking = Arrays.copyOf(quotas, all.size());
        nextMemberCount = members.size();
        for (int partition = 0; partition < owners.length; partition++) {
            owners[partition] = indexes[from.owner(partition)];
            lacking[owners[partition]]--;
        }
        // Costs are summed over all values of N, but needless moves must stay rare for each single N. So that the sum
        // of the other costs does not outweigh it, a needless move costs as much as there are values of N.
        replicas = ns.stream()
                .map(n -> new DraftReplicas(from, all, nextMemberCount, owners, lacking, n, ns.size()))
                .toList();
    }

    /** Returns the index of the owner of each partition. The caller must not modify the array. */
    int[] owners() {
        return owners;
    }

    /** Returns the member that lacks most partitions; -1 if none lacks any. */
    int memberWithLargestDeficit() {
        int neediest = 0;
        for (int member = 1; member < nextMemberCount; member++) {
            neediest = lacking[member] > lacking[neediest] ? member : neediest;
        }
        return lacking[neediest] > 0 ? neediest : -1;
    }

    /** Returns whether the owner of a partition has more than its quota. */
    boolean isSurplus(int partition) {
        return lacking[owners[partition]] < 0;
    }

    /** Returns what it would cost to give a partition to a member. */
    double costOfGiving(int partition, int member) {
        int owner = owners[partition];
        double cost = give(partition, member);
        give(partition, owner);
        return cost;
    }

    /** Gives a partition to a member, and returns the cost. */
    double give(int partition, int member) {
        int former = owners[partition];
        lacking[former]++;
        lacking[member]--;
        owners[partition] = member;
        double cost = 0;
        for (DraftReplicas ofOneN : replicas) {
            cost += ofOneN.onOwnerChanged(partition, former);
        }
        return cost;
    }
}
