package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the nodes that a read must ask after an outage, because R primaries may lack an acknowledged write that waits for
 * handoff (Dynamo §4.6, ADR 0076).
 */
final class WriteHolders {
    private WriteHolders() {}

    /**
     * Returns how many nodes that accept writes a read must ask, because a primary answers reads although it rejects
     * writes. Returns 0 if any R primaries will do.
     */
    static int writableToRead(PreferenceList list, int r, int w) {
        int up = 0;
        int writable = 0;
        for (int rank = 0; rank < list.primaryCount(); rank++) {
            Peer peer = list.peers()[rank];
            if (peer.isUp()) {
                up++;
                writable += peer.hasRejectedWrites() ? 0 : 1;
            }
        }
        if (writable == up) {
            return 0;
        }
        // If writes rely on fallbacks, any of the N nodes that they ask may have acknowledged them.
        return writable < w ? list.primaryCount() : r;
    }

    /** Returns the connected nodes to ask: primaries, and at most N fallbacks. Empty if any R primaries will do. */
    static List<Peer> of(PreferenceList list, int r, int w) {
        if (isSettled(list) || prefersSpeed(list, r, w)) {
            return List.of();
        }
        List<Peer> all = Arrays.asList(list.peers());
        List<Peer> primaries = all.subList(0, list.primaryCount());
        List<Peer> linked = primaries.stream().filter(Peer::isLinked).toList();
        List<Peer> behind = linked.stream()
                .filter(primary -> all.stream().anyMatch(peer -> holdsWritesFor(peer, primary)))
                .toList();

        boolean mayMiss = !behind.isEmpty() && behind.size() + primaries.size() - linked.size() >= list.capped(r);

        List<Peer> holders = new ArrayList<>();
        all.stream()
                .skip(primaries.size())
                .filter(peer -> peer.isLinked()
                        && (hasOutdatedReport(peer)
                                || (mayMiss && behind.stream().anyMatch(primary -> holdsWritesFor(peer, primary)))))
                .limit(primaries.size())
                .forEach(holders::add);
        // A primary does not report a write for which a fallback has a hint, and that fallback may be down by now.
        if (mayMiss || !holders.isEmpty() || linked.stream().anyMatch(WriteHolders::hasOutdatedReport)) {
            holders.addAll(0, linked);
        } else if (linked.stream().anyMatch(peer -> peer.wasCutOff() && isNear(peer))) {
            linked.stream().filter(WriteHolders::isNear).forEach(holders::add);
        }
        // Quorums that need not overlap are meant to stay within a region.
        if (r + w <= primaries.size()) {
            holders.removeIf(peer -> !isNear(peer));
        }
        return holders;
    }

    /**
     * Returns whether this node has started too recently to know the holders: several members are not linked, so that
     * they may have every copy of a write, and one of them may be about to answer.
     */
    static boolean areUnknown(PreferenceList list, int r, int w) {
        for (Peer peer : list.peers()) {
            if (peer.isAwaited()) {
                return !prefersSpeed(list, r, w)
                        && Arrays.stream(list.peers())
                                        .filter(other -> !other.isLinked())
                                        .count()
                                > 1;
            }
        }
        return false;
    }

    /** R = 1 chooses speed over freshness, unless writes need all primaries. */
    private static boolean prefersSpeed(PreferenceList list, int r, int w) {
        return r == 1 && w < list.primaryCount();
    }

    /** Returns whether no node may hold writes for another. That is the same for all preference lists. */
    static boolean isSettled(PreferenceList list) {
        for (Peer peer : list.peers()) {
            if (peer.wasCutOff() || !peer.handoffTargets().isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static boolean holdsWritesFor(Peer holder, Peer primary) {
        return holder.handoffTargets().contains(primary.id());
    }

    private static boolean hasOutdatedReport(Peer peer) {
        return peer.wasCutOff() && !peer.isHeartbeatOnTime();
    }

    private static boolean isNear(Peer peer) {
        return peer.distanceNanos() < ReadRequest.SAME_REGION_NANOS;
    }
}
