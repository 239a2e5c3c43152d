package io.dynamo.core.peer;

import java.util.concurrent.TimeUnit;

/** Tracks whether a member that does answer does so quickly. Thread-safe. */
public final class Promptness {

    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A node that asks a member nothing gets no quick answer, and must still agree with the others in the end. */
    private static final long SLOW_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Over a slower link, a turn that fails would leave an update too little of the default timeout. */
    private static final long LATE_HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long NEVER = Long.MIN_VALUE;

    private volatile long quickNanos = NEVER;
    private volatile long slowSinceNanos = NEVER;

    /** The first of the latest run of late heartbeats. Confined to the control lane. */
    private long lateSinceNanos = NEVER;

    /**
     * Records by how much the round trip of a heartbeat has exceeded the distance. A link is slow if that happens
     * repeatedly; answers that arrive together only show one pause.
     */
    public void recordHeartbeat(long delayNanos, long nowNanos) {
        if (delayNanos < LATE_HEARTBEAT_NANOS) {
            lateSinceNanos = NEVER;
        } else if (lateSinceNanos == NEVER) {
            lateSinceNanos = nowNanos;
        } else if (nowNanos - lateSinceNanos >= HeartbeatTiming.INTERVAL_NANOS / 2) {
            markSlow(nowNanos);
        }
    }

    public void recordQuickAnswer(long nowNanos) {
        quickNanos = nowNanos;
        if (slowSinceNanos != NEVER) {
            slowSinceNanos = NEVER;
        }
    }

    /** Returns whether the member has answered quickly within the last second. */
    public boolean hasAnsweredQuickly(long nowNanos) {
        return isWithin(quickNanos, RECENT_NANOS, nowNanos);
    }

    /** Makes the member slow until its next quick answer, so that it is passed over as a sequencer. */
    public void markSlow(long nowNanos) {
        slowSinceNanos = nowNanos;
    }

    public boolean isSlow(long nowNanos) {
        return isWithin(slowSinceNanos, SLOW_NANOS_MAX, nowNanos);
    }

    private static boolean isWithin(long sinceNanos, long lengthNanos, long nowNanos) {
        return sinceNanos != NEVER && nowNanos - sinceNanos < lengthNanos;
    }
}
