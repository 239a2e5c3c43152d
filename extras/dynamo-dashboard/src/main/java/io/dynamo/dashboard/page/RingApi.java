package io.dynamo.dashboard.page;

import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.ClusterOverview.Config;
import io.dynamo.dashboard.model.ClusterWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Serves the ring, and the position and preference list of a key (Dynamo §4.2). */
public final class RingApi {

    /**
     * The ring.
     *
     * @param partitions Q, the number of equal parts of the ring
     * @param owners the owner (first replica) of each partition
     * @param next the owner of each partition after the current membership change
     */
    private record RingView(int partitions, List<String> nodes, List<String> owners, List<String> next) {}

    /**
     * A key on the ring.
     *
     * @param hash the upper half of its hash, which is its place on the ring
     * @param position the same place, from 0 to 1
     * @param preferenceList all nodes, in order of preference
     * @param replicas the first N of them, which store the key
     */
    private record Place(
            String key,
            String hash,
            double position,
            int partition,
            List<String> preferenceList,
            List<String> replicas) {}

    private static final double RING_SIZE = Math.pow(2, 64);

    private final ClusterBackend backend;
    private final ClusterWatch watch;
    private final String store;

    RingApi(ClusterBackend backend, ClusterWatch watch, String store) {
        this.backend = backend;
        this.watch = watch;
        this.store = store;
    }

    /** {@code GET /api/ring}. Also answers while all nodes are down, so that a newly opened page can restart them. */
    Object ring(HttpCall call) {
        ClusterWatch.Layout layout = watch.fetchLayout().orElseThrow(ClusterBackend::noNodeRunning);
        Placement placement = layout.placement();
        List<String> owners = backend.nodeIds().format(placement.owners());
        List<String> next = ownersAfter(owners, layout.members().moves());
        return new RingView(placement.partitions(), backend.nodeIds().format(placement.members()), owners, next);
    }

    /** {@code GET /api/ring/key/{key}}. */
    Object key(HttpCall call) {
        String key = Input.key(call);
        PlacedKey place = place(key);
        List<String> list = backend.nodeIds().format(place.preferenceList());
        return new Place(
                key, place.position(), ringFraction(place), place.partition(), list, list.subList(0, place.n()));
    }

    /** Returns the partitions of the shown store that change replicas. Stores with different N have different moves. */
    public List<Move> movesOfStore(Membership plan) {
        // A move lists its stores by name, and uses "" for all stores that have no quorum settings of their own.
        boolean hasOwnQuorum =
                plan.quorums().stream().anyMatch(quorum -> quorum.store().equals(store));
        return plan.moves().stream()
                .filter(move -> move.stores().contains(hasOwnQuorum ? store : ""))
                .toList();
    }

    /** Returns the owner of each partition after these moves. */
    public List<String> ownersAfter(List<String> owners, List<Move> moves) {
        List<String> next = new ArrayList<>(owners);
        moves.forEach(move ->
                next.set(move.partition(), backend.nodeIds().format(move.to().get(0))));
        return next;
    }

    public PlacedKey place(String key) {
        return backend.anyNode().places(List.of(key)).get(0);
    }

    public List<DataApi.Key> placeKeys(List<String> keys) {
        List<PlacedKey> places = backend.anyNode().places(keys);
        return IntStream.range(0, keys.size())
                .mapToObj(i -> new DataApi.Key(
                        keys.get(i), ringFraction(places.get(i)), places.get(i).partition()))
                .toList();
    }

    /** Returns the key's position on the ring as a fraction from 0 to 1. */
    private static double ringFraction(PlacedKey place) {
        long position = Long.parseUnsignedLong(place.position(), 16);
        double unsigned = position < 0 ? position + RING_SIZE : position;
        return unsigned / RING_SIZE;
    }

    public Config config() {
        return watch.config();
    }

    /** Returns the cluster's spelling of a node id, which may be in that of the page; empty if there is no such node. */
    public Optional<String> findNodeId(String id) {
        return backend.ids().stream()
                .filter(one -> one.equals(id) || backend.nodeIds().format(one).equals(id))
                .findFirst();
    }

    /** Like {@link #findNodeId}, but responds with 404 for an unknown node. */
    public String requireNodeId(String id) {
        return findNodeId(id)
                .orElseThrow(() ->
                        Problem.notFound("there is no node " + Problem.truncate(id) + "; the nodes are " + knownIds()));
    }

    public String knownIds() {
        return String.join(", ", backend.nodeIds().format(backend.ids()));
    }
}
