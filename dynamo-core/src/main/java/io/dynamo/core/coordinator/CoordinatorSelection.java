package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.StoredKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the coordinators of a write that this node forwards: primaries first, then fallbacks (Dynamo §4.5, §4.6).
 *
 * <p>{@linkplain io.dynamo.api Primaries} are preferred even to this node, to keep version vectors small. A fallback
 * deletes its copy of a key after handoff, and with it the counter that it used in the version vector. So it has to add
 * a new entry to the vector the next time that it coordinates a write of the key.
 */
public final class CoordinatorSelection {

    private CoordinatorSelection() {}

    /**
     * Returns the candidates for a write for which this primary has no room: the other healthy primaries, best first,
     * then the next N healthy nodes of the preference list.
     */
    static Peer[] forFullPrimary(Peer[] list, int n) {
        Stream<Peer> primaries = Arrays.stream(list).limit(n).filter(CoordinatorSelection::isHealthyOther);
        Stream<Peer> fallbacks = Arrays.stream(list).skip(n).filter(CoordinatorSelection::isHealthyOther);
        return Stream.concat(primaries.sorted(Comparator.comparingLong(Peer::cost)), fallbacks.limit(n))
                .toArray(Peer[]::new);
    }

    /** Returns the candidates for the write of an update: its sequencer, and then those of any other write. */
    static Peer[] withFirst(Peer sequencer, Peer[] candidates) {
        List<Peer> ordered = new ArrayList<>(Arrays.asList(candidates));
        ordered.remove(sequencer);
        ordered.addFirst(sequencer);
        return ordered.toArray(Peer[]::new);
    }

    /** Returns the primary that coordinates a write in a batch; this node if it is one, and null if none responds. Thread-safe. */
    public static @Nullable Peer forBatch(RoutingTable routing, StoredKey key, long nowNanos) {
        PreferenceList list = PreferenceList.of(routing, key.store(), key.partition());
        Peer best = null;
        for (int rank = 0; rank < list.primaryCount(); rank++) {
            Peer peer = list.peers()[rank];
            if (peer.isSelf()) {
                return peer;
            } else if (peer.isUp()
                    && SequencerSelection.silenceLeftNanos(peer, nowNanos) > 0
                    && (best == null || peer.cost() < best.cost())) {
                best = peer;
            }
        }
        return best;
    }

    /** Returns whether a peer is in this node's region. Single calls are batched only there. */
    public static boolean isNear(Peer peer) {
        return peer.isSelf() || peer.distanceNanos() < ReadRequest.SAME_REGION_NANOS;
    }

    private static boolean isHealthyOther(Peer peer) {
        return !peer.isSelf() && peer.isUp();
    }

    /**
     * Returns the candidates, best first. If this node is a primary, it is the only candidate. Otherwise the order is:
     * healthy primaries; healthy fallbacks in place of the other primaries; primaries that are connected but suspected
     * of having failed; this node, unless already listed; and up to N more healthy fallbacks.
     */
    static Peer[] candidates(Peer[] list, int n) {
        List<Peer> primaries = new ArrayList<>(n);
        List<Peer> fallbacks = new ArrayList<>(n);
        List<Peer> suspected = new ArrayList<>(n);
        Peer self = null;
        for (int rank = 0; rank < list.length; rank++) {
            Peer peer = list[rank];
            boolean isPrimary = rank < n;
            if (peer.isSelf()) {
                if (isPrimary) {
                    return new Peer[] {peer};
                }
                self = peer;
            }
            if (!peer.isUp()) {
                if (isPrimary && peer.isLinked()) {
                    suspected.add(peer);
                }
            } else if (isPrimary) {
                primaries.add(peer);
            } else if (primaries.size() + fallbacks.size() < n) {
                fallbacks.add(peer);
            }
        }
        // Cost ranks nodes by response time. This node has the lowest, so it comes first if it is among the fallbacks.
        List<Peer> ordered = new ArrayList<>(list.length);
        for (List<Peer> group : List.of(primaries, fallbacks, suspected)) {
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
