package io.dynamo.core.coordinator;

import io.dynamo.core.runtime.Lane;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Brings the {@linkplain BatchPart parts} of a batch from their {@linkplain Lane lanes} to its one {@link BatchRequest}
 * (ADR 0060). That request runs on the first lane that is ready, so not on one that is stuck. Thread-safe.
 */
public final class Batch {
    private final Queue<BatchPart<?>> ready = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable BatchRequest> request = new AtomicReference<>();

    /** Counts the lanes that are not ready yet, and one more until {@link #seal}. */
    private final AtomicInteger awaitedLanes = new AtomicInteger(1);

    private final AtomicInteger uncommittedParts = new AtomicInteger();
    private final boolean isBulk;

    /** {@code isBulk} is false for a batch of single calls, whose latency matters. */
    public Batch(boolean isBulk) {
        this.isBulk = isBulk;
    }

    /** The place of one lane in the batch. */
    public final class Share {
        private final AtomicBoolean isReady = new AtomicBoolean();

        private boolean hasPart; // confined to the lane

        private Share() {}

        boolean isBulk() {
            return isBulk;
        }

        /** Lets the batch go on without waiting for this lane. Does nothing if the lane has added its part. */
        public void release() {
            if (!isReady.getAndSet(true)) {
                countDown(awaitedLanes);
            }
        }

        /** Adds the lane's part. Runs on that lane. */
        void add(BatchPart<?> part) {
            hasPart = true;
            uncommittedParts.addAndGet(part.isCommitted() ? 0 : 1);
            ready.add(part);
            if (request.get() == null) {
                BatchRequest first = new BatchRequest(Batch.this, part);
                if (request.compareAndSet(null, first)) {
                    first.start();
                }
            }
            if (Objects.requireNonNull(request.get()).isFinished()) {
                part.onClose();
            }
            release();
        }

        void onCommitted() {
            if (hasPart) {
                countDown(uncommittedParts);
            }
        }
    }

    public Share addLane() {
        awaitedLanes.incrementAndGet();
        return new Share();
    }

    /** Declares that all lanes have been added. */
    public void seal() {
        countDown(awaitedLanes);
    }

    /** Wakes the request only for the last of the lanes, so that its work does not grow with their number. */
    private void countDown(AtomicInteger count) {
        BatchRequest started = count.decrementAndGet() == 0 && awaitedLanes.get() == 0 ? request.get() : null;
        if (started != null) {
            started.lane().execute(started::advance);
        }
    }

    @Nullable
    BatchPart<?> nextPart() {
        return ready.poll();
    }

    /** Returns whether the request has taken every part that there will be. */
    boolean isTaken() {
        return awaitedLanes.get() == 0 && ready.isEmpty();
    }
}
