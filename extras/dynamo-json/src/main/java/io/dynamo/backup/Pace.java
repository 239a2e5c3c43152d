package io.dynamo.backup;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.store.Stores;
import io.dynamo.proto.ClusterStatus;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sizes the concurrency of a backup or restore, and gives it the time and the waits of its node or client. Not thread-safe. */
final class Pace {
    private static final int FULL_SPEED_FACTOR = 4;
    private static final int CONCURRENCY_MAX = 128;
    private static final int HEAP_BYTES_PER_UNIT = 8 << 20; // per unit of concurrency
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String START_MEMBERS = "Start the members that are down";

    final Environment environment;
    private final Dynamo dynamo;
    private final Duration maxWait;
    // When the current series of failures began; valid only while isFailing.
    private long failingSinceNanos;
    private boolean isFailing;

    Pace(Dynamo dynamo, Duration maxWait) {
        this.environment = Stores.of(dynamo).environment;
        this.dynamo = dynamo;
        this.maxWait = maxWait;
    }

    static Duration checkMaxWait(Duration maxWait) {
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("maxWait = " + maxWait + "; must not be negative");
        }
        return maxWait;
    }

    /** Returns the concurrency factor: the number of nodes, or four times that at full speed, capped by heap size. */
    static int concurrency(ClusterStatus status, boolean isFullSpeed) {
        long max = Math.min(CONCURRENCY_MAX, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_UNIT);
        int wanted = status.getNodesCount() * (isFullSpeed ? FULL_SPEED_FACTOR : 1);
        return (int) Math.max(1, Math.min(max, wanted));
    }

    boolean isTransient(Throwable failure) {
        return Failures.isTransient(failure, environment.isClosed());
    }

    Instant now() {
        return Instant.EPOCH.plus(environment.runtime.wallMicros(), ChronoUnit.MICROS);
    }

    ClusterStatus status() throws InterruptedIOException {
        return await(environment, dynamo.admin().status());
    }

    /** Blocks until a request has ended, which its own timeout ensures. */
    static <T> T await(Environment environment, CompletionStage<T> request) throws InterruptedIOException {
        try {
            return environment.runtime.await(request, Long.MAX_VALUE);
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted");
        } catch (TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns what an operator should do after the maximum wait has passed. */
    String advice() throws InterruptedIOException {
        try {
            ClusterStatus status = status();
            boolean areAllUp = status.getUnresponsiveList().isEmpty();
            if (status.getMembership().getMovesCount() > 0
                    || status.getNodesList().stream().anyMatch(node -> node.getRecoveringCount() > 0)) {
                return (areAllUp ? "" : START_MEMBERS + ", unless they are being removed. ")
                        + "Wait until the membership change or recovery has finished (see dynamo status)";
            }
            return areAllUp ? "All members answer now: see their logs" : START_MEMBERS;
        } catch (DynamoException e) {
            return START_MEMBERS;
        }
    }

    /** Ends the current series of failures, and throws if the thread is interrupted. */
    void recordSuccess() throws InterruptedIOException {
        stopIfInterrupted();
        isFailing = false;
    }

    /** Pauses before another attempt. Returns false instead if attempts have failed for too long. */
    boolean awaitRetry() throws InterruptedIOException {
        long nowNanos = environment.runtime.nanoTime();
        failingSinceNanos = isFailing ? failingSinceNanos : nowNanos;
        isFailing = true;
        if (Duration.ofNanos(nowNanos - failingSinceNanos).compareTo(maxWait) >= 0) {
            return false;
        }
        sleep(RETRY_NANOS);
        return true;
    }

    void sleep(long nanos) throws InterruptedIOException {
        await(environment, environment.runtime.delay(nanos));
        stopIfInterrupted();
    }

    static void stopIfInterrupted() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
    }
}
