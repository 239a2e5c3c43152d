package io.dynamo.core.metrics;

import io.dynamo.spi.StorageException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how many writes of a node are acknowledged before the storage engine has them (Dynamo §6.1). The records
 * themselves are in {@code UncommittedRecords}.
 *
 * <p>Thread-safe.
 */
public final class WriteBuffer {

    private static final Logger LOG = LoggerFactory.getLogger(WriteBuffer.class);

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger peakWaiting = new AtomicInteger();
    private final LongAdder lost = new LongAdder();

    /** Reserves a place for one write; returns false if {@code max} writes are already buffered. */
    public boolean tryAcquire(int max) {
        int before;
        do {
            before = waiting.get();
            if (before >= max) {
                return false;
            }
        } while (!waiting.compareAndSet(before, before + 1));
        peakWaiting.accumulateAndGet(before + 1, Math::max);
        return true;
    }

    /** Releases the places of writes that the engine has completed. A {@code failure} means that they are lost. */
    public void release(int writes, @Nullable StorageException failure) {
        waiting.addAndGet(-writes);
        if (failure != null) {
            lost.add(writes);
            LOG.error(
                    "{} writes were acknowledged from the write buffer, but could not be written to this node's"
                            + " disk: {}",
                    writes,
                    failure.getMessage());
        }
    }

    /** Returns a snapshot; its fields may be from slightly different moments. */
    public Stats stats() {
        return new Stats(waiting.get(), peakWaiting.get(), lost.sum());
    }

    /**
     * Statistics since the node started.
     *
     * @param waiting the number of acknowledged writes that are not in the storage engine yet
     * @param most the highest value of {@code waiting} so far
     * @param lost the number of acknowledged writes whose commit failed
     */
    public record Stats(int waiting, int most, long lost) {}
}
