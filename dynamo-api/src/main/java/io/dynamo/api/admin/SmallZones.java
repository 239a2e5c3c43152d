package io.dynamo.api.admin;

import io.dynamo.api.admin.ClusterAdmin.Membership;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the zones that are too small for an even placement of replicas. */
final class SmallZones {

    private SmallZones() {}

    /** Warns of each zone that has at most half the members of the largest, or too few for its share of N replicas. */
    static List<String> warnings(Membership membership) {
        Map<String, Integer> sizes = new TreeMap<>();
        membership.members().stream()
                .filter(member -> !member.isLeaving())
                .forEach(member -> sizes.merge(member.zone(), 1, Integer::sum));
        int largest = sizes.values().stream().reduce(0, Math::max);
        int n = membership.quorums().stream().mapToInt(StoreQuorum::n).max().orElse(0);
        return sizes.entrySet().stream()
                .filter(zone -> zone.getValue() <= largest / 2 || zone.getValue() < Math.min(largest, n / sizes.size()))
                .map(zone -> warning(zone.getKey(), zone.getValue(), largest))
                .toList();
    }

    private static String warning(String zone, int size, int largest) {
        return (zone.isEmpty() ? "The unnamed zone" : "Zone " + zone) + " has only " + size
                + (size == 1 ? " member" : " members") + ", while the largest has " + largest
                + ", so replicas are placed unevenly.";
    }
}
