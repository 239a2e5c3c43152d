package io.dynamo.core.coordinator;

import io.dynamo.spi.StorageEngine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Throttles puts to the purge rate when tombstones are about to fill the storage. A tombstone must be kept for over a
 * minute, and in that time a fast writer could fill an in-memory engine of any size.
 *
 * <p>Puts are spaced so that the free space would last for a third of a tombstone's lifetime. As the free space
 * shrinks, the gaps grow, so some space is still left when the first tombstones are
 * {@linkplain io.dynamo.core.tombstone.Tombstones purged}. Write ids are limited in the same way: while all members
 * are up, they stay for three times {@code write-id.retention} at most. Thread-safe.
 */
public final class PutThrottle {

    private final StorageEngine engine;
    private final long spreadNanos;
    private final long idSpreadNanos;
    private final AtomicLong lastSlotNanos;

    /**
     * @param tombstoneLifetime the time from a delete to its purge; zero if nothing is purged
     */
    public PutThrottle(StorageEngine engine, Duration tombstoneLifetime, Duration idRetention, long nowNanos) {
        this.idSpreadNanos = idRetention.toNanos();
        this.engine = engine;
        this.spreadNanos = tombstoneLifetime.toNanos() / 3;
        this.lastSlotNanos = new AtomicLong(nowNanos);
    }

    /**
     * Reserves the next time slot for a put, and returns the delay until then. Returns 0 if the storage has ample room,
     * or is full of data: a put that will be refused need not wait.
     *
     * @param primaries the number of replicas of a key; for each put that it receives, a node stores about this many
     */
    long reserveSlot(int primaries, long nowNanos, long waitNanosMax) {
        long room = engine.remainingTombstoneCapacity(); // in tombstones; Long.MAX_VALUE if ample
        long gapNanos = Math.max(
                room <= 0 ? 0 : spreadNanos / room * primaries,
                idSpreadNanos / Math.max(1, engine.remainingWriteIdCapacity()));
        if (gapNanos == 0) {
            return 0;
        }
        // The slot is one gap after the previous slot, but neither in the past nor more than waitNanosMax from now.
        return lastSlotNanos.updateAndGet(
                        last -> nowNanos + Math.max(0, Math.min(waitNanosMax, last - nowNanos + gapNanos)))
                - nowNanos;
    }

    /** Returns whether puts are being throttled. */
    boolean isActive() {
        return engine.remainingTombstoneCapacity() != Long.MAX_VALUE
                || engine.remainingWriteIdCapacity() != Long.MAX_VALUE;
    }
}
