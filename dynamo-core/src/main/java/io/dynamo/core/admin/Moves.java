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
 * Computes the data that moves from one placement to the next. Stores with the same N, before and after, move together.
 */
final class Moves {

    private record Replicas(int before, int after) {}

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
    private final Map<Replicas, List<String>> stores = new LinkedHashMap<>();

    Moves(NodeSettings settings, Placement from, Placement to) {
        this.from = from;
        this.to = to;
        this.before = new Quorums(settings, from);
        this.after = new Quorums(settings, to);
        Stream.concat(before.all().stream(), after.all().stream())
                .map(StoreQuorum::store)
                .distinct()
                .forEach(store -> stores.computeIfAbsent(replicas(store), ignored -> new ArrayList<>())
                        .add(store));
        stores.replaceAll((replicas, names) -> List.copyOf(names));
    }

    private Replicas replicas(String store) {
        return new Replicas(before.of(store).n(), after.of(store).n());
    }

    /**
     * Returns the moves, in the order of their partitions.
     *
     * @param sizes by partition; one that is missing gets the mean of the others
     */
    List<Move> sized(Map<Integer, PartitionSize> sizes) {
        Map<Replicas, Size> means = new LinkedHashMap<>();
        stores.keySet().forEach(replicas -> means.put(replicas, mean(sizes, replicas)));
        List<Move> moves = new ArrayList<>();
        for (int partition = 0; partition < from.partitions(); partition++) {
            PartitionSize reported = sizes.get(partition);
            for (Map.Entry<Replicas, List<String>> group : stores.entrySet()) {
                Replicas replicas = group.getKey();
                List<String> current = owners(from, partition, replicas.before());
                List<String> next = owners(to, partition, replicas.after());
                if (!current.equals(next)) {
                    Size size = reported == null ? means.getOrDefault(replicas, Size.NONE) : size(reported, replicas);
                    moves.add(new Move(partition, group.getValue(), current, next, size.keys(), size.bytes()));
                }
            }
        }
        return List.copyOf(moves);
    }

    private Size mean(Map<Integer, PartitionSize> sizes, Replicas replicas) {
        Size all = sizes.values().stream()
                .map(reported -> size(reported, replicas))
                .reduce(Size.NONE, Size::plus);
        int count = Math.max(1, sizes.size());
        return new Size(all.keys() / count, all.bytes() / count);
    }

    private Size size(PartitionSize partition, Replicas replicas) {
        Size size = Size.NONE;
        for (StoreSize store : partition.getStoresList()) {
            if (replicas(store.getStore()).equals(replicas)) {
                size = size.plus(new Size(store.getKeys(), store.getBytes()));
            }
        }
        return size;
    }

    static List<String> owners(Placement placement, int partition, int n) {
        return Arrays.stream(placement.preferenceList(partition))
                .limit(n)
                .mapToObj(member -> placement.members().get(member).id())
                .toList();
    }
}
