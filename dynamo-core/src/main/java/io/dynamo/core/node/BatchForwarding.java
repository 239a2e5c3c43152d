package io.dynamo.core.node;

import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.SequencerSelection;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Scatter;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Fate;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Takes the puts of a batch that take turns to the sequencers of their keys, and serves those of other nodes. Thread-safe. */
public final class BatchForwarding {

    private static final int REMEMBERED_BATCHES_MAX = 1_024;

    private final NodeServices services;
    private final LocalRequests requests;
    private final NodeLanes lanes;
    private final BatchDispatcher local;
    private final Supplier<RoutingTable> routing;

    /** The puts of one message, or those that this node coordinates. */
    private static final class Part {
        final Peer sequencer;
        int bytes;

        Part(Peer sequencer) {
            this.sequencer = sequencer;
        }
    }

    BatchForwarding(
            NodeServices services,
            LocalRequests requests,
            NodeLanes lanes,
            BatchDispatcher local,
            Supplier<RoutingTable> routing) {
        this.services = services;
        this.requests = requests;
        this.lanes = lanes;
        this.local = local;
        this.routing = routing;
        for (NodeLane lane : lanes.all()) {
            SequencedSet<Caller.Id> served = new LinkedHashSet<>();
            lane.handlers().onKey(CoordinateBatchRequest.class, (caller, _, request) -> {
                // The network may deliver a batch twice. The copy must not apply a put that was answered as not
                // applied.
                if (served.add(caller.id())) {
                    serve(caller, request);
                }
                if (served.size() > REMEMBERED_BATCHES_MAX) {
                    served.removeFirst();
                }
            });
        }
    }

    /** Writes many keys like {@link BatchDispatcher#write}, but each at its sequencer. */
    public CompletableFuture<List<Fate>> write(
            String store, long generation, List<Map.Entry<StoredKey, WriteCommand>> puts, WritePlan plan) {
        RoutingTable table = routing.get();
        Peer self = lanes.all().getFirst().services().self();
        long nowNanos = services.runtime().nanoTime();
        Map<String, Part> latest = new LinkedHashMap<>();
        return Scatter.gather(
                puts,
                put -> partOf(
                        put,
                        Objects.requireNonNullElse(SequencerSelection.likely(table, put.getKey(), nowNanos), self),
                        latest),
                (part, its) -> part.sequencer.isSelf()
                        ? local.write(store, generation, its, plan)
                        : forward(part.sequencer, store, generation, its, plan),
                Failures::fateAfter);
    }

    /** Adds a put to the latest message for its sequencer, or to a new one if that is full. */
    private static Part partOf(Map.Entry<StoredKey, WriteCommand> put, Peer sequencer, Map<String, Part> latest) {
        Part part = latest.get(sequencer.id());
        if (part == null || (part.bytes >= ByteStore.BATCH_BYTES_MAX && !sequencer.isSelf())) {
            part = new Part(sequencer);
            latest.put(sequencer.id(), part);
        }
        int valueBytes = Objects.requireNonNull(put.getValue().value()).length;
        part.bytes += ByteStore.batchedBytes("", put.getKey().bytes().length + valueBytes);
        return part;
    }

    private CompletableFuture<List<Fate>> forward(
            Peer to, String store, long generation, List<Map.Entry<StoredKey, WriteCommand>> puts, WritePlan plan) {
        NodeLane lane = lanes.of(puts.getFirst().getKey().partition());
        return requests.runOn(
                lane,
                plan.timeoutNanos(),
                plan.isForClient(),
                /* isWrite= */ true,
                result -> {
                    if (requests.isDropped(store, generation)) {
                        result.completeExceptionally(Coordinator.dropped(store));
                    } else {
                        lane.coordinator().forwardBatch(lane.services().policy(store), to, puts, plan, result);
                    }
                });
    }

    private void serve(Caller caller, CoordinateBatchRequest request) {
        String store = request.store();
        var place = StoredKey.factory(store, services.partitions());
        List<Map.Entry<StoredKey, WriteCommand>> puts = request.puts().stream()
                .map(put -> Map.entry(place.apply(put.key()), put.write()))
                .toList();
        WritePlan plan = WritePlan.of(request.puts().getFirst(), caller);
        var _ = local.write(store, services.stores().generation(store), puts, plan)
                .thenAccept(fates -> caller.reply(new CoordinateBatchResponse(fates)));
    }
}
