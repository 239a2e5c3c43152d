package io.dynamo.core.coordinator;

import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.peer.Peer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether a request that has met its {@link Quorum} waits for further answers before it succeeds, so that reads
 * and writes meet on the same replicas (ADR 0022). Each {@link Reason} has its own time limit. All times are counted
 * from the start of the request.
 */
final class QuorumHold {

    /** How often a request that waits for primaries checks whether their links have returned. */
    static final long RELINK_CHECK_NANOS = 20_000_000;

    /** How long a read waits for a nearby holder that seems to be down, or whose answer is probably redundant. */
    private static final long HOLDER_NANOS = 50_000_000;

    /** Why a met quorum is held. */
    enum Reason {
        /** It is not held. */
        NONE,
        /** The quorum relies on fallbacks, and a primary may answer soon. */
        MISSING_PRIMARY,
        /** A write relies on fallbacks, and a healthy primary on a fast network has not acknowledged it yet. */
        SLOW_PRIMARY,
        /** Any replica may have the only copy of a write that a read needs, or may be the next one read after a removal. */
        EXTRA_REPLICA,
        /** A read has asked the {@link WriteHolders}, and some of them may still answer. */
        HOLDER,
        /** A write relies on fallbacks because of an outage that other coordinators may not have noticed yet. */
        NEW_OUTAGE
    }

    private final Coordinator coordinator;
    private final Quorum quorum;
    private final RequestTiming timing;
    // 0 until the request first has to wait for a missing primary.
    private long missingPrimaryEndNanos;
    private long extraReplicaEndNanos;
    private String unresponsive = "";
    private List<Peer> holders = List.of();
    // 0 until a write first has to wait because of a new outage.
    private long noticeEndNanos;

    QuorumHold(Coordinator coordinator, Quorum quorum, RequestTiming timing) {
        this.coordinator = coordinator;
        this.quorum = quorum;
        this.timing = timing;
    }

    /** Makes a request wait until the given time for all healthy replicas that it asks. */
    void awaitExtraReplicas(long endNanos) {
        extraReplicaEndNanos = endNanos;
    }

    /** Excepts a node from that wait, because the caller has already waited for it. */
    void skipExtraReplica(String id) {
        unresponsive = id;
    }

    /** Makes a read wait for the given nodes, because some of them may hold writes that the others lack. */
    void awaitHolders(List<Peer> asked) {
        holders = asked;
    }

    boolean awaitsHolders() {
        return !holders.isEmpty();
    }

    /** Returns why the met quorum must not succeed yet. {@code resendNanos} is the request's resend interval. */
    Reason reason(long elapsedNanos, long resendNanos) {
        if (!quorum.isMetByPrimaries()) {
            if (quorum.unansweredPrimaries().anyMatch(primary -> mayAnswerSoon(primary, resendNanos))) {
                if (!hasAwaitedPrimary()) {
                    // The wait must not use up the time of a request that reached its fallbacks late.
                    missingPrimaryEndNanos = elapsedNanos
                            + Math.min(timing.missingPrimaryNanos(), (timing.timeoutNanos() - elapsedNanos) / 2);
                }
                if (elapsedNanos < missingPrimaryEndNanos) {
                    return Reason.MISSING_PRIMARY;
                }
                coordinator.stats().recordPrimaryWait(coordinator.runtime().nanoTime());
            }
            if (quorum.awaitsHealthyPrimary() && elapsedNanos < slowPrimaryEndNanos()) {
                return Reason.SLOW_PRIMARY;
            }
            if (quorum.isWrite() && noticeEndNanos == 0) {
                noticeEndNanos = noticeEndNanos(elapsedNanos);
            }
            if (elapsedNanos < noticeEndNanos) {
                return Reason.NEW_OUTAGE;
            }
        }
        if (isHeldByHolder(elapsedNanos)) {
            return Reason.HOLDER;
        }
        return elapsedNanos < extraReplicaEndNanos
                        && quorum.anyCall(call -> call.isOpen()
                                && call.peer.isUp()
                                && !call.peer.id().equals(unresponsive))
                ? Reason.EXTRA_REPLICA
                : Reason.NONE;
    }

