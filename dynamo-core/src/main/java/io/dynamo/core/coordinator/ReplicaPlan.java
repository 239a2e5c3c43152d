package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Orders the replicas that a request may ask: the first N healthy nodes of the preference list (Dynamo §4.6), then the
 * others, in case one of those fails or is slow. Nodes that are suspected of having failed follow the healthy ones, and
 * disconnected (not linked) nodes come last. No node is left out.
 *
 * @param peers the replicas in order; not to be changed
 * @param targets the number of preferred nodes, normally N; a read asks only some of them at first
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ReplicaPlan(Peer[] peers, int targets) {

    /** Returns a plan of a whole preference list, fallbacks included. */
    static ReplicaPlan of(PreferenceList preferences) {
        Peer[] list = preferences.peers();
        if (areAllUp(list)) {
            return new ReplicaPlan(list, preferences.primaryCount());
        }
        List<Peer> ordered = new ArrayList<>(list.length);
        List<Peer> suspected = new ArrayList<>(0);
        List<Peer> disconnected = new ArrayList<>(0);
        // One pass, because another thread may change the state of a peer at any time.
        for (Peer peer : list) {
            (peer.isUp() ? ordered : peer.isLinked() ? suspected : disconnected).add(peer);
        }
        ordered.addAll(suspected);
        ordered.addAll(disconnected);
        return new ReplicaPlan(ordered.toArray(Peer[]::new), preferences.primaryCount());
    }

    private static boolean areAllUp(Peer[] list) {
        for (Peer peer : list) {
            if (!peer.isUp()) {
                return false;
            }
        }
        return true;
    }

    /** Returns a plan whose targets are the primaries of a preference list, and whose only fallbacks are the given ones. */
    static ReplicaPlan primaries(PreferenceList list, List<Peer> fallbacks) {
        ReplicaPlan primaries = of(new PreferenceList(Arrays.copyOf(list.peers(), list.primaryCount()), list.n()));
        Stream<Peer> all = Stream.concat(Arrays.stream(primaries.peers), fallbacks.stream());
        return new ReplicaPlan(all.distinct().toArray(Peer[]::new), primaries.targets);
    }

    /** Makes this node an extra target if it is not one, as a coordinator always stores its own write first. */
    ReplicaPlan withSelf() {
        for (int i = targets; i < peers.length; i++) {
            if (peers[i].isSelf()) {
                Peer[] moved = peers.clone();
                System.arraycopy(peers, 0, moved, 1, i);
                moved[0] = peers[i];
                return new ReplicaPlan(moved, targets + 1);
            }
        }
        return this;
    }

    /**
     * Returns the first nodes of the plan, until enough of them accept writes. If that takes more than N fallbacks, it
     * leaves out the last ones that reject writes, so that a full cluster does not multiply its own reads.
     */
    List<Peer> upTo(int writable, Quorum quorum) {
        List<Peer> first = new ArrayList<>();
        for (int missing = writable; missing > 0 && first.size() < peers.length; ) {
            Peer peer = peers[first.size()];
            first.add(peer);
            missing -= peer.hasRejectedWrites() ? 0 : 1;
        }
        long surplus = first.stream().filter(peer -> !quorum.isPrimary(peer)).count() - targets;
        for (int index = first.size() - 1; index >= 0 && surplus > 0; index--) {
            if (first.get(index).hasRejectedWrites() && !quorum.isPrimary(first.get(index))) {
                first.remove(index);
                surplus--;
            }
        }
        return first;
    }

    /** Returns the plan with its targets sorted. */
    ReplicaPlan sorted(Comparator<Peer> order) {
        Peer[] sorted = peers.clone();
        Arrays.sort(sorted, 0, targets, order);
        return new ReplicaPlan(sorted, targets);
    }
}
