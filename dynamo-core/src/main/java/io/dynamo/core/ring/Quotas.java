package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes each member's <em>quota</em>: the number of partitions that it is to own. Quotas are proportional to
 * weights, and at least 1. They are rounded down, and the partitions left over go to the members with the largest
 * remainders.
 */
final class Quotas {

    /**
     * A member's weight, and what it holds before the change; 0 partitions and 0 surplus for a new member.
     *
     * @param partitions the number of partitions that it owns
     * @param surplus how many more copies it stores than the N per owned partition that are expected; breaks ties
     * @param limit the maximum number of partitions that it may own afterwards
     */
    private record Claim(int weight, int partitions, int surplus, int limit) {}

    private Quotas() {}

    static int[] forNewCluster(List<RingMember> members, int partitions) {
        return divide(
                members.stream()
                        .map(member -> new Claim(member.weight(), 0, 0, partitions))
                        .toList(),
                partitions);
    }

    /** Divides the partitions, but caps each member at its limit if the others can take the excess. */
    private static int[] divideWithinLimits(List<Claim> members, int partitions) {
        int[] quotas = divide(members, partitions);
        int capped = IntStream.range(0, quotas.length)
                .filter(i -> quotas[i] > members.get(i).limit())
                .findFirst()
                .orElse(-1);
        if (capped < 0 || members.stream().mapToLong(Claim::limit).sum() < partitions) {
            return quotas;
        }
        // Fix the first member that exceeds its limit at that limit, and divide the rest among the others.
        List<Claim> others = new ArrayList<>(members);
        int limit = others.remove(capped).limit();
        int[] rest = divideWithinLimits(others, partitions - limit);
        Arrays.setAll(quotas, i -> i == capped ? limit : rest[i < capped ? i : i - 1]);
        return quotas;
    }

    /**
     * Divides the partitions by weight. If remainders are equal, a leftover partition goes to a member that currently
     * owns more than its quota, so that less data moves, and then to the one with the smallest surplus.
     */
    private static int[] divide(List<Claim> members, int partitions) {
        long total = members.stream().mapToLong(Claim::weight).sum();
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
                .thenComparingInt(i -> Integer.signum(members.get(i).partitions() - quotas[i]))
                .thenComparingInt(i -> -members.get(i).surplus());
        for (; left > 0; left--) {
            int most = IntStream.range(0, quotas.length).boxed().max(byClaim).orElseThrow();
            quotas[most]++;
            remainders[most] -= total;
        }
        // Raising small quotas to 1 may have handed out too many partitions: take them back from the weakest claims.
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
     * Returns the quotas after a membership change. It divides the partitions first among the zones, in proportion to
     * their wanted shares, and then within each zone among its members.
     *
     * @param members the members of the next placement
     * @param fraction interpolates each zone's share between its current one (0) and the one by weight (1)
     * @param limit a member gets no more partitions once it owns this many
     */
    static int[] byZone(Placement from, List<RingMember> members, int n, double fraction, int limit) {
        List<Claim> claims = claims(from, members, n, limit);
        int[] quotas = divideWithinLimits(claims, from.partitions());
        List<String> names = members.stream().map(RingMember::zone).distinct().toList();
        int[][] zones = names.stream()
                .map(name -> IntStream.range(0, members.size())
                        .filter(member -> members.get(member).zone().equals(name))
                        .toArray())
                .toArray(int[][]::new);
        // Each member is guaranteed one partition, and "wanted" is what a zone should get beyond those. A zone that
        // has no more partitions than members so far, such as a new one, aims directly at its exact share by weight.
        double[] wanted = new double[zones.length];
        for (int zone = 0; zone < zones.length; zone++) {
            int exact = Arrays.stream(zones[zone]).map(member -> quotas[member]).sum();
            long held = partitionsInZone(from, names.get(zone));
            wanted[zone] = (held <= zones[zone].length ? exact : held + fraction * (exact - held)) - zones[zone].length;
        }
        int left = from.partitions() - members.size();
        for (int zone = 0; zone < zones.length; zone++) {
            int[] inZone = zones[zone];
            double rest = Arrays.stream(wanted, zone, zones.length).sum();
            int more = rest == 0 ? left : (int) Math.round(left * wanted[zone] / rest);
            left -= more;
            int[] shares = divideWithinLimits(
                    Arrays.stream(inZone).mapToObj(claims::get).toList(), inZone.length + more);
            for (int i = 0; i < inZone.length; i++) {
                quotas[inZone[i]] = shares[i];
            }
        }
        return quotas;
    }

    private static List<Claim> claims(Placement from, List<RingMember> members, int n, int limit) {
        int[] owned = from.copyCounts(1);
        int[] copies = from.copyCounts(n);
        return members.stream()
                .map(member -> {
                    int i = from.members().indexOf(member);
                    return i < 0
                            ? new Claim(member.weight(), 0, 0, limit)
                            : new Claim(member.weight(), owned[i], copies[i] - n * owned[i], Math.max(limit, owned[i]));
                })
                .toList();
    }

    private static long partitionsInZone(Placement placement, String zone) {
        return IntStream.range(0, placement.partitions())
                .filter(partition -> placement
                        .members()
                        .get(placement.owner(partition))
                        .zone()
                        .equals(zone))
                .count();
    }
}
