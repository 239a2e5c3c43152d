package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the coordinators of a write that this node forwards: owners first, then fallbacks (Dynamo §4.5, §4.6).
 *
 * <p>Owners are preferred even to this node itself. A fallback knows only its hint of the key, and needs a new actor
 * each time that hint is created again.
 */
final class CoordinatorSelection {

    private CoordinatorSelection() {}

    /**
     * Returns the candidates for a write for which this owner has no room: the other healthy owners, best first, then
     * the next N healthy nodes of the preference list.
     */
    static Peer[] others(Peer[] list, int n) {
        Stream<Peer> owners = Arrays.stream(list).limit(n).filter(CoordinatorSelection::isHealthyOther);
        Stream<Peer> fallbacks = Arrays.stream(list).skip(n).filter(CoordinatorSelection::isHealthyOther);
        return Stream.concat(owners.sorted(Comparator.comparingLong(Peer::cost)), fallbacks.limit(n))
                .toArray(Peer[]::new);
    }

    private static boolean isHealthyOther(Peer peer) {
        return !peer.isSelf() && peer.isUp();
    }

    /**
     * Returns the candidates, best first. If this node is an owner, it is the only candidate. Otherwise it is always
     * among them, followed by up to N more fallbacks in case no earlier candidate can store the write.
     */
    static Peer[] of(Peer[] list, int n) {
        List<Peer> owners = new ArrayList<>(n);
        List<Peer> fallbacks = new ArrayList<>(n);
        List<Peer> suspected = new ArrayList<>(n);
        Peer self = null;
        for (int rank = 0; rank < list.length; rank++) {
            Peer peer = list[rank];
            boolean isOwner = rank < n;
            if (peer.isSelf()) {
                if (isOwner) {
                    return new Peer[] {peer};
                }
                self = peer;
            }
            if (!peer.isUp()) {
                if (isOwner && peer.isLinked()) {
                    suspected.add(peer);
                }
            } else if (isOwner) {
                owners.add(peer);
            } else if (owners.size() + fallbacks.size() < n) {
                fallbacks.add(peer);
            }
        }
        // This node has the lowest cost, so it is the first of the fallbacks.
        List<Peer> ordered = new ArrayList<>(list.length);
        for (List<Peer> group : List.of(owners, fallbacks, suspected)) {
            group.sort(Comparator.comparingLong(Peer::cost));
            ordered.addAll(group);
        }
        if (self != null && !ordered.contains(self)) {
            ordered.add(self);
        }
        Arrays.stream(list)
                .filter(peer -> peer.isUp() && !ordered.contains(peer))
                .limit(n)
                .forEach(ordered::add);
        return ordered.toArray(Peer[]::new);
    }
}
