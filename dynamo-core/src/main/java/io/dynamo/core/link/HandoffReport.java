package io.dynamo.core.link;

import io.dynamo.core.peer.HeartbeatTiming;
import java.util.List;

/**
 * Holds a member's latest report of the writes that it has yet to hand off, and whether it may hold writes that no report
 * mentions (ADR 0076). Thread-safe.
 */
public final class HandoffReport {
    // Two minutes, in which anti-entropy normally repairs what a member that stays down cannot hand off.
    private static final int REPAIR_ROUNDS = 600;
    // As long as a linked member may be silent before it is missing, plus the round that has already begun.
    private static final int FIRST_REPORT_ROUNDS =
            (int) (HeartbeatTiming.NOTICE_NANOS / HeartbeatTiming.ROUND_NANOS) + 1;

    private final RoundTimer sinceAwaited = new RoundTimer(FIRST_REPORT_ROUNDS);
    private final RoundTimer sinceLinked = new RoundTimer(REPAIR_ROUNDS);
    private final RoundTimer sinceCutOff = new RoundTimer(REPAIR_ROUNDS);
    private volatile List<String> targets = List.of();

    /** Sets the ids of the members that lack writes which this member holds. */
    public void setTargets(List<String> ids) {
        targets = ids;
    }

    List<String> targets() {
        return targets;
    }

    /** Counts one heartbeat round. The report of a member that stays down is eventually dropped. */
    public void countRound(boolean isLinked) {
        sinceAwaited.countRound();
        sinceCutOff.countRound();
        sinceLinked.countRound();
        if (isLinked) {
            sinceLinked.restart();
        } else if (!sinceLinked.isRunning()) {
            targets = List.of();
        }
    }

    /** Records that this member and another one are missing, so that together they can acknowledge writes. */
    public void markCutOff() {
        sinceCutOff.restart();
    }

    /** Records that no member is missing, so that the reports are complete. */
    public void clearCutOff() {
        sinceCutOff.stop();
    }

    boolean wasCutOff() {
        return sinceCutOff.isRunning();
    }

    /** Begins the limited wait for the member's first report, after this node has started. */
    public void startAwaiting() {
        sinceAwaited.restart();
    }

    /** Ends that wait, because the report has arrived, or the member cannot be reached. */
    public void stopAwaiting() {
        sinceAwaited.stop();
    }

    boolean isAwaited() {
        return sinceAwaited.isRunning();
    }
}
