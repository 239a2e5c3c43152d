package io.dynamo.core.coordinator;

import io.dynamo.spi.StorageEngine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Throttles puts to the purge rate when tombstones are about to fill the storage. A tombstone must stay for over a
 * minute, in which a fast writer could fill any memory.
 *
 * <p>Puts are spaced so that the free space would last for a third of that time. The rate falls as the free space
 * shrinks, so some is still left when the first tombstones are purged. Thread-safe.
 */
public final class PutPace {

    private final StorageEngine engine;
    private final long lastingNanos;
    private final AtomicLong lastTurnNanos;

    /**
     * @param tombstoneLifetime the time from a delete to its purge; zero if nothing is purged
     */
    public PutPace(StorageEngine engine, Duration tombstoneLifetime, long nowNanos) {
        this.engine = engine;
        this.lastingNanos = tombstoneLifetime.toNanos() / 3;
        this.lastTurnNanos = new AtomicLong(nowNanos);
    }

    /**
     * Returns how long a put has to wait. If the storage is full, the put is refused without waiting.
     *
     * @param owners the number of owners of a key; a node stores the puts of that many nodes like itself
     */
    long waitNanos(int owners, long nowNanos, long waitNanosMax) {
        long room = engine.roomForTombstones();
        if (room <= 0 || room == Long.MAX_VALUE) {
            return 0;
        }
        long gapNanos = lastingNanos / room * owners;
        return lastTurnNanos.updateAndGet(
                        last -> nowNanos + Math.max(0, Math.min(waitNanosMax, last - nowNanos + gapNanos)))
                - nowNanos;
    }

    /** Returns whether puts are being throttled. */
    boolean isActive() {
        return engine.roomForTombstones() != Long.MAX_VALUE;
    }
}
