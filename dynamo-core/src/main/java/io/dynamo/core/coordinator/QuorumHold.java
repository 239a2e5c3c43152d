package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;

/**
 * Decides whether a request that has met its {@link Quorum} waits for further answers before it succeeds, so that reads
 * and writes meet on the same replicas (ADR 0022). Each {@link Reason} has its own time limit. All times are counted
 * from the start of the request.
 */
final class QuorumHold {

    /** A request waits for primaries that may answer soon for its timeout divided by this. */
    private static final int MISSING_PRIMARY_DIVISOR = 3;
    /**
     * A write waits for slow primaries for the retry base divided by this, before it settles for fallbacks. A
     * forwarding node waits twice as long for its coordinator.
     */
    private static final int SLOW_PRIMARY_DIVISOR = 16;
    /** How often a request that waits for primaries checks whether their links have returned. */
    private static final long RELINK_CHECK_NANOS = 20_000_000;

    /** Why a met quorum is held. */
    enum Reason {
        /** It is not held. */
        NONE,
        /** The quorum relies on fallbacks, and a primary may answer soon. */
        MISSING_PRIMARY,
        /** A write relies on fallbacks, and a healthy primary on a fast network has not acknowledged it yet. */
        SLOW_PRIMARY,
        /** Any replica may have the only copy of a write that a read needs, or may be the next one read after a removal. */
        EXTRA_REPLICA
    }

    private final Coordinator coordinator;
    private final Quorum quorum;
    private final long timeoutNanos;
    private final long retryBaseNanos;
    // 0 until the request first has to wait for a missing primary.
    private long missingPrimaryEndNanos;
    private long extraReplicaEndNanos;

    QuorumHold(Coordinator coordinator, Quorum quorum, long timeoutNanos, long retryBaseNanos) {
        this.coordinator = coordinator;
        this.quorum = quorum;
        this.timeoutNanos = timeoutNanos;
        this.retryBaseNanos = retryBaseNanos;
    }

    /** Makes a request wait until the given time for all healthy replicas that it asks. */
    void awaitExtraReplicas(long endNanos) {
        extraReplicaEndNanos = endNanos;
    }

    /** Returns why the met quorum must not succeed yet. {@code resendNanos} is the request's resend interval. */
    Reason reason(long elapsedNanos, long resendNanos) {
        if (!quorum.isMetByPrimaries()) {
            if (quorum.unansweredPrimaries().anyMatch(primary -> mayAnswerSoon(primary, resendNanos))) {
                if (!hasAwaitedPrimary()) {
                    // The wait must not use up the time of a request that reached its fallbacks late.
                    missingPrimaryEndNanos = elapsedNanos
                            + Math.min(timeoutNanos / MISSING_PRIMARY_DIVISOR, (timeoutNanos - elapsedNanos) / 2);
                }
                if (elapsedNanos < missingPrimaryEndNanos) {
                    return Reason.MISSING_PRIMARY;
                }
                coordinator.stats().recordPrimaryWait(coordinator.runtime().nanoTime());
            }
            if (quorum.awaitsHealthyPrimary() && elapsedNanos < slowPrimaryEndNanos()) {
                return Reason.SLOW_PRIMARY;
            }
        }
        return elapsedNanos < extraReplicaEndNanos && quorum.awaitsHealthyReplica()
                ? Reason.EXTRA_REPLICA
                : Reason.NONE;
    }

    /** Returns whether the request has been held for a missing primary, now or earlier. */
    boolean hasAwaitedPrimary() {
        return missingPrimaryEndNanos > 0;
    }

    /** Returns when {@link #reason} may change without another answer; the timeout if it cannot. */
    long nextCheckNanos(long elapsedNanos) {
        long endNanos = Math.max(slowPrimaryEndNanos(), extraReplicaEndNanos);
        long nextNanos = endNanos > elapsedNanos ? endNanos : timeoutNanos;
        return hasAwaitedPrimary() ? Math.min(nextNanos, elapsedNanos + RELINK_CHECK_NANOS) : nextNanos;
    }

    private boolean mayAnswerSoon(Peer primary, long resendNanos) {
        // Another member answers after this node was isolated, or only after a resend: the fault was probably at this
        // node, whose links now return one by one.
        if (quorum.anyCall(call -> call.isOk()
                && !call.peer.isSelf()
                && (primary.isExpectedBack() || (call.isOverdue && primary.isLinked())))) {
            return true;
        }
        // A write that has asked a primary over a fast network has the shorter wait of SLOW_PRIMARY.
        boolean hasShorterWait = quorum.isWrite()
                && !hasAwaitedPrimary()
                && quorum.callTo(primary) != null
                && 2 * primary.longestTripNanos() <= resendNanos;
        // A primary whose disk is known to be slow answers late only if it is still committing a write of the key.
        return primary.isUp()
                && !hasShorterWait
                && !coordinator.storageOf(primary).delaysWrites();
    }

    /** Returns 0 for a read, and for a write that has asked no fallback, as it has none to settle for. */
    private long slowPrimaryEndNanos() {
        if (!quorum.isWrite() || !quorum.anyCall(call -> !call.isPrimary)) {
            return 0;
        }
        long distanceNanos = quorum.longest(ReplicaCall::isOpen, Peer::distanceNanos);
        return Math.min(timeoutNanos / 2, retryBaseNanos / SLOW_PRIMARY_DIVISOR + distanceNanos);
    }
}
