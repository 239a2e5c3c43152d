package io.dynamo.internal.operation;

import io.dynamo.api.DynamoException;
import io.dynamo.api.OverloadedException;
import java.util.concurrent.TimeUnit;

/**
 * Counts the failed tries of one update, or of one key of a bulk call, and decides whether and when the next one
 * follows. After the outcome {@code UNKNOWN}, that try must resend the same write under the same id. Not thread-safe.
 */
public final class RetryPolicy {
    private static final long PAUSE_NANOS_FIRST = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** The number of tries of a caller that stops by other means, such as a lack of progress. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private final int triesMax;
    private int failedTries;
    private long pauseNanos = PAUSE_NANOS_FIRST;

    public RetryPolicy(int triesMax) {
        this.triesMax = triesMax;
    }

    /** Counts a failed try, and returns whether another is allowed. */
    public boolean countFailedTry() {
        failedTries += triesMax == UNLIMITED ? 0 : 1;
        return failedTries < triesMax;
    }

    public boolean isLastTry() {
        return failedTries >= triesMax - 1;
    }

    /**
     * Returns the pause before the next try, which doubles with each call.
     *
     * @param random the source of jitter, so that writes that have failed together are not retried together
     */
    public long nextPauseNanos(DynamoException failure, long random) {
        if (failure instanceof OverloadedException || failure.getCause() instanceof OverloadedException) {
            pauseNanos = Math.max(pauseNanos, OperationLimit.RETRY_AFTER.toNanos());
        }
        long delayNanos = pauseNanos + Math.floorMod(random, pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return delayNanos;
    }
}
