package io.dynamo.core.admin;

import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.ring.Placement;
import io.dynamo.proto.PartitionSize;
import io.dynamo.proto.PartitionSize.StoreSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Computes the data that moves from one {@link Placement} to the next. Stores are grouped by their N before and after
 * the change, because the stores of such a group have the same primaries.
 */
final class Moves {

    private record ReplicaCounts(int before, int after) {}

    private record Size(long keys, long bytes) {

        static final Size NONE = new Size(0, 0);

        Size plus(Size other) {
            return new Size(keys + other.keys, bytes + other.bytes);
        }
    }

    private final Placement from;
    private final Placement to;
    private final Quorums before;
    private final Quorums after;
    private final Map<ReplicaCounts, List<String>> storesByReplicas = new LinkedHashMap<>();

    Moves(NodeSettings settings, Placement from, Placement to) {
        this.from = from;
        this.to = to;
        this.before = new Quorums(settings, from);
        this.after = new Quorums(settings, to);
        Stream.concat(before.all().stream(), after.all().stream())
                .map(StoreQuorum::store)
                .distinct()
                .forEach(store -> storesByReplicas
                        .computeIfAbsent(replicas(store), ignored -> new ArrayList<>())
                        .add(store));
        storesByReplicas.replaceAll((replicas, names) -> List.copyOf(names));
    }

    private ReplicaCounts replicas(String store) {
        return new ReplicaCounts(
                before.forStore(store).n(), after.forStore(store).n());
    }

    /** Returns the moves by partition. A partition missing from {@code sizes} is assumed to have the mean size. */
    List<Move> withSizes(Map<Integer, PartitionSize> sizes) {
        Map<ReplicaCounts, Size> means = new LinkedHashMap<>();
        storesByReplicas.keySet().forEach(replicas -> means.put(replicas, mean(sizes, replicas)));
        List<Move> moves = new ArrayList<>();
        for (int partition = 0; partition < from.partitions(); partition++) {
            PartitionSize reported = sizes.get(partition);
            for (Map.Entry<ReplicaCounts, List<String>> group : storesByReplicas.entrySet()) {
                ReplicaCounts replicas = group.getKey();
                List<String> current = primaries(from, partition, replicas.before());
                List<String> next = primaries(to, partition, replicas.after());
                if (!current.equals(next)) {
                    Size size = reported == null ? means.getOrDefault(replicas, Size.NONE) : size(reported, replicas);
                    moves.add(new Move(partition, group.getValue(), current, next, size.keys(), size.bytes()));
                }
            }
        }
        return List.copyOf(moves);
    }

    private Size mean(Map<Integer, PartitionSize> sizes, ReplicaCounts replicas) {
        Size all = sizes.values().stream()
                .map(reported -> size(reported, replicas))
                .reduce(Size.NONE, Size::plus);
        int count = Math.max(1, sizes.size());
        return new Size(all.keys() / count, all.bytes() / count);
    }

    private Size size(PartitionSize partition, ReplicaCounts replicas) {
        Size size = Size.NONE;
        for (StoreSize store : partition.getStoresList()) {
            if (replicas(store.getStore()).equals(replicas)) {
                size = size.plus(new Size(store.getKeys(), store.getBytes()));
            }
        }
        return size;
    }

    /** Returns whether a move makes a member a new primary. */
    static boolean isGainFor(String id, Move move) {
        return move.to().contains(id) && !move.from().contains(id);
    }

    static List<String> primaries(Placement placement, int partition, int n) {
        return Arrays.stream(placement.preferenceList(partition))
                .limit(n)
                .mapToObj(member -> placement.members().get(member).id())
                .toList();
    }
}
