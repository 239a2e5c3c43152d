package io.dynamo.core.node;

import io.dynamo.core.coordinator.Batch;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Scatter;
import io.dynamo.spi.internal.ByteStore.Fate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Splits a batch of keys by {@link Lane}, runs each part on its lane, and combines the results (ADR 0060).
 * Thread-safe.
 */
public final class BatchDispatcher {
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
            String store, List<StoredKey> keys, boolean withValues, ReadPlan plan) {
        return byLane(
                keys,
                key -> key,
                (lane, part, share) -> requests.runOn(
                        lane,
                        plan.timeoutNanos(),
                        plan.isForClient(),
                        /* isWrite= */ false,
                        result -> lane.coordinator()
                                .readBatch(lane.services().policy(store), part, withValues, plan, share, result)),
                failure -> Optional.empty());
    }

    /**
     * Writes many keys, as {@link Coordinator#writeBatch} does. The writes are refused if the store has been dropped
     * since the caller saw {@code generation}.
     */
    public CompletableFuture<List<Fate>> write(
            String store, long generation, List<Map.Entry<StoredKey, WriteCommand>> puts, WritePlan plan) {
        long deadlineNanos = services.runtime().nanoTime() + plan.timeoutNanos();
        return byLane(
                puts,
                Map.Entry::getKey,
                (lane, part, share) -> requests.runOn(
                        lane,
                        deadlineNanos - services.runtime().nanoTime(),
                        plan.isForClient(),
                        /* isWrite= */ true,
                        result -> {
                            if (requests.isDropped(store, generation)) {
                                result.completeExceptionally(Coordinator.dropped(store));
                            } else {
                                lane.coordinator().writeBatch(lane.services().policy(store), part, plan, share, result);
                            }
                        }),
                Failures::fateAfter);
    }

    private int laneOf(int partition) {
        return lanes.of(partition).requests().laneNumber();
    }

    /** Starts the part of a batch that belongs to one lane. */
    private interface PartStarter<T, R> {
        CompletableFuture<List<R>> start(NodeLane lane, List<T> part, Batch.Share share);
    }

    private <T, R> CompletableFuture<List<R>> byLane(
            List<T> items,
            Function<T, StoredKey> keyOf,
            PartStarter<T, R> starter,
            Function<Throwable, R> resultOfFailure) {
        Batch batch = new Batch();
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
