package io.dynamo.core.peer;

import java.util.concurrent.TimeUnit;

/** Derives the times of heartbeats and failure detection from the length of one round. */
public final class HeartbeatTiming {
    /** The period in which a node checks its links, and contacts the members that are not linked. */
    public static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    public static final int ROUNDS_PER_HEARTBEAT = 5;

    /** The time between two heartbeats to a linked member. */
    public static final long INTERVAL_NANOS = ROUNDS_PER_HEARTBEAT * ROUND_NANOS;

    /** An answer is late if it takes this much longer than a round trip. */
    public static final long LATE_NANOS = ROUND_NANOS;

    /** A node notices a silent member within this time: an interval, its allowed delay, and the next check. */
    public static final long NOTICE_NANOS = INTERVAL_NANOS + LATE_NANOS + ROUND_NANOS;

    private static final int UNANSWERED_MAX = 3;

    /** A link ends after this long without an answer: the unanswered heartbeats, and the next check. */
    public static final long TIMEOUT_NANOS = UNANSWERED_MAX * INTERVAL_NANOS + ROUND_NANOS;

    /** The timeout in rounds, plus the round that has already begun. */
    public static final int TIMEOUT_ROUNDS = (int) (TIMEOUT_NANOS / ROUND_NANOS) + 1;

    /** A wait that outlasts the timeout with a wide margin: after it, no node is still linked to a dead process. */
    public static final long UNLINKED_NANOS = 2 * UNANSWERED_MAX * INTERVAL_NANOS;

    private HeartbeatTiming() {}
}
