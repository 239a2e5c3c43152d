package io.dynamo.core.ring;

import java.util.Arrays;
import java.util.List;

/**
 * Tracks the replicas of a {@link DraftPlacement} for one N, and what they cost. The owner of a partition has copies of
 * the ones before it as well, so reassigning it changes several preference lists.
 */
final class DraftReplicas {

    /** A longer walk to the replicas of a partition is cut short: the cost is an estimate. */
    private static final int WALK_MAX = 32;

    /** The cost of one step of a walk. Members and zones that take turns on the ring keep later changes cheap. */
    private static final double STEP = 0.03;

    /**
     * The cost of a member with more or fewer copies than is fair: this factor times the squared difference, divided by
     * its fair share.
     */
    private static final double UNEVEN = 0.5;

    private final int n;
    private final int needless;
    private final int[] owners;
    private final int[][] current;
    private final int[][] replicas;
    private final int[] walked;
    // By member: first those of the next placement, then those that leave.
    private final int[] zones;
    private final boolean[] isPresent;
    // The copies of a member, and N for each partition that it lacks.
    private final int[] copies;
    private final double[] fairCopies;
    private final int staying;
    private final int zoneCount;
    private double cost;

    /**
     * Begins with the current owners.
     *
     * @param all the members of the next placement, and then those that leave
     * @param staying the number of members of the next placement
     * @param owners the index of the owner, by partition; the draft changes it, and then calls {@link #follow}
     * @param lacking how many partitions each member still has to get
     * @param needless the cost of a copy that moves needlessly
     */
    DraftReplicas(Placement from, List<RingMember> all, int staying, int[] owners, int[] lacking, int n, int needless) {
        this.needless = needless;
        this.n = n;
        this.owners = owners;
        this.staying = staying;
        List<RingMember> members = all.subList(0, staying);
        List<String> names = all.stream().map(RingMember::zone).distinct().toList();
        int[] indexes = from.members().stream().mapToInt(all::indexOf).toArray();
        double weights = members.stream().mapToLong(RingMember::weight).sum();
        current = new int[owners.length][];
        replicas = new int[owners.length][0];
        walked = new int[owners.length];
        zones = all.stream().mapToInt(member -> names.indexOf(member.zone())).toArray();
        isPresent = new boolean[all.size()];
        copies = Arrays.stream(lacking).map(partitions -> n * partitions).toArray();
        fairCopies = members.stream()
                .mapToDouble(member -> member.weight() / weights * n * owners.length)
                .toArray();
        zoneCount = (int) Arrays.stream(zones, 0, staying).distinct().count();
        for (int partition = 0; partition < owners.length; partition++) {
            isPresent[owners[partition]] = true;
            current[partition] = Arrays.stream(from.preferenceList(partition))
                    .limit(n)
                    .map(old -> indexes[old])
                    .toArray();
        }
        for (int partition = 0; partition < owners.length; partition++) {
            update(partition);
        }
    }

    /** Updates the replicas after a partition has changed its owner, and returns the cost. */
    double follow(int partition, int former) {
        cost = 0;
        addCopies(former, n);
        addCopies(owners[partition], -n);
        for (int back = 0; back < walked[Math.floorMod(partition - back, owners.length)]; back++) {
            update(Math.floorMod(partition - back, owners.length));
        }
        return cost;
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
            addCopies(member, sign);
            gained += isPresent[member] && !contains(current[partition], member) ? 1 : 0;
        }
        int lost = 0;
        for (int member : current[partition]) {
            lost += member < staying && !contains(replicas[partition], member) ? 1 : 0;
        }
        cost += sign * (needless * Math.min(gained, lost) + STEP * walked[partition]);
    }

    private void addCopies(int member, int more) {
        cost -= unevenness(member);
        copies[member] += more;
        cost += unevenness(member);
    }

    /** Returns how far from its fair share of the copies a member will be, once it has its quota. */
    private double unevenness(int member) {
        if (member >= staying) {
            return 0;
        }
        double off = copies[member] - fairCopies[member];
        return UNEVEN * off * off / fairCopies[member];
    }

    static boolean contains(int[] members, int member) {
        for (int one : members) {
            if (one == member) {
                return true;
            }
        }
        return false;
    }
}
