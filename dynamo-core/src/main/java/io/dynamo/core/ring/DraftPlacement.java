package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A placement while {@link Rebalancing} gives partitions to other members, and what it would cost. The owner of a
 * partition has copies of the ones before it as well, so another owner changes several preference lists.
 */
final class DraftPlacement {

    /** A longer walk to the replicas of a partition is cut short: the cost is an estimate. */
    private static final int WALK_MAX = 32;

    /** The cost of one step of a walk. Members and zones that take turns on the ring keep later changes cheap. */
    private static final double STEP = 0.03;

    /** The cost of a member with more or fewer copies than is fair: so much for the square of them, over its fair share. */
    private static final double UNEVEN = 0.5;

    private final int n;
    private final int[] owners;
    private final int[][] present;
    private final int[][] replicas;
    private final int[] walked;
    // By member: first those of the next placement, then those that leave.
    private final int[] zones;
    private final boolean[] isPresent;
    private final int[] lacking;
    private final int[] copies;
    private final double[] fairCopies;
    private final int staying;
    private final int zoneCount;
    private double cost;

    /**
     * Begins with the present owners.
     *
     * @param from the present placement
     * @param members the members of the next one
     * @param quotas how many partitions each of them is to own
     * @param n the number of replicas of each partition
     */
    DraftPlacement(Placement from, List<RingMember> members, int[] quotas, int n) {
        this.n = n;
        List<RingMember> all = new ArrayList<>(members);
        from.members().stream().filter(old -> !members.contains(old)).forEach(all::add);
        List<String> names = all.stream().map(RingMember::zone).distinct().toList();
        int[] indexes = from.members().stream().mapToInt(all::indexOf).toArray();
        double weights = members.stream().mapToLong(RingMember::weight).sum();
        owners = new int[from.partitions()];
        present = new int[owners.length][];
        replicas = new int[owners.length][0];
        walked = new int[owners.length];
        zones = all.stream().mapToInt(member -> names.indexOf(member.zone())).toArray();
        isPresent = new boolean[all.size()];
        lacking = Arrays.copyOf(quotas, all.size());
        copies = new int[all.size()];
        fairCopies = members.stream()
                .mapToDouble(member -> member.weight() / weights * n * owners.length)
                .toArray();
        staying = members.size();
        zoneCount = (int) Arrays.stream(zones, 0, staying).distinct().count();
        for (int partition = 0; partition < owners.length; partition++) {
            owners[partition] = indexes[from.owner(partition)];
            isPresent[owners[partition]] = true;
            lacking[owners[partition]]--;
            present[partition] = Arrays.stream(from.preferenceList(partition))
                    .limit(n)
                    .map(old -> indexes[old])
                    .toArray();
        }
        for (int partition = 0; partition < owners.length; partition++) {
            update(partition);
        }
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

    /** Returns what it would cost to give a partition to a member. The unit is one copy that moves needlessly. */
    double costOfGiving(int partition, int member) {
        int owner = owners[partition];
        cost = 0;
        give(partition, member);
        double then = cost;
        give(partition, owner);
        return then;
    }

    void give(int partition, int member) {
        add(lacking, owners[partition], 1);
        add(lacking, member, -1);
        owners[partition] = member;
        for (int back = 0; back < walked[Math.floorMod(partition - back, owners.length)]; back++) {
            update(Math.floorMod(partition - back, owners.length));
        }
    }

    private void update(int partition) {
        count(partition, -1);
        walk(partition);
        count(partition, 1);
    }

    /** Finds the first N of the preference list, in any order: a zone repeats only if there are fewer than N. */
    private void walk(int partition) {
        int[] found = new int[Math.min(n, staying)];
        int repeats = found.length - zoneCount;
        int filled = 0;
        int step = 0;
        for (; step < Math.min(WALK_MAX, owners.length) && filled < found.length; step++) {
            int owner = owners[(partition + step) % owners.length];
            boolean isNew = true;
            boolean isNewZone = true;
            for (int i = 0; i < filled; i++) {
                isNew &= found[i] != owner;
                isNewZone &= zones[found[i]] != zones[owner];
            }
            if (isNewZone || (isNew && repeats > 0)) {
                repeats -= isNewZone ? 0 : 1;
                found[filled++] = owner;
            }
        }
        walked[partition] = step;
        replicas[partition] = filled == found.length ? found : Arrays.copyOf(found, filled);
    }

    /** A copy moves needlessly if it neither goes to a new member nor comes from one that leaves. */
    private void count(int partition, int sign) {
        int gained = 0;
        for (int member : replicas[partition]) {
            add(copies, member, sign);
            gained += isPresent[member] && !contains(present[partition], member) ? 1 : 0;
        }
        int lost = 0;
        for (int member : present[partition]) {
            lost += member < staying && !contains(replicas[partition], member) ? 1 : 0;
        }
        cost += sign * (Math.min(gained, lost) + STEP * walked[partition]);
    }

    private void add(int[] counts, int member, int more) {
        cost -= unevenness(member);
        counts[member] += more;
        cost += unevenness(member);
    }

    /** Returns how far from its fair share of the copies a member will be, once it has its quota. */
    private double unevenness(int member) {
        if (member >= staying) {
            return 0;
        }
        double off = copies[member] + n * lacking[member] - fairCopies[member];
        return UNEVEN * off * off / fairCopies[member];
    }

    private static boolean contains(int[] members, int member) {
        for (int one : members) {
            if (one == member) {
                return true;
            }
        }
        return false;
    }
}
