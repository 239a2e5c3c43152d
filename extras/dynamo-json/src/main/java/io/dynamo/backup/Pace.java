package io.dynamo.backup;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.UnavailableException;
import io.dynamo.proto.ClusterStatus;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sizes the window of a backup or restore, and waits while the cluster is unavailable. Not thread-safe. */
final class Pace {
    private static final int FULL_SPEED_FACTOR = 4;
    private static final int WIDTH_MAX = 128;
    private static final int HEAP_BYTES_PER_WIDTH = 8 << 20;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Dynamo dynamo;
    private final Duration maxWait;
    private long failedNanos;
    private boolean isFailing;

    Pace(Dynamo dynamo, Duration maxWait) {
        this.dynamo = dynamo;
        this.maxWait = maxWait;
    }

    static Duration checked(Duration maxWait) {
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("maxWait = " + maxWait + "; must not be negative");
        }
        return maxWait;
    }

    /** Returns the factor for the work in flight: the number of nodes, or a multiple at full speed, if the heap allows. */
    static int width(ClusterStatus status, boolean isFullSpeed) {
        long max = Math.min(WIDTH_MAX, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_WIDTH);
        int wanted = status.getNodesCount() * (isFullSpeed ? FULL_SPEED_FACTOR : 1);
        return (int) Math.max(1, Math.min(max, wanted));
    }

    static boolean isRetryable(DynamoException failure) {
        return failure instanceof QuorumException
                || failure instanceof UnavailableException
                || failure instanceof OverloadedException;
    }

    ClusterStatus status() {
        try {
            return dynamo.admin().status().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    boolean areAllUp() {
        try {
            return status().getSilentList().isEmpty();
        } catch (DynamoException e) {
            return false;
        }
    }

    /** Records a success. */
    void advance() throws InterruptedIOException {
        stopIfInterrupted();
        isFailing = false;
    }

    /** Pauses before another attempt. Returns false instead if attempts have failed for too long. */
    boolean awaitRetry() throws InterruptedIOException {
        failedNanos = isFailing ? failedNanos : System.nanoTime();
        isFailing = true;
        if (Duration.ofNanos(System.nanoTime() - failedNanos).compareTo(maxWait) >= 0) {
            return false;
        }
        sleep(RETRY_NANOS);
        return true;
    }

    void sleep(long nanos) throws InterruptedIOException {
        LockSupport.parkNanos(nanos);
        stopIfInterrupted();
    }

    private static void stopIfInterrupted() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
    }
}
