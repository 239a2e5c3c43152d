package io.dynamo.core.membership;

import io.dynamo.core.link.HandoffReport;
import io.dynamo.core.link.Lanes;
import io.dynamo.core.link.PeerLink;
import java.util.Collection;
import java.util.List;

/**
 * Maintains the {@link HandoffReport} of each member, from which reads learn where writes wait for handoff (Dynamo §4.6,
 * ADR 0076). Thread-safe.
 */
final class HandoffReports {
    private final Collection<PeerLink> links;
    private final PeerLink self;
    private final Lanes held;
    // The number of the last heartbeat that was created before this node's report changed.
    private volatile long outdatedNumber;
    private volatile boolean hasAnyReport;

    HandoffReports(Collection<PeerLink> links, PeerLink self, Lanes held) {
        this.links = links;
        this.self = self;
        this.held = held;
    }

    /** Gives the members that are not linked a moment to report, because this node has only just started. */
    void awaitFirstReports() {
        links.stream()
                .filter(link -> !link.isLinked() && !link.isRemoved())
                .forEach(link -> link.handoffReport().startAwaiting());
    }

    /** Records an accepted heartbeat. The first one renews the wait for the others, as the network may start slowly. */
    void onReport(PeerLink link, long nowNanos) {
        link.handoffReport().stopAwaiting();
        if (!hasAnyReport) {
            hasAnyReport = true;
            awaitFirstReports();
        }
        if (link.wasCutOff()) {
            updateCutOff(nowNanos);
        }
    }

    /** Counts one heartbeat round, and updates this node's own report. Returns whether that has changed. */
    boolean runRound(long nowNanos) {
        links.forEach(link -> link.handoffReport().countRound(link.isLinked()));
        updateCutOff(nowNanos);
        List<String> before = self.handoffTargets();
        List<String> targets = links.stream()
                .filter(link -> !link.isRemoved() && isTarget(link, before, nowNanos))
                .map(PeerLink::id)
                .toList();
        self.handoffReport().setTargets(targets);
        return !targets.equals(before);
    }

    /** Missed writes count only after an outage of their target, because under load there always are some. */
    private boolean isTarget(PeerLink link, List<String> before, long nowNanos) {
        return held.mayHaveHintsFor(link.id())
                || (held.hasMissedWritesFor(link.id()) && (before.contains(link.id()) || !link.isResponsive(nowNanos)));
    }

    /** Marks the missing members if there are several, and clears all marks if there is none. */
    private void updateCutOff(long nowNanos) {
        List<PeerLink> missing =
                links.stream().filter(link -> link.isMissing(nowNanos)).toList();
        if (missing.isEmpty()) {
            links.forEach(link -> link.handoffReport().clearCutOff());
        } else if (missing.size() > 1) {
            missing.forEach(link -> link.handoffReport().markCutOff());
        }
    }

    /** Records that the heartbeats up to this number carry an outdated report. */
    void markOutdated(long heartbeatNumber) {
        outdatedNumber = heartbeatNumber;
    }

    /** Returns whether a member has yet to answer a heartbeat with this node's current report. */
    boolean isUnknownTo(PeerLink link) {
        return link.lastAnsweredNumber() <= outdatedNumber;
    }
}
