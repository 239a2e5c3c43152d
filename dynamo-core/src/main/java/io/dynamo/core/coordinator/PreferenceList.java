package io.dynamo.core.coordinator;

import io.dynamo.api.RequestOptions;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import org.jspecify.annotations.Nullable;

/**
 * The preference list of a key (Dynamo §4.3).
 *
 * @param peers the nodes in order; must not be modified
 * @param n the replication factor N: the first N nodes are the primaries, and the others are fallbacks
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PreferenceList(Peer[] peers, int n) {

    /** Returns the current preference list of a partition, which is the only one that reads use. */
    static PreferenceList of(RoutingTable routing, String store, int partition) {
        return new PreferenceList(
                routing.preferenceList(partition), routing.quorum(store).n());
    }

    /** Returns the list that a partition will have once it has moved to other nodes; null if it is not moving. */
    static @Nullable PreferenceList moving(RoutingTable routing, String store, int partition) {
        Peer[] moving = routing.movingList(partition);
        return moving == null
                ? null
                : new PreferenceList(moving, routing.movingQuorum(store).n());
    }

    /** Returns the number of primaries: N, or the number of nodes if that is smaller. */
    int primaryCount() {
        return Math.min(n, peers.length);
    }

    /** Caps a quorum size, such as R or W, at the number of primaries, and resolves {@link RequestOptions#MAJORITY}. */
    int capped(int count) {
        return count == RequestOptions.MAJORITY ? primaryCount() / 2 + 1 : Math.min(count, primaryCount());
    }

    boolean contains(Peer peer) {
        return rank(peer) >= 0;
    }

    boolean isPrimary(Peer peer) {
        int rank = rank(peer);
        return rank >= 0 && rank < n;
    }

    private int rank(Peer peer) {
        for (int i = 0; i < peers.length; i++) {
            if (peers[i] == peer) {
                return i;
            }
        }
        return -1;
    }
}
