package io.dynamo.internal.operation;

import java.util.concurrent.TimeUnit;

/** Computes how long a caller's thread waits for a request, which should time out by itself first. */
public final class CallerTimeout {

    // A request's timeout starts only when the node begins to process it. After queueing, or a pause of the process, it
    // therefore ends later than the caller expects.
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private CallerTimeout() {}

    /** Returns the timeout plus a grace time of at most one second. */
    public static long withGrace(long timeoutNanos) {
        return timeoutNanos + Math.min(GRACE_NANOS, Long.MAX_VALUE - Math.max(0, timeoutNanos));
    }
}
