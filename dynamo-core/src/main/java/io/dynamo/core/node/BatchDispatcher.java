package io.dynamo.core.node;

import io.dynamo.core.coordinator.Batch;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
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
import io.dynamo.spi.internal.ByteStore.Fate;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Splits a batch of keys by {@link Lane}, runs each part on its lane, and combines the results (ADR 0060). It handles
 * batches both as their coordinator and as a replica. Thread-safe.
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

    /** Serves the entries of another node's batch on their lanes, and replies with one confirmation per entry. */
    void serve(InboundMessages inbound, Caller caller, Envelope envelope, BatchReplicaRequest batch) {
        List<StoredKey> keys;
        try {
            keys = batch.entries().stream()
                    .map(entry -> services.storedKeyOf(batch.store(), entry.key()))
                    .toList();
        } catch (IllegalArgumentException e) {
            return;
        }
        Map<Integer, List<Integer>> indexesByLane = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            indexesByLane
                    .computeIfAbsent(laneOf(keys.get(i).partition()), lane -> new ArrayList<>())
                    .add(i);
        }
        Serving serving = new Serving(inbound, caller, envelope, batch, keys);
        indexesByLane.forEach((number, indexes) -> serving.offer(lanes.all().get(number), indexes));
    }

    /** Passes each entry to the handler of single requests, so that merging, recovery and watches exist once. */
    private final class Serving {
        private final InboundMessages inbound;
        private final Caller caller;
        private final Envelope envelope;
        private final BatchReplicaRequest batch;
        private final List<StoredKey> keys;
        private final long arrivedNanos = services.runtime().nanoTime();
        // Each lane sets its own elements, and the counter publishes them.
        private final Boolean[] confirmed;
        private final AtomicInteger unanswered;

        Serving(
                InboundMessages inbound,
                Caller caller,
                Envelope envelope,
                BatchReplicaRequest batch,
                List<StoredKey> keys) {
            this.inbound = inbound;
            this.caller = caller;
            this.envelope = envelope;
            this.batch = batch;
            this.keys = keys;
            this.confirmed = new Boolean[keys.size()];
            this.unanswered = new AtomicInteger(keys.size());
        }

        /** A lane that is full or stuck refuses only its own entries. */
        void offer(NodeLane lane, List<Integer> indexes) {
            var entries = indexes.stream().map(batch.entries()::get).toList();
            Iterator<Runnable> steps = indexes.stream()
                    .<Runnable>map(index -> () -> serve(lane, index))
                    .iterator();
            inbound.offer(
                    lane,
                    callerWith(refusal -> indexes.forEach(index -> answer(index, refusal))),
                    new BatchReplicaRequest(batch.store(), batch.isWrite(), batch.sync(), entries),
                    () -> lane.services().runInSlices(steps));
        }

        private void serve(NodeLane lane, int index) {
            BatchReplicaRequest.Entry entry = batch.entries().get(index);
            Message.Request single = batch.isWrite()
                    ? new PutReplicaRequest(
                            batch.store(), entry.key(), entry.set(), batch.sync(), entry.truncated(), List.of())
                    : new GetReplicaRequest(batch.store(), entry.key());
            inbound.serve(
                    lane,
                    callerWith(response -> answer(index, response)),
                    envelope,
                    keys.get(index),
                    single,
                    arrivedNanos);
        }

        private Caller callerWith(Consumer<Message.Response> responses) {
            return new Caller(caller.peer(), caller.request(), caller.timeoutMicros(), responses);
        }

        private void answer(int index, Message.Response response) {
            if (confirmed[index] == null) {
                confirmed[index] = confirms(response, batch.entries().get(index));
                if (unanswered.decrementAndGet() == 0) {
                    caller.reply(new BatchReplicaResponse(List.of(confirmed)));
                }
            }
        }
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
