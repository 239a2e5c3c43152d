package io.dynamo.core.coordinator;

import java.util.concurrent.TimeUnit;

/**
 * Derives the waits of one request from its timeout and the distance of the replicas (ADR 0066).
 *
 * @param retryBaseNanos the period of which all resend and failover delays are fractions: one second (longer between
 *     distant zones), or the timeout if that is shorter
 */
record RequestTiming(long timeoutNanos, long retryBaseNanos) {
    /** Messages may be lost, so they are resent this many times per retry base. */
    private static final int RESENDS = 4;
    /** How long a nearby replica may be unresponsive before it is replaced. */
    static final long FAILOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A nearby replica that answers within this time is not slow. */
    static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The delay before resending to a node that disagrees about the ring, to let both learn the latest one. */
    static final long STATE_MISMATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    static RequestTiming of(long timeoutNanos, long tripNanos) {
        return new RequestTiming(
                timeoutNanos, Math.min(timeoutNanos, RESENDS * Math.max(FAILOVER_NANOS, 2 * tripNanos)));
    }

    long resendNanos() {
        return retryBaseNanos / RESENDS;
    }

    /** Returns how long a forwarding node waits at least for the coordinator, before it sends the write again. */
    long forwardNanos() {
        return resendNanos() / 2;
    }

    /** Returns how long a write waits for slow primaries before it settles for fallbacks. */
    long slowPrimaryNanos() {
        return forwardNanos() / 2;
    }

    /** Returns how long a request waits for primaries that may answer soon. */
    long missingPrimaryNanos() {
        return timeoutNanos / 3;
    }
}
