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

/** Throttles a backup while the cluster has other traffic, and waits while it is unavailable. Thread: one. */
final class Pace {
    private static final long LISTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int WORK_PER_LISTENING = 20;
    private static final int REST_PER_WORK = 9;
    private static final long WORK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int FULL_SPEED_FACTOR = 4;
    private static final int WIDTH_MAX = 128;
    private static final int HEAP_BYTES_PER_WIDTH = 8 << 20;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Dynamo dynamo;
    private final Duration maxWait;
    private final boolean isFullSpeed;
    private boolean isShared;
    private long wokeNanos = System.nanoTime();
    // Delay the first check for other traffic, so that a short job never pauses for it.
    private long listenNanos = wokeNanos + 2 * LISTEN_NANOS;
    private long failedNanos;
    private boolean isFailing;

    Pace(Dynamo dynamo, Duration maxWait, boolean isFullSpeed) {
        this.dynamo = dynamo;
        this.maxWait = maxWait;
        this.isFullSpeed = isFullSpeed;
        this.isShared = !isFullSpeed;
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

    /** Returns whether the last check found other traffic. */
    boolean isShared() {
        return isShared;
    }

    /**
     * Records a success, and periodically checks for other traffic. Call it only while this job has no request in
     * flight.
     */
    void advance() throws InterruptedIOException {
        stopIfInterrupted();
        isFailing = false;
        long startNanos = System.nanoTime();
        if (!isFullSpeed && startNanos - listenNanos >= 0) {
            long before = requests();
            sleep(LISTEN_NANOS);
            isShared = requests() != before;
            wokeNanos = System.nanoTime();
            listenNanos = wokeNanos + (wokeNanos - startNanos) * WORK_PER_LISTENING;
        }
    }

    /** Returns the number of requests that the members have served; 0 while none answers. */
    private long requests() {
        try {
            return status().getNodesList().stream()
                    .mapToLong(node -> node.getReads() + node.getWrites())
                    .sum();
        } catch (DynamoException e) {
            return 0;
        }
    }

    /**
     * Records a successful scan. With other traffic, it pauses in proportion to the time worked, and so longer on a
     * busy cluster.
     */
    void advanceAndRest() throws InterruptedIOException {
        advance();
        long workedNanos = System.nanoTime() - wokeNanos;
        if (isShared && workedNanos >= WORK_NANOS_MIN) {
            sleep(Math.min(workedNanos * REST_PER_WORK, REST_NANOS_MAX));
        }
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
        wokeNanos = System.nanoTime();
    }

    private static void stopIfInterrupted() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
    }
}
