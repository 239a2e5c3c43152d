package io.dynamo.core.node;

import io.dynamo.api.Outcome;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.Envelope;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Splits a batch of keys by {@link Lane}, runs each part on its lane, and combines the results (ADR 0060). It handles
 * batches both as their coordinator and as a replica. Thread-safe.
 */
public final class BatchDispatcher {
    private final NodeCore node;
    private final NodeLanes lanes;

    BatchDispatcher(NodeCore node, NodeLanes lanes) {
        this.node = node;
        this.lanes = lanes;
    }

    /** Reads many keys, as {@link Coordinator#readBatch} does. The keys of a lane that fails get empty results. */
    public CompletableFuture<List<Optional<CoordinatedRead>>> read(
            String store, List<StoredKey> keys, boolean withValues, ReadPlan plan) {
        return byLane(
                keys,
                key -> key,
                (lane, part) -> node.runOn(
                        lane,
                        plan.timeoutNanos(),
                        plan.isForClient(),
                        Outcome.NOT_APPLIED,
                        result -> lane.coordinator()
                                .readBatch(lane.services().policy(store), part, withValues, plan, result)),
                failure -> Optional.empty());
    }

    /**
     * Writes many keys, as {@link Coordinator#writeBatch} does. The writes are refused if the store has been dropped
     * since the caller saw {@code generation}.
     */
    public CompletableFuture<List<Fate>> write(
            String store, long generation, List<Map.Entry<StoredKey, WriteCommand>> puts, WritePlan plan) {
        long deadlineNanos = node.runtime().nanoTime() + plan.timeoutNanos();
        return byLane(
                puts,
                Map.Entry::getKey,
                (lane, part) -> node.runOn(
                        lane,
                        deadlineNanos - node.runtime().nanoTime(),
                        plan.isForClient(),
                        Outcome.UNKNOWN,
                        result -> {
                            if (node.isDropped(store, generation)) {
                                result.completeExceptionally(Coordinator.dropped(store));
                            } else {
                                lane.coordinator().writeBatch(lane.services().policy(store), part, plan, result);
                            }
                        }),
                Failures::fateAfter);
    }

    /** Serves each entry of another node's batch as a single request, and replies with one confirmation per entry. */
    void serve(Caller caller, Envelope envelope, BatchReplicaRequest batch) {
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        Map<Integer, List<Runnable>> tasksByLane = new TreeMap<>();
        for (BatchReplicaRequest.Entry entry : batch.entries()) {
            Message.Request single = batch.isWrite()
                    ? new PutReplicaRequest(
                            batch.store(), entry.key(), entry.set(), batch.sync(), entry.truncated(), List.of())
                    : new GetReplicaRequest(batch.store(), entry.key());
            RequestTarget to = RequestTarget.of(single, node.partitions());
            if (to == null) {
                return;
            }
            CompletableFuture<Message.Response> response = new CompletableFuture<>();
            answers.add(response.thenApply(answer -> confirms(answer, entry)));
            Caller ofEntry = new Caller(caller.peer(), caller.request(), caller.timeoutMicros(), response::complete);
            tasksByLane
                    .computeIfAbsent(laneOf(to.partition()), lane -> new ArrayList<>())
                    .add(node.servingTask(ofEntry, envelope, to, single));
        }
        tasksByLane.forEach((number, tasks) -> {
            NodeLane lane = lanes.all().get(number);
            node.offer(lane, caller, batch, () -> lane.services().runInSlices(tasks.iterator()));
        });
        var unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> caller.reply(new BatchReplicaResponse(
                        answers.stream().map(answer -> answer.getNow(false)).toList())));
    }

    /** Returns whether the entry's write was stored or, for a read, whether the replica has the entry's context. */
    private static boolean confirms(Message.Response response, BatchReplicaRequest.Entry entry) {
        return response instanceof GetReplicaResponse get
                ? entry.set().context().equals(get.set().context())
                : response instanceof PutReplicaResponse;
    }

    private int laneOf(int partition) {
        return lanes.of(partition).requests().laneNumber();
    }

    private <T, R> CompletableFuture<List<R>> byLane(
            List<T> items,
            Function<T, StoredKey> keyOf,
            BiFunction<NodeLane, List<T>, CompletableFuture<List<R>>> run,
            Function<Throwable, R> resultOfFailure) {
        return Scatter.gather(
                items,
                item -> laneOf(keyOf.apply(item).partition()),
                (number, part) -> run.apply(lanes.all().get(number), part),
                resultOfFailure);
    }
}
