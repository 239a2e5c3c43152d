package io.dynamo.core.ring;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Computes how many partitions each member gets: shares by largest remainder, and at least one each. */
final class Quotas {

    /** With N = 3, each of so many zones has a copy of everything, however many partitions its members get. */
    private static final int FEW_ZONES = 3;

    private Quotas() {}

    static int[] of(List<RingMember> members, int partitions) {
        return of(members, partitions, new int[members.size()]);
    }

    /**
     * Computes the quotas of members that have partitions already. If several have the same claim to one more, the one
     * that has it keeps it.
     */
    static int[] of(List<RingMember> members, int partitions, int[] present) {
        long total = members.stream().mapToLong(RingMember::weight).sum();
        int[] quotas = new int[members.size()];
        long[] remainders = new long[members.size()];
        int left = partitions;
        for (int i = 0; i < quotas.length; i++) {
            long exact = (long) partitions * members.get(i).weight();
            quotas[i] = (int) Math.max(1, exact / total);
            remainders[i] = exact - quotas[i] * total;
            left -= quotas[i];
        }
        Comparator<Integer> byClaim = Comparator.<Integer>comparingLong(i -> remainders[i])
                .thenComparingInt(i -> Integer.signum(present[i] - quotas[i]));
        for (; left > 0; left--) {
            int most = IntStream.range(0, quotas.length).boxed().max(byClaim).orElseThrow();
            quotas[most]++;
            remainders[most] -= total;
        }
        for (; left < 0; left++) {
            int least = IntStream.range(0, quotas.length)
                    .boxed()
                    .filter(i -> quotas[i] > 1)
                    .min(byClaim)
                    .orElseThrow();
            quotas[least]--;
            remainders[least] += total;
        }
        return quotas;
    }

    /**
     * Leaves each zone the partitions that it has, and divides these among its members. If a zone has too many or too few
     * by a member's share, the quotas do not depend on zones. Few zones with equal parts may be off by two shares, so
     * that a member of the smallest one can leave without moving copies in the others.
     *
     * @param zones the zone of the present owner, by partition
     * @param present how many partitions each member has
     */
    static int[] keepingZones(List<RingMember> members, List<String> zones, int[] present) {
        int[] exact = of(members, zones.size(), present);
        int[] quotas = new int[exact.length];
        int divided = 0;
        List<String> names = members.stream().map(RingMember::zone).distinct().toList();
        for (String zone : names) {
            int[] inZone = IntStream.range(0, exact.length)
                    .filter(member -> members.get(member).zone().equals(zone))
                    .toArray();
            int kept = Collections.frequency(zones, zone);
            int share = Arrays.stream(inZone).map(member -> exact[member]).sum();
            boolean isEqualPart =
                    names.size() <= FEW_ZONES && Math.abs(kept - zones.size() / names.size()) <= inZone.length;
            int sharesOffMax = isEqualPart ? 2 : 1;
            if (kept < inZone.length || (Math.abs(kept - share) + 1) * members.size() > sharesOffMax * zones.size()) {
                return exact;
            }
            int[] shares = of(
                    Arrays.stream(inZone).mapToObj(members::get).toList(),
                    kept,
                    Arrays.stream(inZone).map(member -> present[member]).toArray());
            for (int i = 0; i < inZone.length; i++) {
                quotas[inZone[i]] = shares[i];
            }
            divided += kept;
        }
        return divided == zones.size() ? quotas : exact;
    }
}
