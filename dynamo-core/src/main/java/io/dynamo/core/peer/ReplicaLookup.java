package io.dynamo.core.peer;

import io.dynamo.core.replica.OwnedKeys;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.ring.StoredKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@linkplain io.dynamo.api primaries} of a key (Dynamo §4.3). While its partition moves, they include both
 * the <em>current</em> primaries, which serve reads, and the <em>next</em> ones, which take it over. Thread-safe.
 */
public final class ReplicaLookup implements OwnedKeys {

    private final Supplier<RoutingTable> routing;

    public ReplicaLookup(Supplier<RoutingTable> routing) {
        this.routing = routing;
    }

    public RoutingTable routing() {
        return routing.get();
    }

    @Override
    public boolean owns(StoredKey key) {
        RoutingTable table = routing.get();
        if (isCurrentPrimary(table, key.store(), key.partition())) {
            return true;
        }
        Peer[] moving = table.movingList(key.partition());
        return moving != null
                && RoutingTable.ownRank(moving)
                        < table.movingQuorum(key.store()).n();
    }

    /** Returns whether this node is a current primary. This is a hot path, so it avoids looking up the store's N. */
    private static boolean isCurrentPrimary(RoutingTable table, String store, int partition) {
        int rank = table.ownRank(partition);
        return rank < table.replicasMin() || rank < table.quorum(store).n();
    }

    /** Returns whether the partition of a key has next primaries. */
    public boolean isMoving(StoredKey key) {
        return routing.get().movingList(key.partition()) != null;
    }

    /** Returns whether all current primaries of a key have been removed from the cluster. */
    public boolean isOrphaned(StoredKey key) {
        RoutingTable table = routing.get();
        return Stream.of(table.preferenceList(key.partition()))
                .limit(table.quorum(key.store()).n())
                .allMatch(Peer::isRemoved);
    }

    /** Returns whether this node is on the preference list of a key. A joining or leaving node is on none. */
    public boolean isListed(StoredKey key) {
        return routing.get().ownRank(key.partition()) < Integer.MAX_VALUE;
    }

    /** Returns the primaries of a key, in the order of the preference list; the next primaries come last. */
    public List<Peer> findAll(StoredKey key) {
        RoutingTable table = routing.get();
        int n = table.quorum(key.store()).n();
        List<Peer> primaries = new ArrayList<>(n + 1);
        addFirstN(primaries, table.preferenceList(key.partition()), n);
        Peer[] moving = table.movingList(key.partition());
        if (moving != null) {
            addFirstN(primaries, moving, table.movingQuorum(key.store()).n());
        }
        return primaries;
    }

    /**
     * Returns why this node may lack a write of a key that it has acknowledged; empty if it has them all. A node cannot
     * tell that it was started on a snapshot, so a majority of the primaries must have accepted it (ADR 0077).
     */
    public String snapshotRisk(StoredKey key) {
        RoutingTable table = routing.get();
        List<Peer> primaries = Stream.of(table.preferenceList(key.partition()))
                .limit(table.quorum(key.store()).n())
                .filter(primary -> !primary.isRemoved())
                .toList();
        List<String> missing = primaries.stream()
                .filter(primary -> !primary.isSelf() && !primary.hasAcceptedUs())
                .map(Peer::id)
                .toList();
        return missing.isEmpty() || 2 * missing.size() < primaries.size()
                ? ""
                : "it has not reached a majority of the primary replicas since it started: start or reconnect "
                        + missing;
    }

    private static void addFirstN(List<Peer> primaries, Peer[] list, int n) {
        for (int rank = 0; rank < n && rank < list.length; rank++) {
            if (!primaries.contains(list[rank])) {
                primaries.add(list[rank]);
            }
        }
    }

    /** Returns the primary with this node id, or null if that node is not a primary of the key. */
    public @Nullable Peer primary(StoredKey key, String id) {
        for (Peer primary : findAll(key)) {
            if (primary.id().equals(id)) {
                return primary;
            }
        }
        return null;
    }

    /** Returns the role in which this node stores a write that it coordinates: primary, or else fallback node. */
    public ReplicaRole role(StoredKey key) {
        return owns(key) ? ReplicaRole.PRIMARY : ReplicaRole.fallback(ids(key));
    }

    /** Returns the ids of all primaries of a key, in the order of the preference list. */
    public List<String> ids(StoredKey key) {
        return findAll(key).stream().map(Peer::id).toList();
    }
}
