package io.dynamo.core.ring;

import java.util.Arrays;
import java.util.List;

/**
 * Tracks the replicas of a {@link DraftPlacement} for one N, and computes the cost of reassigning a partition. The
 * replicas of a partition are found by a <em>walk</em> clockwise along the ring, so a new owner also changes the
 * replicas of the preceding partitions. The cost is the sum of three penalties:
 *
 * <ul>
 *   <li>copies that move needlessly, that is, between two members that both stay;
 *   <li>members that hold more or fewer copies than their weights call for;
 *   <li>long walks, which occur where neighbouring partitions have the same owner or zone.
 * </ul>
 */
final class DraftReplicas {

    /** The maximum number of partitions that a walk visits. This bounds the work, but makes the cost an estimate. */
    private static final int WALK_MAX = 32;

    /** The cost of one step of a walk. Short walks keep later changes cheap. */
    private static final double STEP_COST = 0.03;

    /** The weight of the penalty for a member's deviation from its fair share of the copies. */
    private static final double UNEVENNESS_COST = 0.5;

    private final int n;
    private final int needlessMoveCost;
    // These four arrays are indexed by partition. Owners and replicas are member indexes.
    private final int[] owners;
    private final int[][] originalReplicas;
    private final int[][] replicas;
    private final int[] walkLengths;
    // The remaining arrays are indexed by member: first those of the next placement, then those that leave.
    private final int[] zones;
    private final boolean[] isExistingMember;
    // The copies that a member is expected to hold: those that it has, plus N per partition that it still lacks.
    private final int[] copies;
    private final double[] fairCopies;
    private final int nextMemberCount;
    private final int zoneCount;
    private double cost; // accumulated during one call of onOwnerChanged

    /**
     * Begins with the current owners.
     *
     * @param all the members of the next placement, and then those that leave
     * @param staying the number of members of the next placement
     * @param owners the index of the owner, by partition; the draft changes it, and then calls {@link #onOwnerChanged}
     * @param lacking how many partitions each member must still get to reach its quota (its target number)
     * @param needless the cost of a copy that moves needlessly
     */
    DraftReplicas(Placement from, List<RingMember> all, int staying, int[] owners, int[] lacking, int n, int needless) {
        this.needlessMoveCost = needless;
        this.n = n;
        this.owners = owners;
        this.nextMemberCount = staying;
        List<RingMember> members = all.subList(0, staying);
        List<String> names = all.stream().map(RingMember::zone).distinct().toList();
        int[] indexes = from.members().stream().mapToInt(all::indexOf).toArray();
        double weights = members.stream().mapToLong(RingMember::weight).sum();
        originalReplicas = new int[owners.length][];
        replicas = new int[owners.length][0];
        walkLengths = new int[owners.length];
        zones = all.stream().mapToInt(member -> names.indexOf(member.zone())).toArray();
        isExistingMember = new boolean[all.size()];
        copies = Arrays.stream(lacking).map(partitions -> n * partitions).toArray();
        fairCopies = members.stream()
                .mapToDouble(member -> member.weight() / weights * n * owners.length)
                .toArray();
        zoneCount = (int) Arrays.stream(zones, 0, staying).distinct().count();
        for (int partition = 0; partition < owners.length; partition++) {
            isExistingMember[owners[partition]] = true;
            originalReplicas[partition] = Arrays.stream(from.preferenceList(partition))
                    .limit(n)
                    .map(old -> indexes[old])
                    .toArray();
        }
        for (int partition = 0; partition < owners.length; partition++) {
            recomputeReplicas(partition);
        }
    }

    /** Updates the replicas after a partition has changed its owner, and returns the cost. */
    double onOwnerChanged(int partition, int former) {
        cost = 0;
        // The former owner now lacks one more partition, and the new owner one fewer; see the field "copies".
        addCopies(former, n);
        addCopies(owners[partition], -n);
        // Recompute this partition, and each preceding one whose walk reaches it.
        for (int back = 0; back < walkLengths[Math.floorMod(partition - back, owners.length)]; back++) {
            recomputeReplicas(Math.floorMod(partition - back, owners.length));
        }
        return cost;
    }

    private void recomputeReplicas(int partition) {
        addToTotals(partition, -1);
        walk(partition);
        addToTotals(partition, 1);
    }

    /** Finds the first N members of the preference list, unordered. A zone repeats only if there are under N zones. */
    private void walk(int partition) {
        int[] found = new int[Math.min(n, nextMemberCount)];
        int repeats = found.length - zoneCount; // how many replicas must share a zone with another one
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
        walkLengths[partition] = step;
        replicas[partition] = filled == found.length ? found : Arrays.copyOf(found, filled);
    }

    /** Adds a partition's replicas to the copy counts and the cost (sign 1), or subtracts them (sign -1). */
    private void addToTotals(int partition, int sign) {
        int gained = 0;
        for (int member : replicas[partition]) {
            addCopies(member, sign);
            gained += isExistingMember[member] && !contains(originalReplicas[partition], member) ? 1 : 0;
        }
        int lost = 0;
        for (int member : originalReplicas[partition]) {
            lost += member < nextMemberCount && !contains(replicas[partition], member) ? 1 : 0;
        }
        // A move is needless if one existing member gains a copy while another, which stays, loses one.
        cost += sign * (needlessMoveCost * Math.min(gained, lost) + STEP_COST * walkLengths[partition]);
    }

    private void addCopies(int member, int more) {
        cost -= unevenness(member);
        copies[member] += more;
        cost += unevenness(member);
    }

    /** Returns the penalty for the gap between the expected and the fair copies of a member; 0 if it leaves. */
    private double unevenness(int member) {
        if (member >= nextMemberCount) {
            return 0;
        }
        double off = copies[member] - fairCopies[member];
        return UNEVENNESS_COST * off * off / fairCopies[member];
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
