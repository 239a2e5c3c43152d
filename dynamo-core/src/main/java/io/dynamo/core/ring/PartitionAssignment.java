package io.dynamo.core.ring;

import java.util.Arrays;
import java.util.List;

/**
 * Assigns the partitions of a new cluster to its members, in proportion to their weights (Dynamo §6.2, strategy 3).
 *
 * <p>Partitions are assigned in ring order. Each goes to the zone, and in it to the member, that is furthest below its
 * share. So a member's partitions are spread evenly, and every stretch of the ring has all zones. If several members
 * are about equally far below their shares, the one that has been near the current neighbours least often gets it. So
 * the load of a failed node falls on many others (P15).
 */
final class PartitionAssignment {

    // A member's partitions keep this distance where shares allow it: then N = 5 consecutive partitions have distinct
    // owners.
    private static final int APART = 4;
    private static final long REPEATED = 1L << 32;

    private final int[] owners;
    private final int[] quotas;
    private final int[] given;
    private final int[] zoneOf;
    private final int[] zoneQuotas;
    private final int[] zoneGiven;
    // How often two members own partitions within that distance of each other.
    private final int[][] near;

    private PartitionAssignment(List<RingMember> members, int partitions) {
        int count = members.size();
        owners = new int[partitions];
        quotas = Quotas.of(members, partitions);
        given = new int[count];
        List<String> zones = members.stream().map(RingMember::zone).distinct().toList();
        zoneOf = members.stream().mapToInt(m -> zones.indexOf(m.zone())).toArray();
        zoneQuotas = new int[zones.size()];
        zoneGiven = new int[zones.size()];
        for (int i = 0; i < count; i++) {
            zoneQuotas[zoneOf[i]] += quotas[i];
        }
        near = new int[count][count];
    }

    /**
     * Assigns all partitions. Each member gets at least one; otherwise shares differ from exact ones by less than one
     * partition.
     *
     * @return the index of the owner, by partition
     */
    static int[] deal(List<RingMember> members, int partitions) {
        PartitionAssignment partitionAssignment = new PartitionAssignment(members, partitions);
        Arrays.fill(partitionAssignment.owners, -1);
        for (int partition = 0; partition < partitions; partition++) {
            partitionAssignment.give(
                    partition, partitionAssignment.memberOf(partitionAssignment.nextZone(), partition));
        }
        return partitionAssignment.owners;
    }

    private void give(int partition, int member) {
        for (int distance = -APART; distance <= APART; distance++) {
            int neighbour = ownerAt(partition + distance);
            if (neighbour >= 0) {
                near[member][neighbour]++;
                near[neighbour][member]++;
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

    private int memberOf(int zone, int partition) {
        int mostDue = -1;
        for (int i = 0; i < quotas.length; i++) {
            if (isOpen(i, zone) && (mostDue < 0 || isDueBefore(i, mostDue, given, quotas))) {
                mostDue = i;
            }
        }
        int best = mostDue;
        long leastCrowded = Long.MAX_VALUE;
        for (int i = 0; i < quotas.length; i++) {
            if (isOpen(i, zone) && isDueBeforeEndOf(mostDue, i)) {
                long crowded = crowding(i, partition);
                if (crowded < leastCrowded) {
                    best = i;
                    leastCrowded = crowded;
                }
            }
        }
        return best;
    }

    private boolean isOpen(int member, int zone) {
        return zoneOf[member] == zone && given[member] < quotas[member];
    }

    /**
     * Returns whether the next partition of one member is due at an earlier point of the ring than that of the other.
     */
    private static boolean isDueBefore(int a, int b, int[] given, int[] quotas) {
        return due(a, given) * quotas[b] < due(b, given) * quotas[a];
    }

    /** Returns whether a member is due before the end of the stretch in which another must get its next partition. */
    private boolean isDueBeforeEndOf(int other, int member) {
        long end = 2L * quotas.length * (given[other] + 1);
        return due(member, given) * quotas[other] < end * quotas[member];
    }

    /**
     * Returns the point of the ring at which the next partition is due. There is one in each stretch of 1/quota of the
     * ring. Each member has another offset in its stretches: otherwise members with small shares would be adjacent. The
     * unit is a stretch / (2 * number of members).
     */
    private static long due(int index, int[] given) {
        return 2L * given.length * given[index] + 2L * index + 1;
    }

    /** Returns how badly a member fits here: it owns a partition nearby, or it was often near the same members. */
    private long crowding(int member, int partition) {
        long crowding = 0;
        for (int distance = -APART; distance <= APART; distance++) {
            int neighbour = ownerAt(partition + distance);
            if (neighbour == member) {
                crowding += REPEATED * (APART + 1 - Math.abs(distance));
            } else if (neighbour >= 0) {
                crowding += near[member][neighbour];
            }
        }
        return crowding;
    }

    /** Returns the owner of a partition, counted around the ring; -1 if there is none yet. */
    private int ownerAt(int partition) {
        return owners[Math.floorMod(partition, owners.length)];
    }
}
