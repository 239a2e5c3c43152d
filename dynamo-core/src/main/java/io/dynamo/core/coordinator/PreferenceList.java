package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import org.jspecify.annotations.Nullable;

/**
 * The preference list of a key (Dynamo §4.3).
 *
 * @param peers the nodes in order; not to be changed
 * @param n how many of them own the key; the others are fallbacks
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PreferenceList(Peer[] peers, int n) {

    /** Returns the list that reads ask. */
    static PreferenceList of(RoutingTable routing, String store, int partition) {
        return new PreferenceList(
                routing.preferenceList(partition), routing.quorum(store).n());
    }

    /** Returns the second list of a moving partition; null if it does not move. */
    static @Nullable PreferenceList moving(RoutingTable routing, String store, int partition) {
        Peer[] moving = routing.movingList(partition);
        return moving == null
                ? null
                : new PreferenceList(moving, routing.movingQuorum(store).n());
    }

    /** Returns the number of owners: a cluster with fewer members than N has one for each. */
    int owners() {
        return Math.min(n, peers.length);
    }

    /** Returns how many answers the list must give: all owners, if there are fewer than R or W. */
    int within(int count) {
        return Math.min(count, owners());
    }

    boolean contains(Peer peer) {
        return rank(peer) >= 0;
    }

    boolean isOwner(Peer peer) {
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
