package io.dynamo.client;

import io.dynamo.spi.Address;
import io.dynamo.spi.internal.KeyHasher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Computes the {@link Route} of a request from the cached ring and the health of the nodes (Dynamo §6.4). Thread-safe. */
final class Router {

    /** The length of a turn: the period for which calls prefer one primary replica. Taking turns spreads the load. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A random offset, so that clients that share a clock do not all prefer the same primary at once. */
    private final long turnOffset = ThreadLocalRandom.current().nextInt();

    /** If false ({@code client.routing = any}), requests go to {@linkplain #anyNodes any node}, whatever their key. */
    private final boolean followsRing;

    private final RingCache ring;
    private final Channels channels;

    Router(boolean followsRing, RingCache ring) {
        this.followsRing = followsRing;
        this.ring = ring;
        this.channels = ring.channels;
    }

    /**
     * Returns the nodes to ask for a key: its {@linkplain io.dynamo.api primaries}, then the other nodes, and
     * unreachable ones last. Within each of these parts, the client's zone comes first. A primary that
     * {@linkplain SlowNodes keeps pausing} follows the other primaries, even those in other zones.
     *
     * @param rotates whether the nearest primaries take turns at coming first, except for a slow one. During a turn,
     *     all keys prefer the same nodes, so that concurrent calls can be batched into one message
     */
    List<Address> nodesFor(String store, String key, boolean rotates) {
        return route(store, key, rotates).nodes();
    }

    /** Returns {@link #nodesFor} as a route, which also says how many of its first nodes are equally good (or 0). */
    Route route(String store, String key, boolean rotates) {
        return followsRing ? preferenceRoute(store, key, rotates) : new Route(anyNodes(), 0);
    }

    /**
     * Returns the route of an update, which normally begins at the key's sequencer. Any other node forwards the write to
     * it, and gives up on a paused sequencer sooner than a client can.
     */
    Route routeOfUpdate(String store, String key) {
        Route route = route(store, key, /* rotates= */ false);
        if (route.choices() > 1) {
            channels.slowNodes.demoteFirstIfSlow(route.nodes().subList(0, route.choices()), System.nanoTime());
        }
        return route;
    }

    /** Returns the route of each of many keys. It is computed once for each preference list. Not thread-safe. */
    Function<String, Route> batchRoutes(String store, boolean rotates, Function<String, Route> route) {
        ClientRing known = ring.currentRing();
        // If all nodes are primaries and take turns, every key prefers the same one, and need not be hashed.
        boolean isByKey = followsRing && !(rotates && known.members().size() <= ring.replicasOf(store));
        IdentityHashMap<List<Address>, Route> routes = new IdentityHashMap<>();
        KeyHasher hasher = new KeyHasher();
        return key -> routes.computeIfAbsent(
                isByKey ? known.preferenceList(key, hasher) : known.members(), _ -> route.apply(key));
    }

    /** Returns the route along a key's preference list, even if the client otherwise sends its requests to any node. */
    Route preferenceRoute(String store, String key, boolean rotates) {
        ClientRing known = ring.currentRing();
        List<Address> nodes = new ArrayList<>(known.preferenceList(key));
        int primaries = Math.min(nodes.size(), ring.replicasOf(store));
        int steady = demoteThoseThatKeepPausing(nodes.subList(0, primaries));
        int localPrimaries = known.moveLocalFirst(nodes.subList(0, steady));
        known.moveLocalFirst(nodes.subList(primaries, nodes.size()));
        // The nearest primaries are those in the client's zone, or all primaries if it has none.
        int nearest = localPrimaries > 0 ? localPrimaries : steady;
        long turn = turnOffset + System.nanoTime() / TURN_NANOS;
        for (int i = 1; rotates && i < nearest; i++) {
            if (rank(nodes.get(i), turn) < rank(nodes.get(0), turn)) {
                Collections.swap(nodes, 0, i);
            }
        }
        List<Address> ordered = reachableFirst(nodes);
        // Count how many of the leading nodes are nearest primaries that are up.
        int choices = 0;
        while (choices < nearest
                && nodes.indexOf(ordered.get(choices)) < nearest
                && !channels.isDown(ordered.get(choices))) {
            choices++;
        }
        if (rotates && choices > 1) {
            channels.slowNodes.demoteFirstIfSlow(ordered.subList(0, choices), System.nanoTime());
        }
        return new Route(ordered, choices);
    }

    private int demoteThoseThatKeepPausing(List<Address> nodes) {
        return channels.slowNodes.demoteThoseThatKeepPausing(nodes, channels::isDown, System.nanoTime());
    }

    /** Returns whether the usual coordinator of a key has had a long pause, so that clients may be using others. */
    boolean hasPausedCoordinator(String store, String key) {
        if (channels.slowNodes.isEmpty() || !followsRing) {
            return false;
        }
        ClientRing known = ring.currentRing();
        List<Address> primaries = new ArrayList<>(
                known.preferenceList(key).stream().limit(ring.replicasOf(store)).toList());
        known.moveLocalFirst(primaries);
        for (Address primary : primaries.subList(0, Math.max(0, primaries.size() - 1))) {
            if (channels.slowNodes.hasLongPause(primary, System.nanoTime())) {
                return true;
            } else if (!channels.isDown(primary)) {
                return false;
            }
        }
        return false;
    }

    /** Returns a pseudo-random number that is fixed for a node during one turn. The lowest one is asked first. */
    private static long rank(Address node, long turn) {
        return new SplittableRandom(turn << Integer.SIZE ^ node.hashCode()).nextLong();
    }

    /** Returns all nodes in random order, with the client's zone first and unreachable ones last. */
    List<Address> anyNodes() {
        List<Address> nodes = new ArrayList<>(ring.currentRing().members());
        Collections.shuffle(nodes, ThreadLocalRandom.current());
        ring.currentRing().moveLocalFirst(nodes.subList(0, demoteThoseThatKeepPausing(nodes)));
        return reachableFirst(nodes);
    }

    private List<Address> reachableFirst(List<Address> nodes) {
        List<Address> up = new ArrayList<>(nodes.size());
        List<Address> down = new ArrayList<>(0);
        for (Address node : nodes) {
            (channels.isDown(node) ? down : up).add(node);
        }
        if (up.isEmpty()) {
            ring.onAllMembersDown();
        }
        up.addAll(down);
        return up;
    }
}