    boolean isHeldByHolder(long elapsedNanos) {
        return awaitsHolders() && elapsedNanos < holderEndNanos(elapsedNanos);
    }

    /** Returns whether the request has been held for a missing primary, now or earlier. */
    boolean hasAwaitedPrimary() {
        return missingPrimaryEndNanos > 0;
    }

    /** Returns whether the write has been held for a new outage, now or earlier. */
    boolean hasAwaitedNotice() {
        return noticeEndNanos > 0;
    }

    /** Returns when {@link #reason} may change without another answer; the timeout if it cannot. */
    long nextCheckNanos(long elapsedNanos) {
        long endNanos = Math.max(slowPrimaryEndNanos(), extraReplicaEndNanos);
        long nextNanos = endNanos > elapsedNanos ? endNanos : timing.timeoutNanos();
        return hasAwaitedPrimary() || awaitsHolders() || hasAwaitedNotice()
                ? Math.min(nextNanos, elapsedNanos + RELINK_CHECK_NANOS)
                : nextNanos;
    }

    /**
     * A write has two copies by default. So the read fails rather than miss two nodes that are working, and waits longer
     * for a single one only if the other copy may be out of reach.
     */
    private long holderEndNanos(long elapsedNanos) {
        Predicate<ReplicaCall> isAwaited = call -> call.isOpen() && holders.contains(call.peer);
        if (!quorum.anyCall(isAwaited)) {
            return 0;
        }
        long nowNanos = coordinator.runtime().nanoTime();
        long working = quorum.calls().stream()
                .filter(call -> isAwaited.test(call) && isWorking(call.peer, nowNanos, elapsedNanos))
                .count();
        if (working > 1 && quorum.requiredPrimaries() > 0) {
            return timing.timeoutNanos();
        }
        boolean isAnyOutOfReach =
                quorum.calls().stream().filter(call -> !call.isOk()).count() > 1
                        || !Arrays.stream(quorum.firstList().peers()).allMatch(Peer::isLinked);
        long longNanos = timing.missingPrimaryNanos();
        return working > 0 && isAnyOutOfReach
                ? longNanos
                : Math.min(longNanos, HOLDER_NANOS + quorum.longest(isAwaited, Peer::distanceNanos));
    }

    /** Returns whether a node is healthy, or has begun to answer other requests. */
    private static boolean isWorking(Peer peer, long nowNanos, long elapsedNanos) {
        return peer.isSelf()
                || (peer.isLinked()
                        && ((peer.isUp() && peer.isHeartbeatOnTime())
                                || peer.unresponsiveNanos(nowNanos)
                                        < Math.min(elapsedNanos - HOLDER_NANOS / 2, RequestTiming.FAILOVER_NANOS)));
    }

    /**
     * Returns when all nodes will have noticed the outage, if several primaries lack the write and one has only just
     * fallen silent; else 0. If the outage ended sooner, they would answer reads unaware that they may have missed a write.
     */
    private long noticeEndNanos(long elapsedNanos) {
        long nowNanos = coordinator.runtime().nanoTime();
        List<Peer> lacking = quorum.unansweredPrimaries().toList();
        long waitNanos = 0;
        for (Peer primary : lacking) {
            long silentNanos = primary.unresponsiveNanos(nowNanos);
            if (primary.isLinked()
                    && silentNanos > elapsedNanos / 2
                    && !coordinator.storageOf(primary).delaysWrites()) {
                waitNanos =
                        Math.max(waitNanos, HeartbeatTiming.NOTICE_NANOS + primary.longestTripNanos() - silentNanos);
            }
        }
        return lacking.size() > 1 && waitNanos > 0 ? Math.min(timing.timeoutNanos() / 2, elapsedNanos + waitNanos) : 0;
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
        return Math.min(timing.timeoutNanos() / 2, timing.slowPrimaryNanos() + distanceNanos);
    }
}
