package io.dynamo.backup;

import io.dynamo.api.DynamoException;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.UnavailableException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Leaves the cluster to the application most of the time, and waits for it when it cannot serve. Thread: one. */
final class Pace {
    private static final int REST_PER_WORK = 4;
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Duration patience;
    private final boolean isFullSpeed;
    private long restedNanos = System.nanoTime();
    private long failedNanos;
    private boolean isFailing;

    Pace(Duration patience, boolean isFullSpeed) {
        this.patience = patience;
        this.isFullSpeed = isFullSpeed;
    }

    static Duration checked(Duration patience) {
        if (patience.isNegative()) {
            throw new IllegalArgumentException("patience = " + patience + "; must not be negative");
        }
        return patience;
    }

    static boolean mayPass(DynamoException failure) {
        return failure instanceof QuorumException
                || failure instanceof UnavailableException
                || failure instanceof OverloadedException;
    }

    /** Notes a success, and rests in proportion to the work since the last rest. So a busy cluster gets longer rests. */
    void advance() throws InterruptedIOException {
        long workedNanos = System.nanoTime() - restedNanos;
        if (!isFullSpeed && workedNanos >= WORK_NANOS) {
            sleep(Math.min(workedNanos * REST_PER_WORK, REST_NANOS_MAX));
        }
        isFailing = false;
    }

    /** Pauses before another attempt. Returns false instead if attempts have failed for too long. */
    boolean awaitRetry() throws InterruptedIOException {
        failedNanos = isFailing ? failedNanos : System.nanoTime();
        isFailing = true;
        if (Duration.ofNanos(System.nanoTime() - failedNanos).compareTo(patience) >= 0) {
            return false;
        }
        sleep(RETRY_NANOS);
        return true;
    }

    private void sleep(long nanos) throws InterruptedIOException {
        LockSupport.parkNanos(nanos);
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
        restedNanos = System.nanoTime();
    }
}
