package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the replicas of all partitions by the roots of their Merkle trees (Dynamo §4.7).
 *
 * @param compared how many partitions have at least two replicas that reported a root
 * @param differing the partitions whose reported roots are not all the same
 * @param pairs the replicas that differ
 * @param notAsked the members that did not answer
 */
public record RingComparison(int compared, List<Integer> differing, List<Pair> pairs, List<String> notAsked) {

    /** Two nodes, and the partitions in which their roots differ. */
    public record Pair(String a, String b, List<Integer> partitions) {}

    /** Compares the replicas pairwise. {@code roots} has the Merkle roots of each member that has answered. */
    public static RingComparison of(List<String> members, Map<String, List<Root>> roots, NodeIds ids) {
        Map<Integer, SortedMap<String, String>> hashesByPartition = new TreeMap<>();
        roots.forEach((node, nodeRoots) -> nodeRoots.forEach(root -> hashesByPartition
                .computeIfAbsent(root.partition(), any -> new TreeMap<>())
                .put(node, root.hash())));
        hashesByPartition.values().removeIf(replicas -> replicas.size() < 2);
        Set<Integer> differing = new TreeSet<>();
        Map<List<String>, List<Integer>> pairs = new TreeMap<>(Comparator.comparing(List::toString));
        hashesByPartition.forEach((partition, replicas) ->
                replicas.forEach((a, hash) -> replicas.tailMap(a).forEach((b, other) -> {
                    if (!hash.equals(other)) {
                        differing.add(partition);
                        pairs.computeIfAbsent(ids.format(List.of(a, b)), any -> new ArrayList<>())
                                .add(partition);
                    }
                })));
        return new RingComparison(
                hashesByPartition.size(),
                List.copyOf(differing),
                pairs.entrySet().stream()
                        .map(pair ->
                                new Pair(pair.getKey().get(0), pair.getKey().get(1), pair.getValue()))
                        .toList(),
                ids.format(members.stream().filter(id -> !roots.containsKey(id)).toList()));
    }
}
