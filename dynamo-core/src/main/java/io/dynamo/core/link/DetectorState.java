package io.dynamo.core.link;

import io.dynamo.proto.MemberStatus.State;
import java.util.concurrent.TimeUnit;

/**
 * The failure detector's state of one member (Dynamo §4.8.3): a pure state machine. The next state follows from this
 * one and the latest observations.
 *
 * @param sinceNanos when it began
 * @param dueNanos when the next step is due: the end of a suspicion, or of the wait for an answer to a probe
 * @param backoffNanos how long the member is suspected before it is probed, or was last time; 0 if it never was
 * @param probes the number of probes sent since the member stopped answering
 * @param why the reason for a suspicion; empty if there is none
 */
public record DetectorState(State state, long sinceNanos, long dueNanos, long backoffNanos, int probes, String why) {

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A member that falls silent again within this time is suspected for longer each time. */
    private static final long REPEATED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The detector's settings.
     *
     * @param downAfterNanos how long a silence may last
     * @param backoffMaxNanos the longest suspicion without a probe
     */
    public record DetectorLimits(long downAfterNanos, long backoffMaxNanos) {}

    /**
     * Observations of a member.
     *
     * @param isLinked whether there is a link
     * @param problem the reason if there is none
     * @param silentNanos how long the oldest unanswered request has waited; 0 if there is none
     * @param isDoubted whether a request failed that may have been another node's fault
     * @param hasAnswered whether it has answered anything since it was suspected
     */
    record Observations(
            long nowNanos,
            boolean isLinked,
            String problem,
            long silentNanos,
            boolean isDoubted,
            boolean hasAnswered) {}

    /** Returns the initial state. */
    public static DetectorState unknown(long nowNanos) {
        return new DetectorState(State.UNREACHABLE, nowNanos, 0, 0, 0, "");
    }

    boolean isSuspected() {
        return state == State.SUSPECTED || state == State.PROBING;
    }

    /** Returns the next state. If its number of probes is higher, the caller sends one. */
    DetectorState next(Observations observations, DetectorLimits limits) {
        if (!observations.isLinked()) {
            return state == State.UNREACHABLE && why.equals(observations.problem())
                    ? this
                    : new DetectorState(
                            State.UNREACHABLE,
                            state == State.UNREACHABLE ? sinceNanos : observations.nowNanos(),
                            0,
                            0,
                            0,
                            observations.problem());
        }
        return switch (state) {
            case SELF, STATE_UNSPECIFIED, UNRECOGNIZED -> this;
            case UNREACHABLE -> up(observations, 0);
            case UP -> whileUp(observations, limits);
            case SUSPECTED -> whileSuspected(observations, limits);
            case PROBING -> whileProbing(observations, limits);
        };
    }

    private DetectorState whileUp(Observations observations, DetectorLimits limits) {
        boolean isWaiting = observations.silentNanos() >= limits.downAfterNanos() / 2 || observations.isDoubted();
        if (!isWaiting) {
            return probes == 0 ? this : withProbes(0);
        }
        // One request may have been lost: suspect a member only if a probe is not answered either.
        if (observations.silentNanos() < limits.downAfterNanos() || probes == 0) {
            return withProbes(probes + 1);
        }
        boolean isRepeated = backoffNanos != 0 && observations.nowNanos() - sinceNanos < REPEATED_NANOS;
        return suspected(observations, isRepeated ? longer(limits) : BACKOFF_NANOS);
    }

    private DetectorState whileSuspected(Observations observations, DetectorLimits limits) {
        if (observations.hasAnswered()) {
            return up(observations, backoffNanos);
        }
        return observations.nowNanos() < dueNanos
                ? this
                : new DetectorState(
                        State.PROBING,
                        observations.nowNanos(),
                        observations.nowNanos() + limits.downAfterNanos(),
                        backoffNanos,
                        1,
                        why);
    }

    private DetectorState whileProbing(Observations observations, DetectorLimits limits) {
        if (observations.hasAnswered()) {
            return up(observations, backoffNanos);
        }
        return observations.nowNanos() < dueNanos ? withProbes(probes + 1) : suspected(observations, longer(limits));
    }

    private static DetectorState up(Observations observations, long lastBackoffNanos) {
        return new DetectorState(State.UP, observations.nowNanos(), 0, lastBackoffNanos, 0, "");
    }

    private DetectorState suspected(Observations observations, long nanos) {
        return new DetectorState(
                State.SUSPECTED,
                observations.nowNanos(),
                observations.nowNanos() + nanos,
                nanos,
                0,
                "no answer for " + TimeUnit.NANOSECONDS.toMillis(observations.silentNanos()) + " ms, " + probes
                        + (probes == 1 ? " probe" : " probes") + " included");
    }

    private long longer(DetectorLimits limits) {
        return Math.min(limits.backoffMaxNanos(), 2 * backoffNanos);
    }

    private DetectorState withProbes(int count) {
        return new DetectorState(state, sinceNanos, dueNanos, backoffNanos, count, why);
    }
}
