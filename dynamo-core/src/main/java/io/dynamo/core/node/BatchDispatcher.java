package io.dynamo.core.node;

import io.dynamo.api.Outcome;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Scatter;
import io.dynamo.spi.ByteStore.Fate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Splits batches by lane: those that this node coordinates, and those that it serves as a replica (ADR 0060). Thread-safe. */
public final class BatchDispatcher {
    private final NodeCore node;
    private final NodeLanes lanes;

    BatchDispatcher(NodeCore node, NodeLanes lanes) {
        this.node = node;
        this.lanes = lanes;
    }

    /** See {@link Coordinator#readBatch}. */
    public CompletableFuture<List<Optional<VersionSet>>> read(String store, List<StoredKey> keys, ReadPlan plan) {
        return byLane(
                keys,
                key -> key,
                (lane, part) -> node.runOn(
                        lane,
                        plan.timeoutNanos(),
                        Outcome.NOT_APPLIED,
                        result -> lane.coordinator().readBatch(lane.services().policy(store), part, plan, result)),
                failure -> Optional.empty());
    }

    /** See {@link Coordinator#writeBatch}. {@code generation} is that of the store for which the writes are meant. */
    public CompletableFuture<List<Fate>> write(
            String store, long generation, List<Map.Entry<StoredKey, WriteCommand>> puts, WritePlan plan) {
        long deadlineNanos = node.runtime().nanoTime() + plan.timeoutNanos();
        return byLane(
                puts,
                Map.Entry::getKey,
                (lane, part) -> node.runOn(lane, deadlineNanos - node.runtime().nanoTime(), Outcome.UNKNOWN, result -> {
                    // In this order: a drop raises the generation before it opens the store again.
                    if (node.stores().dropping().contains(store)
                            || node.stores().generation(store) != generation) {
                        result.completeExceptionally(Coordinator.dropped(store));
                    } else {
                        lane.coordinator().writeBatch(lane.services().policy(store), part, plan, result);
                    }
                }),
                Failures::fateAfter);
    }

    /** Serves the batch of another node, under the same conditions as its single requests. */
    void serve(Caller caller, long placement, BatchReplicaRequest batch) {
        List<Map.Entry<StoredKey, BatchReplicaRequest.Entry>> entries;
        try {
            entries = batch.entries().stream()
                    .map(entry -> Map.entry(node.place(batch.store(), entry.key()), entry))
                    .toList();
        } catch (IllegalArgumentException malformed) {
            return;
        }
        long arrivedNanos = node.runtime().nanoTime();
        BooleanSupplier isCurrent = () -> !node.stores().dropping().contains(batch.store())
                && placement == node.membership().placement()
                && node.runtime().nanoTime() - arrivedNanos <= TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros());
        var unused = byLane(
                        entries,
                        Map.Entry::getKey,
                        (lane, part) -> serveOn(lane, caller, batch, part, isCurrent),
                        failure -> false)
                .thenAccept(confirmed -> caller.reply(new BatchReplicaResponse(confirmed)));
    }

    private CompletableFuture<List<Boolean>> serveOn(
            NodeLane lane,
            Caller caller,
            BatchReplicaRequest batch,
            List<Map.Entry<StoredKey, BatchReplicaRequest.Entry>> part,
            BooleanSupplier isCurrent) {
        List<CompletableFuture<Boolean>> answers = Stream.generate(CompletableFuture<Boolean>::new)
                .limit(part.size())
                .toList();
        Runnable task = () -> {
            for (int i = 0; i < part.size(); i++) {
                if (isCurrent.getAsBoolean()) {
                    serveEntry(
                            lane,
                            caller,
                            batch,
                            part.get(i).getKey(),
                            part.get(i).getValue(),
                            answers.get(i));
                } else {
                    answers.get(i).complete(false);
                }
            }
        };
        if (!lane.lane().offer(task, node.settings().limits().laneQueueMax())) {
            node.services().stats().dropped();
            answers.forEach(answer -> answer.complete(false));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        answers.stream().map(answer -> answer.getNow(false)).toList());
    }

    private static void serveEntry(
            NodeLane lane,
            Caller caller,
            BatchReplicaRequest batch,
            StoredKey key,
            BatchReplicaRequest.Entry entry,
            CompletableFuture<Boolean> isConfirmed) {
        Message.Request single = batch.isWrite()
                ? new PutReplicaRequest(
                        batch.store(), entry.key(), entry.set(), batch.sync(), entry.truncated(), List.of())
                : new GetReplicaRequest(batch.store(), entry.key());
        Consumer<Message.Response> answer = response -> isConfirmed.complete(
                response instanceof GetReplicaResponse get
                        ? entry.set().context().covers(get.set().context())
                        : response instanceof PutReplicaResponse);
        lane.handlers().serve(new Caller(caller.peer(), caller.request(), caller.timeoutMicros(), answer), key, single);
    }

    private <T, R> CompletableFuture<List<R>> byLane(
            List<T> items,
            Function<T, StoredKey> keyOf,
            BiFunction<NodeLane, List<T>, CompletableFuture<List<R>>> run,
            Function<Throwable, R> failed) {
        return Scatter.gather(
                items,
                item -> lanes.of(keyOf.apply(item).partition()).requests().number(),
                (number, part) -> run.apply(lanes.all().get(number), part),
                failed);
    }
}
