package io.dynamo.core.ring;

import java.util.Arrays;
import java.util.List;

/**
 * Assigns the partitions of a new cluster to its members, in proportion to their weights (Dynamo §6.2, strategy 3).
 *
 * <p>Each member and zone has a {@linkplain Quotas quota} of partitions. To spread them evenly, the ring is cut into
 * that many equal <em>stretches</em>, and one partition is <em>due</em> in each. For example, a quota of 4 means one
 * partition in each quarter of the ring. Each partition, in ring order, is assigned in three steps:
 *
 * <ol>
 *   <li>Choose the zone whose next partition is due first.
 *   <li>In that zone, find the member that is due first. All members due before its stretch ends are candidates.
 *   <li>Choose the candidate that has least often been near the owners of the neighbouring partitions. With varied
 *       neighbours, the load of a failed node falls on many others.
 * </ol>
 */
final class PartitionAssignment {

    // Partitions up to this far apart are neighbours, and get different owners if possible. That suffices for N = 5.
    private static final int MIN_DISTANCE = 4;
    /** The penalty for owning a neighbouring partition. It outweighs any sum of {@code neighbourCounts}. */
    private static final long SAME_OWNER_PENALTY = 1L << 32;

    private final int[] owners;
    private final int[] quotas;
    private final int[] given; // by member: the number of partitions assigned so far
    private final int[] zoneOf;
    private final int[] zoneQuotas;
    private final int[] zoneGiven;
    // How often two members own neighbouring partitions.
    private final int[][] neighbourCounts;

    private PartitionAssignment(List<RingMember> members, int partitions) {
        int count = members.size();
        owners = new int[partitions];
        quotas = Quotas.forNewCluster(members, partitions);
        given = new int[count];
        List<String> zones = members.stream().map(RingMember::zone).distinct().toList();
        zoneOf = members.stream().mapToInt(m -> zones.indexOf(m.zone())).toArray();
        zoneQuotas = new int[zones.size()];
        zoneGiven = new int[zones.size()];
        for (int i = 0; i < count; i++) {
            zoneQuotas[zoneOf[i]] += quotas[i];
        }
        neighbourCounts = new int[count][count];
    }

    /**
     * Assigns all partitions. Each member gets at least one; otherwise shares differ from exact ones by less than one
     * partition.
     *
     * @return the index of the owner, by partition
     */
    static int[] assign(List<RingMember> members, int partitions) {
        PartitionAssignment assignment = new PartitionAssignment(members, partitions);
        Arrays.fill(assignment.owners, -1);
        for (int partition = 0; partition < partitions; partition++) {
            assignment.give(partition, assignment.nextMember(assignment.nextZone(), partition));
        }
        return assignment.owners;
    }

    private void give(int partition, int member) {
        for (int distance = -MIN_DISTANCE; distance <= MIN_DISTANCE; distance++) {
            int neighbour = ownerAt(partition + distance);
            if (neighbour >= 0) {
                neighbourCounts[member][neighbour]++;
                neighbourCounts[neighbour][member]++;
            }
        }
        owners[partition] = member;
        given[member]++;
        zoneGiven[zoneOf[member]]++;
    }

    private int nextZone() {
        int next = -1;
        for (int zone = 0; zone < zoneQuotas.length; zone++) {
            if (zoneGiven[zone] < zoneQuotas[zone] && (next < 0 || isDueBefore(zone, next, zoneGiven, zoneQuotas))) {
                next = zone;
            }
        }
        return next;
    }

    private int nextMember(int zone, int partition) {
        int mostDue = -1;
        for (int i = 0; i < quotas.length; i++) {
            if (canTakePartition(i, zone) && (mostDue < 0 || isDueBefore(i, mostDue, given, quotas))) {
                mostDue = i;
            }
        }
        int best = mostDue;
        long leastCrowded = Long.MAX_VALUE;
        for (int i = 0; i < quotas.length; i++) {
            if (canTakePartition(i, zone) && isDueBeforeEndOf(mostDue, i)) {
                long crowded = crowding(i, partition);
                if (crowded < leastCrowded) {
                    best = i;
                    leastCrowded = crowded;
                }
            }
        }
        return best;
    }

    private boolean canTakePartition(int member, int zone) {
        return zoneOf[member] == zone && given[member] < quotas[member];
    }

    /** Returns whether {@code a} is due before {@code b}. It compares {@code duePoint / quota}, cross-multiplied. */
    private static boolean isDueBefore(int a, int b, int[] given, int[] quotas) {
        return duePoint(a, given) * quotas[b] < duePoint(b, given) * quotas[a];
    }

    /** Returns whether {@code member} is due before the current stretch of {@code other} ends. */
    private boolean isDueBeforeEndOf(int other, int member) {
        long end = 2L * quotas.length * (given[other] + 1); // in the unit of duePoint
        return duePoint(member, given) * quotas[other] < end * quotas[member];
    }

    /**
     * Returns where the next partition of a member (or zone) is due. With M members, that is {@code given[index]} whole
     * stretches plus {@code (index + 0.5) / M} of a stretch; this offset keeps members from being due at the same
     * point. The result is multiplied by 2M to make it an integer.
     */
    private static long duePoint(int index, int[] given) {
        return 2L * given.length * given[index] + 2L * index + 1;
    }

    /** Returns a penalty that grows if the member owns a neighbouring partition, or has often had these neighbours. */
    private long crowding(int member, int partition) {
        long crowding = 0;
        for (int distance = -MIN_DISTANCE; distance <= MIN_DISTANCE; distance++) {
            int neighbour = ownerAt(partition + distance);
            if (neighbour == member) {
                crowding += SAME_OWNER_PENALTY * (MIN_DISTANCE + 1 - Math.abs(distance));
            } else if (neighbour >= 0) {
                crowding += neighbourCounts[member][neighbour];
            }
        }
        return crowding;
    }

    /** Returns the owner of a partition, counted around the ring; -1 if there is none yet. */
    private int ownerAt(int partition) {
        return owners[Math.floorMod(partition, owners.length)];
    }
}
