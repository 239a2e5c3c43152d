package io.dynamo.core.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Computes how many partitions each member gets: shares by largest remainder, and at least one each. */
final class Quotas {

    /**
     * A member's holdings before a change.
     *
     * @param partitions those that it owns
     * @param surplus its copies beyond N for each of these
     * @param limit the maximum number of partitions that it may own afterwards
     */
    private record Claim(int weight, int partitions, int surplus, int limit) {}

    private Quotas() {}

    static int[] of(List<RingMember> members, int partitions) {
        return divide(
                members.stream()
                        .map(member -> new Claim(member.weight(), 0, 0, partitions))
                        .toList(),
                partitions);
    }

    /** A member whose share is above its limit leaves the rest to the others, as far as they can take it. */
    private static int[] divideWithinLimits(List<Claim> members, int partitions) {
        int[] quotas = divide(members, partitions);
        int full = IntStream.range(0, quotas.length)
                .filter(i -> quotas[i] > members.get(i).limit())
                .findFirst()
                .orElse(-1);
        if (full < 0 || members.stream().mapToLong(Claim::limit).sum() < partitions) {
            return quotas;
        }
        List<Claim> others = new ArrayList<>(members);
        int limit = others.remove(full).limit();
        int[] rest = divideWithinLimits(others, partitions - limit);
        Arrays.setAll(quotas, i -> i == full ? limit : rest[i < full ? i : i - 1]);
        return quotas;
    }

    /**
     * If several members have the same claim to one more partition, a member that already has it keeps it, starting
     * with the one that has the fewest copies.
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
     * Divides the partitions among the zones, and those of each zone among its members. A zone that comes or goes changes
     * the shares of all others in proportion.
     *
     * @param members the members of the next placement
     * @param part how far the zones go from their current shares (0) to those by weight (1)
     * @param limit a member gets no more partitions once it owns this many
     */
    static int[] byZone(Placement from, List<RingMember> members, int n, double part, int limit) {
        List<Claim> claims = claims(from, members, n, limit);
        int[] quotas = divideWithinLimits(claims, from.partitions());
        List<String> names = members.stream().map(RingMember::zone).distinct().toList();
        int[][] zones = names.stream()
                .map(name -> IntStream.range(0, members.size())
                        .filter(member -> members.get(member).zone().equals(name))
                        .toArray())
                .toArray(int[][]::new);
        // Each member is guaranteed one partition; the rest are divided among the zones.
        double[] wanted = new double[zones.length];
        for (int zone = 0; zone < zones.length; zone++) {
            int exact = Arrays.stream(zones[zone]).map(member -> quotas[member]).sum();
            long kept = share(from, names.get(zone));
            wanted[zone] = (kept <= zones[zone].length ? exact : kept + part * (exact - kept)) - zones[zone].length;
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
        int[] owned = from.copies(1);
        int[] copies = from.copies(n);
        return members.stream()
                .map(member -> {
                    int i = from.members().indexOf(member);
                    return i < 0
                            ? new Claim(member.weight(), 0, 0, limit)
                            : new Claim(member.weight(), owned[i], copies[i] - n * owned[i], Math.max(limit, owned[i]));
                })
                .toList();
    }

    private static long share(Placement placement, String zone) {
        return IntStream.range(0, placement.partitions())
                .filter(partition -> placement
                        .members()
                        .get(placement.owner(partition))
                        .zone()
                        .equals(zone))
                .count();
    }
}
