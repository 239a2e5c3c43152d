package io.dynamo.core.peer;

import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.replica.OwnedKeys;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.ring.StoredKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the owners of a key: the first N nodes of its preference list (Dynamo §4.3). While its partition moves, these
 * are the current and the next owners. Thread-safe.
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
        if (isAsked(table, key.store(), key.partition())) {
            return true;
        }
        Peer[] moving = table.movingList(key.partition());
        return moving != null
                && RoutingTable.ownRank(moving)
                        < table.movingQuorum(key.store()).n();
    }

    /**
     * Returns whether this node may lack data of a store, so that it rejects reads of a partition. An owner that copies
     * the partition only because N changes has its data; a next owner is not asked while it copies.
     */
    public boolean isRecovering(RecoveryState recovery, String store, int partition) {
        return recovery.isIncomplete(partition)
                && (recovery.isAfterLoss() || !isAsked(routing.get(), store, partition));
    }

    /** Each write of a replica asks this about ten times, so the store is looked up only if its N matters. */
    private static boolean isAsked(RoutingTable table, String store, int partition) {
        int rank = table.ownRank(partition);
        return rank < table.replicasMin() || rank < table.quorum(store).n();
    }

    /** Returns whether the partition of a key has next owners. */
    public boolean isMoving(StoredKey key) {
        return routing.get().movingList(key.partition()) != null;
    }

    /** Returns whether all owners that reads of a key ask have been removed. */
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

    /**
     * Returns the owners of a key.
     *
     * @return the owners, in the order of the preference list; next owners last
     */
    public List<Peer> of(StoredKey key) {
        RoutingTable table = routing.get();
        int n = table.quorum(key.store()).n();
        List<Peer> owners = new ArrayList<>(n + 1);
        add(owners, table.preferenceList(key.partition()), n);
        Peer[] moving = table.movingList(key.partition());
        if (moving != null) {
            add(owners, moving, table.movingQuorum(key.store()).n());
        }
        return owners;
    }

    private static void add(List<Peer> owners, Peer[] list, int n) {
        for (int rank = 0; rank < n && rank < list.length; rank++) {
            if (!owners.contains(list[rank])) {
                owners.add(list[rank]);
            }
        }
    }

    /**
     * Returns an owner by its id.
     *
     * @return null if the node is not an owner of the key
     */
    public @Nullable Peer owner(StoredKey key, String id) {
        for (Peer owner : of(key)) {
            if (owner.id().equals(id)) {
                return owner;
            }
        }
        return null;
    }

    /**
     * Returns the role in which this node stores a key for which it coordinates a write: owner, or fallback for all
     * owners.
     *
     * @return the role; that of a fallback names every owner as a target
     */
    public ReplicaRole role(StoredKey key) {
        return owns(key) ? ReplicaRole.OWNER : ReplicaRole.fallback(ids(key));
    }

    /**
     * Returns the ids of all owners of a key.
     *
     * @return the ids, in the order of the preference list
     */
    public List<String> ids(StoredKey key) {
        return of(key).stream().map(Peer::id).toList();
    }
}
