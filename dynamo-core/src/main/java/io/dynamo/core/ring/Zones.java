package io.dynamo.core.ring;

import io.dynamo.core.ring.ClusterState.Member;
import java.util.List;
import java.util.Optional;

/**
 * Detects a forgotten or misspelt {@code node.zone}. Replicas are spread over zones, so an accidental extra zone would
 * give one location more replicas of a key than intended. The empty string means that a node has no zone.
 */
public final class Zones {

    /** The {@code node.zone} with which a node deliberately joins the members that have no zone. */
    public static final String UNNAMED = "unnamed";

    private Zones() {}

    /**
     * Returns {@code zone} as the existing members have stored it. {@link #UNNAMED} becomes "" if some have no zone. A
     * stored zone may have outer blanks, which a setting cannot have.
     */
    public static String resolve(String zone, List<String> existing) {
        if (zone.equals(UNNAMED) && existing.contains("")) {
            return "";
        }
        return existing.contains(zone)
                ? zone
                : existing.stream()
                        .filter(stored -> stored.strip().equals(zone))
                        .findFirst()
                        .orElse(zone);
    }

    /** Returns why a new node cannot join members in the given zones; empty if it can. */
    public static Optional<String> joinRefusal(String id, String zone, List<String> existing) {
        return !zone.isEmpty() && existing.contains(zone)
                ? Optional.empty()
                : describeConflict(
                        id,
                        zone,
                        existing,
                        existing.contains("")
                                ? ", to '" + UNNAMED + "' if it belongs with the members that have none"
                                : "");
    }

    /** Returns why the given nodes cannot bootstrap a cluster together; empty if they can. */
    public static Optional<String> bootstrapRefusal(List<Member> members) {
        List<String> zones = members.stream().map(Member::zone).toList();
        return members.stream()
                .flatMap(member -> describeConflict(member.id(), member.zone(), zones, "").stream())
                .findFirst();
    }

    private static Optional<String> describeConflict(String id, String zone, List<String> zones, String hint) {
        List<String> others = zones.stream()
                .filter(other -> !other.equals(zone))
                .distinct()
                .sorted()
                .toList();
        if (zone.isEmpty() && !others.isEmpty()) {
            return Optional.of(
                    "node " + id + " has no zone, but other nodes are in " + others + ": set its node.zone" + hint);
        }
        return others.stream()
                .filter(zone::equalsIgnoreCase)
                .findFirst()
                .map(other -> "zone " + zone + " of node " + id + " differs from zone " + other
                        + " only in case: use one spelling for node.zone");
    }
}
