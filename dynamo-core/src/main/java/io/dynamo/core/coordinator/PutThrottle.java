package io.dynamo.core.coordinator;

import io.dynamo.spi.StorageEngine;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;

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
        long gapNanos = gapNanos(primaries);
        if (gapNanos == 0) {
            return 0;
        }
        // The slot is one gap after the previous slot, but neither in the past nor more than waitNanosMax from now.
        return lastSlotNanos.updateAndGet(
                        last -> nowNanos + Math.max(0, Math.min(waitNanosMax, last - nowNanos + gapNanos)))
                - nowNanos;
    }

    /** Reserves the slots of a batch, and returns the delay until the last; empty if that would be too long. */
    public OptionalLong reserveSlots(int puts, int primaries, long nowNanos, long waitNanosMax) {
        long gapNanos = gapNanos(primaries) * puts;
        if (gapNanos == 0 || gapNanos > waitNanosMax) {
            return gapNanos == 0 ? OptionalLong.of(0) : OptionalLong.empty();
        }
        LongUnaryOperator delayAfter = last -> Math.max(0, last - nowNanos + gapNanos);
        long delayNanos = delayAfter.applyAsLong(lastSlotNanos.getAndUpdate(
                last -> delayAfter.applyAsLong(last) <= waitNanosMax ? nowNanos + delayAfter.applyAsLong(last) : last));
        return delayNanos <= waitNanosMax ? OptionalLong.of(delayNanos) : OptionalLong.empty();
    }

    private long gapNanos(int primaries) {
        long room = engine.remainingTombstoneCapacity(); // in tombstones; Long.MAX_VALUE if ample
        return Math.max(
                room <= 0 ? 0 : spreadNanos / room * primaries,
                idSpreadNanos / Math.max(1, engine.remainingWriteIdCapacity()));
    }
}
