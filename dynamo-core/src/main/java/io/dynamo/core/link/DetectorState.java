package io.dynamo.core.link;

import io.dynamo.proto.MemberStatus.State;
import java.util.concurrent.TimeUnit;

/**
 * The failure detector's state of one member (Dynamo §4.8.3): a pure state machine. The next state follows from this
 * one and the latest observations. A member without a {@linkplain PeerLink link} is UNREACHABLE. With a link it is UP,
 * and becomes SUSPECTED if it answers neither requests nor probes (health checks). After a backoff it is PROBING: any
 * answer makes it UP again, and no answer makes it SUSPECTED for twice as long.
 *
 * @param sinceNanos when the member entered this state
 * @param dueNanos when the next step is due: the end of a suspicion, or of the wait for an answer to a probe
 * @param backoffNanos the length of the current or last suspicion, which ends with a probe; 0 if there was none
 * @param probes the number of probes sent since the member stopped answering
 * @param reason the reason for a suspicion; empty if there is none
 */
public record DetectorState(State state, long sinceNanos, long dueNanos, long backoffNanos, int probes, String reason) {

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** If a member is suspected again within this time after it recovered, its backoff doubles. */
    private static final long REPEATED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The detector's settings.
     *
     * @param downAfterNanos how long a request may stay unanswered before the member is suspected
     * @param backoffMaxNanos the longest suspicion without a probe
     */
    public record DetectorLimits(long downAfterNanos, long backoffMaxNanos) {}

    /**
     * Observations of a member.
     *
     * @param isLinked whether there is a link
     * @param problem the reason if there is none
     * @param unresponsiveNanos how long the oldest unanswered request has waited; 0 if there is none
     * @param needsProbe whether a request has failed for which either this member or another node may be to blame
     * @param hasAnswered whether it has answered anything since it was suspected
     */
    record Observations(
            long nowNanos,
            boolean isLinked,
            String problem,
            long unresponsiveNanos,
            boolean needsProbe,
            boolean hasAnswered) {}

    /** Returns the initial state, in which the member counts as unreachable. */
    public static DetectorState unknown(long nowNanos) {
        return new DetectorState(State.UNREACHABLE, nowNanos, 0, 0, 0, "");
    }

    boolean isSuspected() {
        return state == State.SUSPECTED || state == State.PROBING;
    }

    /** Returns the next state. If {@code probes} has increased, the caller sends a probe. */
    DetectorState next(Observations observations, DetectorLimits limits) {
        if (!observations.isLinked()) {
            return state == State.UNREACHABLE && reason.equals(observations.problem())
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
            case UNREACHABLE -> up(observations, /* lastBackoffNanos= */ 0);
            case UP -> whileUp(observations, limits);
            case SUSPECTED -> whileSuspected(observations, limits);
            case PROBING -> whileProbing(observations, limits);
        };
    }

    private DetectorState whileUp(Observations observations, DetectorLimits limits) {
        boolean shouldProbe =
                observations.unresponsiveNanos() >= limits.downAfterNanos() / 2 || observations.needsProbe();
        if (!shouldProbe) {
            return probes == 0 ? this : withProbes(0);
        }
        // One request may have been lost: suspect a member only if a probe is not answered either.
        if (observations.unresponsiveNanos() < limits.downAfterNanos() || probes == 0) {
            return withProbes(probes + 1);
        }
        boolean isRepeated = backoffNanos != 0 && observations.nowNanos() - sinceNanos < REPEATED_NANOS;
        return suspected(observations, isRepeated ? doubledBackoff(limits) : BACKOFF_NANOS);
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
                        reason);
    }

    private DetectorState whileProbing(Observations observations, DetectorLimits limits) {
        if (observations.hasAnswered()) {
            return up(observations, backoffNanos);
        }
        return observations.nowNanos() < dueNanos
                ? withProbes(probes + 1)
                : suspected(observations, doubledBackoff(limits));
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
                "no answer for " + TimeUnit.NANOSECONDS.toMillis(observations.unresponsiveNanos()) + " ms, " + probes
                        + (probes == 1 ? " probe" : " probes") + " included");
    }

    private long doubledBackoff(DetectorLimits limits) {
        return Math.min(limits.backoffMaxNanos(), 2 * backoffNanos);
    }

    private DetectorState withProbes(int count) {
        return new DetectorState(state, sinceNanos, dueNanos, backoffNanos, count, reason);
    }
}
