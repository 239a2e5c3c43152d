package io.dynamo.core.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of {@linkplain TransferRequest transfers} that are on the link to one member, so that requests and
 * heartbeats do not queue behind them for long (ADR 0075). It is a delay-based congestion window. The <em>target</em>
 * for a transfer is 100 ms plus twice the shortest one. With each round trip, the window changes by the ratio of the
 * target to the actual time.
 *
 * <p>Thread-safe: concurrent updates may lose a sample, which is harmless.
 */
public final class TransferWindow {

    private static final long BYTES_MIN = 64 << 10;
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The window at most triples in one round trip. */
    private static final double GROWTH_MAX = 2;
    /** The link is measured anew once the window has been mostly empty for this long. A queue would distort that. */
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long RESPONSE_BYTES_INITIAL = 8 << 10;
    /** The expected size jumps up to a larger response, but moves only 1/8 of the way down to a smaller one. */
    private static final int DECAY_DIVISOR = 8;

    private volatile AtomicLong inFlightBytes = new AtomicLong();
    private volatile long reservedNanos;
    private volatile long sizeBytes = BYTES_MIN;
    private volatile long shortestNanos;
    private volatile long keptSinceNanos;
    private volatile long responseBytes = RESPONSE_BYTES_INITIAL;

    /** Returns the free part of the window. While there is any, a transfer of any size may begin. */
    long freeBytes(long nowNanos) {
        if (nowNanos - reservedNanos > TransferRequest.TIMEOUT_NANOS && inFlightBytes.get() > 0) {
            // All transfers have timed out, but a lane that is stuck cannot end its own. They keep the old counter.
            inFlightBytes = new AtomicLong();
        }
        return sizeBytes - inFlightBytes.get();
    }

    /** Counts bytes as on the link, and returns the action that ends this. Run it once. */
    Runnable reserve(long bytes, long nowNanos) {
        AtomicLong counter = inFlightBytes;
        reservedNanos = nowNanos;
        counter.addAndGet(bytes);
        return () -> counter.addAndGet(-bytes);
    }

    /** Adapts the window to a transfer that has been answered, and still counts as on the link. */
    void recordDelivery(long bytes, long tookNanos, long nowNanos) {
        boolean isInUse = inFlightBytes.get() >= sizeBytes / 2;
        boolean isOutdated = shortestNanos == 0 || nowNanos - keptSinceNanos > KEEP_NANOS;
        keptSinceNanos = isInUse || isOutdated ? nowNanos : keptSinceNanos;
        shortestNanos = isOutdated ? tookNanos : Math.min(shortestNanos, tookNanos);
        double growth = (QUEUE_NANOS + 2.0 * shortestNanos) / Math.max(1, tookNanos) - 1;
        long change = (long) (bytes * Math.min(growth, isInUse ? GROWTH_MAX : 0));
        sizeBytes = Math.max(BYTES_MIN, (isOutdated ? BYTES_MIN : sizeBytes) + change);
    }

    /** Returns the size to expect of a response that contains records. */
    long expectedResponseBytes() {
        return responseBytes;
    }

    void recordResponse(long bytes) {
        long before = responseBytes;
        responseBytes = bytes >= before ? bytes : before - (before - bytes) / DECAY_DIVISOR;
    }
}
