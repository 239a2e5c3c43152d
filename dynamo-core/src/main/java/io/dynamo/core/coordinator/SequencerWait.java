package io.dynamo.core.coordinator;

import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.core.peer.Peer;
import java.util.Arrays;

/**
 * Decides how long a forwarded update waits for its {@link Sequencer}. Giving up means merging, so a busy sequencer must
 * not be taken for a failed one. The update therefore waits while that node answers anything, and probes it if no other
 * request is open. It waits for at most a third of its time, which leaves enough for another coordinator, unless that is
 * too short to tell a stuck write from one that waits for its turn.
 *
 * <p>A sequencer that is late, and answers nothing quickly while other members do, is slow rather than busy. The update
 * then gives up, and later ones pass that node over.
 */
final class SequencerWait {

    private static final int TIMEOUT_DIVISOR = 3;
    private static final int CHECKS_PER_SILENCE = 8;

    /** What the forwarding node does next. */
    enum Action {
        WAIT,
        PROBE,
        RESEND,
        GIVE_UP
    }

    private final Peer sequencer;
    private final Peer[] members;
    private final long lateNanos;
    private final long endNanos;
    private final long resendNanos;
    private final long silenceNanos;
    private final long checkNanos;
    private long sentNanos;
    private long dueNanos;
    private boolean wasLate;

    /** {@code resendNanos} is the time in which an ordinary forwarded write is answered. */
    SequencerWait(Peer sequencer, Peer[] members, long startNanos, WritePlan plan, long resendNanos) {
        long leftNanos = plan.timeoutNanos();
        long wholeNanos =
                leftNanos + plan.sequencing().ticket().map(Ticket::waitedNanos).orElse(0L);
        this.sequencer = sequencer;
        this.members = members;
        this.lateNanos = startNanos + Math.max(SequencerSelection.SILENCE_NANOS_MAX, resendNanos);
        this.endNanos = startNanos + Math.max(leftNanos / TIMEOUT_DIVISOR, SequencerSelection.SILENCE_NANOS_MAX);
        this.silenceNanos = Math.min(SequencerSelection.SILENCE_NANOS_MAX, wholeNanos / TIMEOUT_DIVISOR);
        this.checkNanos = Math.max(1, silenceNanos / CHECKS_PER_SILENCE);
        this.resendNanos = resendNanos;
    }

    /** Records a send of the write, and returns {@link #delayNanos}. */
    long onSent(long nowNanos) {
        sentNanos = nowNanos;
        return delayNanos(nowNanos);
    }

    /** Returns the time until the next {@link #onWake}. */
    long delayNanos(long nowNanos) {
        long untilGivingUp = Math.min(endNanos - nowNanos, silenceLeftNanos(nowNanos));
        long delayNanos = untilGivingUp > 0 ? Math.min(checkNanos, untilGivingUp) : checkNanos;
        dueNanos = nowNanos + delayNanos;
        return delayNanos;
    }

    private long silenceLeftNanos(long nowNanos) {
        return silenceNanos
                + CoordinatedRequest.withMargin(sequencer.distanceNanos())
                - sequencer.unresponsiveNanos(nowNanos);
    }

    private boolean isSlowerThanOthers(long nowNanos) {
        return !sequencer.promptness().hasAnsweredQuickly(nowNanos)
                && Arrays.stream(members).anyMatch(peer -> peer.promptness().hasAnsweredQuickly(nowNanos));
    }

    Action onWake(long nowNanos) {
        // If the timer is late, this node has paused, and the answer may be waiting in its socket.
        boolean isLate = nowNanos - dueNanos > checkNanos && !wasLate;
        wasLate = isLate;
        if (isLate) {
            return Action.WAIT;
        } else if (nowNanos - lateNanos >= 0 && isSlowerThanOthers(nowNanos)) {
            sequencer.promptness().markSlow(nowNanos);
            return Action.GIVE_UP;
        } else if (nowNanos - endNanos >= 0 || !sequencer.isLinked() || silenceLeftNanos(nowNanos) <= 0) {
            return Action.GIVE_UP;
        } else if (nowNanos - sentNanos >= resendNanos) {
            return Action.RESEND;
        }
        return sequencer.unresponsiveNanos(nowNanos) == 0 ? Action.PROBE : Action.WAIT;
    }
}
