package io.dynamo.internal.operation;

import java.util.concurrent.TimeUnit;

/** Computes how long a caller's thread waits for a request, which should time out by itself first. */
public final class CallerTimeout {

    // The timeout of a request starts when its lane begins it. After a wait in a queue, or a pause of the process, it
    // ends later than the caller expects.
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private CallerTimeout() {}

    /** Returns the timeout plus a grace time of at most one second. */
    public static long beyond(long timeoutNanos) {
        return timeoutNanos + Math.min(GRACE_NANOS, Long.MAX_VALUE - Math.max(0, timeoutNanos));
    }
}
