package io.dynamo.core.node;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.coordinator.Batch;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Scatter;
import io.dynamo.spi.internal.ByteStore.Written;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Splits a batch of keys by {@link Lane}, runs each part on its lane, and combines the results (ADR 0060).
 * Thread-safe.
 */
public final class BatchDispatcher {
    private static final long STUCK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final NodeServices services;
    private final LocalRequests requests;
    private final NodeLanes lanes;

    BatchDispatcher(NodeServices services, LocalRequests requests, NodeLanes lanes) {
        this.services = services;
        this.requests = requests;
        this.lanes = lanes;
    }

    /** Reads many keys, as {@link Coordinator#readBatch} does. The keys of a lane that fails get empty results. */
    public CompletableFuture<List<Optional<CoordinatedRead>>> read(
            String store, List<StoredKey> keys, boolean withValues, ReadPlan plan, boolean isBulk) {
        return byLane(
                isBulk,
                keys,
                key -> key,
                (lane, part, share) -> requests.runOn(
                        lane,
                        plan.timeoutNanos(),
                        stuckLimitNanos(plan.timeoutNanos(), plan.isForClient(), isBulk),
                        /* isWrite= */ false,
                        result -> lane.coordinator()
                                .readBatch(lane.services().policy(store), part, withValues, plan, share, result)),
                failure -> Optional.empty());
    }

    /**
     * Writes many keys, as {@link Coordinator#writeBatch} does. The writes are refused if the store has been dropped
     * since the caller saw {@code generation}.
     */
    public CompletableFuture<List<Written<CoordinatedWrite>>> write(
            String store,
            long generation,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            boolean isBulk) {
        long deadlineNanos = services.runtime().nanoTime() + plan.timeoutNanos();
        return byLane(
                isBulk,
                puts,
                Map.Entry::getKey,
                (lane, part, share) -> requests.runOn(
                        lane,
                        deadlineNanos - services.runtime().nanoTime(),
                        stuckLimitNanos(plan.timeoutNanos(), plan.isForClient(), isBulk),
                        /* isWrite= */ true,
                        result -> {
                            if (requests.isDropped(store, generation)) {
                                result.completeExceptionally(Coordinator.dropped(store));
                            } else {
                                lane.coordinator().writeBatch(lane.services().policy(store), part, plan, share, result);
                            }
                        }),
                failure -> Written.of(Failures.fateAfter(failure)));
    }

    /** A stuck lane must not hold up the single calls whose keys are on other lanes. */
    static long stuckLimitNanos(long timeoutNanos, boolean isForClient, boolean isBulk) {
        long nanos = LocalRequests.stuckLimitNanos(timeoutNanos, isForClient);
        return isBulk ? nanos : Math.min(nanos, STUCK_NANOS);
    }

    private int laneOf(int partition) {
        return lanes.of(partition).requests().laneNumber();
    }

    /** Starts the part of a batch that belongs to one lane. */
    private interface PartStarter<T, R> {
        CompletableFuture<List<R>> start(NodeLane lane, List<T> part, Batch.Share share);
    }

    private <T, R> CompletableFuture<List<R>> byLane(
            boolean isBulk,
            List<T> items,
            Function<T, StoredKey> keyOf,
            PartStarter<T, R> starter,
            Function<Throwable, R> resultOfFailure) {
        if (!isBulk && services.readLatency().isSlow()) {
            // Each call would wait for the disk reads of all others.
            return CompletableFuture.completedFuture(Collections.nCopies(
                    items.size(), resultOfFailure.apply(new UnavailableException("the disk is slow"))));
        }
        Batch batch = new Batch(isBulk);
        CompletableFuture<List<R>> results = Scatter.gather(
                items,
                item -> laneOf(keyOf.apply(item).partition()),
                (number, part) -> {
                    Batch.Share share = batch.addLane();
                    return Failures.attempt(() -> starter.start(lanes.all().get(number), part, share))
                            .whenComplete((ended, failure) -> share.release());
                },
                resultOfFailure);
        batch.seal();
        return results;
    }
}
