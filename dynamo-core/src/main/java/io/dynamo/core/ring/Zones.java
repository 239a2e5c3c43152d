package io.dynamo.core.ring;

import io.dynamo.core.ring.ClusterState.Member;
import java.util.List;
import java.util.Optional;

/**
 * Detects a forgotten or misspelt {@code node.zone}. It would create an extra zone, so that one region holds more
 * replicas of a key than its quorums assume (ADR 0058).
 */
public final class Zones {

    private Zones() {}

    /** Returns why a new node cannot join members in the given zones. It may always join an existing zone. */
    public static Optional<String> joinRefusal(String id, String zone, List<String> existing) {
        return existing.contains(zone) ? Optional.empty() : conflict(id, zone, existing);
    }

    /** Returns why the given nodes cannot bootstrap a cluster together. */
    public static Optional<String> bootstrapRefusal(List<Member> members) {
        List<String> zones = members.stream().map(Member::zone).toList();
        return members.stream()
                .flatMap(member -> conflict(member.id(), member.zone(), zones).stream())
                .findFirst();
    }

    private static Optional<String> conflict(String id, String zone, List<String> zones) {
        List<String> others = zones.stream()
                .filter(other -> !other.equals(zone))
                .distinct()
                .sorted()
                .toList();
        if (zone.isEmpty() && !others.isEmpty()) {
            return Optional.of("node " + id + " has no zone, but other nodes are in " + others + ": set its node.zone");
        }
        return others.stream()
                .filter(zone::equalsIgnoreCase)
                .findFirst()
                .map(other -> "zone " + zone + " of node " + id + " differs from zone " + other
                        + " only in case: use one spelling for node.zone");
    }
}
