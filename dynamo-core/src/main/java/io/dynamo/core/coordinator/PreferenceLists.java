package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The preference lists in each of which a request needs a quorum, usually just one. A write has a second one while its
 * partition moves. If the owners change meanwhile, the lists of the new owners are added (traps T17).
 */
final class PreferenceLists {

    private final String store;
    private final int partition;
    private final boolean isWrite;
    private final List<PreferenceList> lists = new ArrayList<>(1);
    private RoutingTable routing;
    // The first list of the current routing table.
    private int current;

    PreferenceLists(RoutingTable routing, String store, int partition, boolean isWrite) {
        this.store = store;
        this.partition = partition;
        this.isWrite = isWrite;
        this.routing = routing;
        add();
    }

    private void add() {
        current = lists.size();
        lists.add(PreferenceList.of(routing, store, partition));
        PreferenceList moving = isWrite ? PreferenceList.moving(routing, store, partition) : null;
        if (moving != null) {
            lists.add(moving);
        }
    }

    /**
     * Puts the lists of another routing table in place of all but the first; returns false if it is the current one. A
     * next owner that is no longer one would never answer.
     */
    boolean follow(RoutingTable now) {
        if (now == routing) {
            return false;
        }
        routing = now;
        lists.subList(1, lists.size()).clear();
        add();
        return true;
    }

    PreferenceList first() {
        return lists.get(0);
    }

    List<PreferenceList> all() {
        return lists;
    }

    /** Returns the lists of the current routing table. */
    List<PreferenceList> current() {
        return lists.subList(current, lists.size());
    }

    /** Returns the owners in all lists but the first. */
    List<Peer> laterOwners() {
        return lists.stream()
                .skip(1)
                .flatMap(list -> Arrays.stream(list.peers(), 0, list.owners()))
                .toList();
    }

    /** Returns whether a node is an owner in a current list. */
    boolean isOwner(Peer peer) {
        for (int i = current; i < lists.size(); i++) {
            if (lists.get(i).isOwner(peer)) {
                return true;
            }
        }
        return false;
    }
}
