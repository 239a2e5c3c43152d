package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Holds the placement that {@link Rebalancing} is building, and its cost for all N in use. */
final class DraftPlacement {

    private final int[] owners;
    // By member: first those of the next placement, then those that leave.
    private final int[] lacking;
    private final int staying;
    private final List<DraftReplicas> replicas;

    /**
     * Begins with the current owners.
     *
     * @param members the members of the next placement
     * @param quotas how many partitions each of them is to own
     * @param ns each N that a store has
     */
    DraftPlacement(Placement from, List<RingMember> members, int[] quotas, List<Integer> ns) {
        List<RingMember> all = new ArrayList<>(members);
        from.members().stream().filter(old -> !members.contains(old)).forEach(all::add);
        int[] indexes = from.members().stream().mapToInt(all::indexOf).toArray();
        owners = new int[from.partitions()];
        lacking = Arrays.copyOf(quotas, all.size());
        staying = members.size();
        for (int partition = 0; partition < owners.length; partition++) {
            owners[partition] = indexes[from.owner(partition)];
            lacking[owners[partition]]--;
        }
        // Walks and uneven copies add up over all N, but one N alone can move too many copies, so that is weighted
        // more.
        replicas = ns.stream()
                .map(n -> new DraftReplicas(from, all, staying, owners, lacking, n, ns.size()))
                .toList();
    }

    /** Returns the index of the owner, by partition; not to be changed. */
    int[] owners() {
        return owners;
    }

    /** Returns the member that lacks most partitions; -1 if none lacks any. */
    int neediest() {
        int neediest = 0;
        for (int member = 1; member < staying; member++) {
            neediest = lacking[member] > lacking[neediest] ? member : neediest;
        }
        return lacking[neediest] > 0 ? neediest : -1;
    }

    /** Returns whether the owner of a partition has more than its quota. */
    boolean isSpare(int partition) {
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
            cost += ofOneN.follow(partition, former);
        }
        return cost;
    }
}
