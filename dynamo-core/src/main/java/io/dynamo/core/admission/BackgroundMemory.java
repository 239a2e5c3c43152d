package io.dynamo.core.admission;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of all records that hinted handoff, anti-entropy and recovery hold while they wait for a peer or
 * the disk (Dynamo §4.6, §4.7). They reserve memory for each record before reading or requesting it.
 *
 * <p>The size is not yet known at that point, so it is estimated from recent records and corrected afterwards. The
 * limit may therefore be exceeded by a few records when their size changes. A record larger than the limit is handled
 * alone.
 *
 * <p>Thread-safe; a single {@link Room} is not.
 */
public final class BackgroundMemory {

    private static final long ESTIMATE_MIN = 2_048;
    /** The estimate jumps up to the size of a larger record, but moves only 1/8 of the way down to a smaller one. */
    private static final int DECAY_DIVISOR = 8;

    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();
    private volatile long estimate;

    public BackgroundMemory(long bytesMax) {
        this.bytesMax = bytesMax;
        // Start with a large estimate, as the records may be large.
        this.estimate = Math.max(ESTIMATE_MIN, bytesMax / DECAY_DIVISOR);
    }

    /** Reserves room for one record of unknown size; returns null if the work has to wait. */
    public @Nullable Room reserve() {
        long expected = estimate;
        while (true) {
            long before = used.get();
            if (before > 0 && before + expected > bytesMax) {
                return null;
            }
            if (used.compareAndSet(before, before + expected)) {
                return new Room(expected);
            }
        }
    }

    /** Returns the bytes that are reserved now. */
    public long used() {
        return used.get();
    }

    private void updateEstimate(long bytes) {
        long before = estimate;
        estimate = Math.max(ESTIMATE_MIN, bytes >= before ? bytes : before - (before - bytes) / DECAY_DIVISOR);
    }

    /** The memory reserved for one record and all its copies. */
    public final class Room {

        private long reserved;
        private long needed;
        private boolean isReleased;

        private Room(long reserved) {
            this.reserved = reserved;
        }

        /** Accounts for one more copy of the record in memory, and grows the reservation if it is too small. */
        public void add(long bytes) {
            needed += bytes;
            if (!isReleased && needed > reserved) {
                used.addAndGet(needed - reserved);
                reserved = needed;
            }
        }

        /** Releases the reservation. Idempotent. */
        public void release() {
            if (!isReleased) {
                isReleased = true;
                used.addAndGet(-reserved);
                if (needed > 0) {
                    updateEstimate(needed);
                }
            }
        }
    }
}
