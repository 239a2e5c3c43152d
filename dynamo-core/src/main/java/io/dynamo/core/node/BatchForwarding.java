package io.dynamo.core.node;

import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.CoordinatorSelection;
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
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Scatter;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Written;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Takes the writes of a batch to their coordinators, and serves those of other nodes. An update goes to its sequencer,
 * and any other write to this node if it is a primary, or else to the fastest one. Thread-safe.
 */
public final class BatchForwarding {

    private static final int REMEMBERED_BATCHES_MAX = 1_024;

    /** If the throttle would delay a batch for longer than its timeout divided by this, its puts wait one by one. */
    private static final int THROTTLE_DIVISOR = 16;

    private final NodeServices services;
    private final LocalRequests requests;
    private final NodeLanes lanes;
    private final BatchDispatcher local;
    private final Supplier<RoutingTable> routing;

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
            SequencedMap<Caller.Id, CompletableFuture<BitSet>> served = new LinkedHashMap<>();
            lane.handlers().onKey(CoordinateBatchRequest.class, (caller, _, request) -> {
                // A batch may arrive twice. The copy must not apply a put that was answered as not applied.
                CompletableFuture<BitSet> first = served.get(caller.id());
                if (first == null) {
                    served.put(caller.id(), serve(caller, request));
                } else if (first.isDone()) {
                    var _ = first.thenAccept(notApplied -> replyAgain(caller, request, notApplied));
                }
                if (served.size() > REMEMBERED_BATCHES_MAX) {
                    served.pollFirstEntry();
                }
            });
        }
    }

    /** Returns the node that coordinates the write of each key, as far as this node knows now. */
    public Function<StoredKey, Peer> coordinators(boolean takesTurn) {
        RoutingTable table = routing.get();
        Peer self = lanes.all().getFirst().services().self();
        long nowNanos = services.runtime().nanoTime();
        return key -> Objects.requireNonNullElse(
                takesTurn
                        ? SequencerSelection.likely(table, key, nowNanos)
                        : CoordinatorSelection.forBatch(table, key, nowNanos),
                self);
    }

    /** Writes many keys like {@link BatchDispatcher#write}, but each at its coordinator. They must fit into one message. */
    public CompletableFuture<List<Written<CoordinatedWrite>>> write(
            String store,
            long generation,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            boolean isBulk) {
        long values =
                puts.stream().filter(put -> put.getValue().value() != null).count();
        RoutingTable table = routing.get();
        int primaries = Math.min(table.quorum(store).n(), table.preferenceList(0).length);
        OptionalLong delay = lanes.putThrottle.reserveSlots(
                (int) values, primaries, services.runtime().nanoTime(), plan.timeoutNanos() / THROTTLE_DIVISOR);
        if (delay.isEmpty()) {
            return CompletableFuture.completedFuture(Collections.nCopies(puts.size(), Written.of(Fate.NOT_APPLIED)));
        }
        long delayNanos = delay.getAsLong();
        return delayNanos == 0
                ? send(store, generation, puts, plan, isBulk)
                : services.runtime()
                        .delay(delayNanos)
                        .thenCompose(_ -> send(
                                store, generation, puts, plan.withTimeout(plan.timeoutNanos() - delayNanos), isBulk));
    }

    private CompletableFuture<List<Written<CoordinatedWrite>>> send(
            String store,
            long generation,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            boolean isBulk) {
        Function<StoredKey, Peer> coordinators =
                coordinators(plan.sequencing().ticket().isPresent());
        return Scatter.gather(
                puts,
                put -> coordinators.apply(put.getKey()),
                (peer, its) -> peer.isSelf()
                        ? local.write(store, generation, its, plan, isBulk)
                        : forward(peer, store, generation, its, plan, isBulk),
                failure -> Written.of(Failures.fateAfter(failure)));
    }

    private CompletableFuture<List<Written<CoordinatedWrite>>> forward(
            Peer to,
            String store,
            long generation,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            boolean isBulk) {
        if (!to.servesBatches() || !(isBulk || CoordinatorSelection.isNear(to))) {
            return CompletableFuture.completedFuture(Collections.nCopies(puts.size(), Written.of(Fate.NOT_APPLIED)));
        }
        NodeLane lane = lanes.of(puts.getFirst().getKey().partition());
        return requests.runOn(
                lane,
                plan.timeoutNanos(),
                BatchDispatcher.stuckLimitNanos(plan.timeoutNanos(), plan.isForClient(), isBulk),
                /* isWrite= */ true,
                result -> {
                    if (requests.isDropped(store, generation)) {
                        result.completeExceptionally(Coordinator.dropped(store));
                    } else {
                        lane.coordinator().forwardBatch(lane.services().policy(store), to, puts, plan, isBulk, result);
                    }
                });
    }

    /** The results are not kept. A retry of each write finds them, as its version exists. */
    private static void replyAgain(Caller caller, CoordinateBatchRequest request, BitSet notApplied) {
        List<Fate> fates = IntStream.range(0, request.puts().size())
                .mapToObj(i -> notApplied.get(i) ? Fate.NOT_APPLIED : Fate.UNKNOWN)
                .toList();
        caller.reply(new CoordinateBatchResponse(fates, List.of()));
    }

    /** Coordinates and answers a batch. Returns the indexes of the writes that it has not applied. */
    private CompletableFuture<BitSet> serve(Caller caller, CoordinateBatchRequest request) {
        String store = request.store();
        var place = StoredKey.factory(store, services.partitions());
        List<Map.Entry<StoredKey, WriteCommand>> puts = request.puts().stream()
                .map(put -> Map.entry(place.apply(put.key()), put.write()))
                .toList();
        WritePlan plan = WritePlan.of(request.puts().getFirst(), caller);
        return local.write(store, services.stores().generation(store), puts, plan, request.isBulk())
                .thenApply(written -> {
                    BitSet notApplied = new BitSet();
                    List<CoordinatePutResponse> results = new ArrayList<>();
                    for (int i = 0; i < written.size(); i++) {
                        Written<CoordinatedWrite> each = written.get(i);
                        notApplied.set(i, each.fate() == Fate.NOT_APPLIED);
                        if (each.result() != null && !request.isBulk()) {
                            results.add(ReplicaRequestHandler.succeeded(each.result()));
                        }
                    }
                    caller.reply(new CoordinateBatchResponse(
                            written.stream().map(Written::fate).toList(), results));
                    return notApplied;
                });
    }
}
