package io.dynamo.core.node;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.Outage;
import java.time.Duration;
import java.util.List;

/** Determines the {@link Outage} each time that write ids expire (ADR 0004). Calls must not overlap. */
final class OutageTracker {
    /** An outage lasts this many anti-entropy intervals longer, for the writes that handoff has lost track of. */
    private static final int REPAIR_INTERVALS = 3;

    private record Member(String id, long incarnationId, boolean isMissing) {}

    private final long repairNanos;
    private List<Member> last = List.of();
    private boolean hasRestarted;
    private boolean isOngoing;
    private long lastTroubleNanos;

    /** {@code hasStoredIds} says whether write ids from before this start exist, which an outage may have kept. */
    OutageTracker(NodeSettings settings, boolean hasStoredIds) {
        this.repairNanos = REPAIR_INTERVALS
                * settings.antiEntropy().every().orElse(Duration.ZERO).toNanos();
        this.hasRestarted = hasStoredIds;
    }

    Outage next(List<Peer> peers, long nowNanos) {
        List<Member> members = peers.stream()
                .map(peer -> new Member(peer.id(), peer.incarnationId(), isMissing(peer)))
                .toList();
        boolean isTroubled = peers.stream()
                .anyMatch(peer -> isMissing(peer) || !peer.handoffTargets().isEmpty());
        boolean hasChanged = hasRestarted || (isTroubled && !isOngoing) || !(last.isEmpty() || last.equals(members));
        hasRestarted = false;
        last = members;
        if (isTroubled || hasChanged) {
            isOngoing = true;
            lastTroubleNanos = nowNanos;
        } else if (nowNanos - lastTroubleNanos > repairNanos) {
            isOngoing = false;
        }
        return hasChanged ? Outage.CHANGED : isOngoing ? Outage.CONTINUES : Outage.NONE;
    }

    private static boolean isMissing(Peer peer) {
        return !peer.isSelf() && !(peer.isUp() && peer.isHeartbeatOnTime());
    }
}
