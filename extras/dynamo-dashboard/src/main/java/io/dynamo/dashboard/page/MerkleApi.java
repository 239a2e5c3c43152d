package io.dynamo.dashboard.page;

import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeAccess;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.Comparisons;
import io.dynamo.dashboard.model.KeyHistories;
import io.dynamo.dashboard.model.KeyHistory;
import io.dynamo.dashboard.model.RingComparison;
import io.dynamo.dashboard.model.TreeComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Compares the replicas of a key by their Merkle trees (Dynamo §4.7). */
final class MerkleApi {

    private static final int ROOTS_SECONDS_MAX = 2;
    /**
     * Two replicas of a key.
     *
     * @param equal whether they store the same versions of the key; null if one of them cannot be asked
     */
    private record Pair(String a, String b, @Nullable Boolean equal) {}

    /**
     * The response for one key. Levels, keys and key count are the {@link TreeComparison} of the two requested nodes.
     *
     * @param pairs all pairs of the key's N replicas
     * @param exchanges the last anti-entropy exchanges of the partition that found a difference
     */
    private record Compared(
            String key,
            int partition,
            List<Pair> pairs,
            List<List<TreeComparison.Hashes>> levels,
            List<TreeComparison.Hashes> keys,
            int keyCount,
            List<Comparisons.Result> exchanges) {}

    /** The response for the whole ring. {@code equal} counts the anti-entropy exchanges that found no difference. */
    private record All(RingComparison ring, List<Comparisons.Result> exchanges, long equal) {}

    private final ClusterBackend backend;
    private final KeyHistories histories;
    private final Comparisons comparisons;
    private final RingApi ring;
    private final String store;

    MerkleApi(ClusterBackend backend, KeyHistories histories, Comparisons comparisons, RingApi ring, String store) {
        this.store = store;
        this.backend = backend;
        this.histories = histories;
        this.comparisons = comparisons;
        this.ring = ring;
    }

    /** {@code GET /api/merkle}: the replicas of the whole ring, or those of one key. */
    Object compare(HttpCall call) {
        String key = call.queryParam("key");
        if (key == null) {
            return new All(compareWholeRing(), comparisons.differing(), comparisons.equalCount());
        }
        PlacedKey place = ring.place(Input.key("key", key));
        Map<String, KeyHistory.Holding> holdings =
                histories.view(key).map(KeyHistories.View::holdings).orElse(Map.of());
        List<String> primaries = place.preferenceList().subList(0, place.n());
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < primaries.size(); i++) {
            for (int j = i + 1; j < primaries.size(); j++) {
                pairs.add(comparePair(primaries.get(i), primaries.get(j), holdings));
            }
        }
        List<Comparisons.Result> exchanges = comparisons.differing().stream()
                .filter(result -> result.partition() == place.partition())
                .toList();
        TreeComparison trees = compareTrees(call, place.partition());
        return new Compared(key, place.partition(), pairs, trees.levels(), trees.keys(), trees.keyCount(), exchanges);
    }

    /** Compares all Merkle roots. Asks all nodes at once, because a write between two answers shows as a difference. */
    private RingComparison compareWholeRing() {
        List<String> members = backend.ids();
        Map<String, List<Root>> roots = new ConcurrentHashMap<>();
        CompletableFuture<?>[] answers = members.stream()
                .flatMap(id -> backend.node(id).map(node -> roots(node).thenAccept(own -> roots.put(id, own))).stream())
                .toArray(CompletableFuture<?>[]::new);
        // A node that fails or answers too late is only missing from the result. Denied access fails the request.
        CompletableFuture.allOf(answers)
                .orTimeout(ROOTS_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    if (failure.getCause() instanceof SecurityException denied) {
                        throw denied;
                    }
                    return null;
                })
                .join();
        return RingComparison.of(members, Map.copyOf(roots), backend.nodeIds());
    }

    /** Requests the Merkle roots. A closed node throws synchronously, which this turns into a failed future. */
    private CompletableFuture<List<Root>> roots(NodeAccess node) {
        return CompletableFuture.completedFuture(node).thenCompose(open -> open.roots(store));
    }

    private TreeComparison compareTrees(HttpCall call, int partition) {
        Optional<? extends NodeAccess> a = requestedNode(call, "a");
        Optional<? extends NodeAccess> b = requestedNode(call, "b");
        return a.isEmpty() || b.isEmpty() ? TreeComparison.NONE : TreeComparison.of(a.get(), b.get(), store, partition);
    }

    private Optional<? extends NodeAccess> requestedNode(HttpCall call, String name) {
        String asked = call.queryParam(name);
        return asked == null
                ? Optional.empty()
                : backend.node(
                        ring.findNodeId(asked).orElseThrow(() -> Problem.badInput(name, asked, ring.knownIds())));
    }

    private Pair comparePair(String a, String b, Map<String, KeyHistory.Holding> holdings) {
        boolean bothRun = backend.node(a).isPresent() && backend.node(b).isPresent();
        String one = backend.nodeIds().format(a);
        String other = backend.nodeIds().format(b);
        return new Pair(one, other, bothRun ? versions(holdings.get(one)).equals(versions(holdings.get(other))) : null);
    }

    private static List<String> versions(KeyHistory.@Nullable Holding holding) {
        return holding == null
                ? List.of()
                : holding.versions().stream().sorted().toList();
    }
}
