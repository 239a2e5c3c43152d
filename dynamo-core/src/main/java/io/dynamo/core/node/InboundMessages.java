package io.dynamo.core.node;

import io.dynamo.core.membership.MembershipService;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Dispatches the messages of other nodes to {@linkplain Lane lanes}. Thread-safe, and never blocks. */
final class InboundMessages {

    private final NodeServices services;
    private final MembershipService membership;
    private final NodeLanes lanes;
    private final RequestFilter filter;

    InboundMessages(NodeServices services, MembershipService membership, NodeLanes lanes) {
        this.services = services;
        this.membership = membership;
        this.lanes = lanes;
        this.filter = new RequestFilter(services, membership);
    }

    void receive(Envelope envelope) {
        Message message = envelope.message();
        if (message instanceof Heartbeat heartbeat) {
            membership.learnStores(envelope.from(), heartbeat);
        }
        if (message instanceof Message.Notice) {
            countDropped(services.control().offer(() -> membership.onMessage(envelope), queueMax()));
            return;
        }
        Peer from = membership.peer(envelope.from());
        if (from == null || from.isSelf() || !services.stopReason().isEmpty()) {
            return;
        }
        if (message instanceof Message.Response response) {
            onResponse(from, envelope, response);
        } else if (message instanceof Message.Request request) {
            onRequest(new Caller(from, envelope.request(), envelope.timeoutMicros()), envelope, request);
        }
    }

    private void onResponse(Peer from, Envelope envelope, Message.Response response) {
        if (response instanceof ProbeResponse && envelope.incarnationId() == membership.incarnationId()) {
            from.recordReply();
        }
        // The request id contains the number of the lane that sent the request, if any.
        int laneNumber = PendingRequests.laneOf(envelope.request());
        // Ignore responses to an earlier incarnation of this node. Rejections are exempt, because a sender that has
        // just restarted does not know this node's incarnation id yet.
        if (laneNumber < lanes.all().size()
                && (envelope.incarnationId() == membership.incarnationId() || response instanceof Rejection)) {
            NodeLane lane = lanes.all().get(laneNumber);
            // Responses have extra room in the queue: the operations that fill the lane may be waiting for them.
            int answersMax = queueMax() + services.settings().limits().inFlightMax();
            countDropped(lane.lane()
                    .offer(() -> lane.requests().onResponse(from, envelope.request(), response), answersMax));
        }
    }

    private void onRequest(Caller caller, Envelope envelope, Message.Request request) {
        if (!filter.admitOrReject(caller, envelope)) {
            return;
        }
        if (request instanceof BatchReplicaRequest batch) {
            onBatch(caller, envelope, batch);
            return;
        }
        RequestTarget to = RequestTarget.of(request, services.partitions());
        if (to == null) {
            return;
        }
        NodeLane lane = lanes.of(to.partition());
        long arrivedNanos = services.runtime().nanoTime();
        Runnable task = () -> serve(lane, caller, envelope, to.key(), request, arrivedNanos);
        if (request instanceof PollKeyRequest || request instanceof PollGroupRequest) {
            countDropped(lane.longPolls().offer(task));
        } else {
            filter.offer(lane.lane(), caller, request, task, queueMax());
        }
    }

    /** Serves a request on its lane. {@code key} is null if the request concerns a whole partition. */
    private void serve(
            NodeLane lane,
            Caller caller,
            Envelope envelope,
            @Nullable StoredKey key,
            Message.Request request,
            long arrivedNanos) {
        if (!isPlacementCurrent(envelope, key == null ? null : key.store())) {
            membership.reject(caller, Rejection.Reason.OTHER_PLACEMENT);
        } else if (isAwaited(caller, arrivedNanos)) {
            lane.handlers().serve(caller, key, request);
        }
    }

    /** Splits another node's batch by lane (ADR 0060). A lane that is full or stuck denies only its own entries. */
    private void onBatch(Caller caller, Envelope envelope, BatchReplicaRequest request) {
        List<StoredKey> keys;
        try {
            var place = StoredKey.factory(request.store(), services.partitions());
            keys = request.entries().stream()
                    .map(entry -> place.apply(entry.key()))
                    .toList();
        } catch (IllegalArgumentException e) {
            return;
        }
        Map<Integer, List<Integer>> indexesByLane = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            indexesByLane
                    .computeIfAbsent(
                            lanes.of(keys.get(i).partition()).requests().laneNumber(), _ -> new ArrayList<>())
                    .add(i);
        }
        ServedBatch batch = new ServedBatch(caller, request, keys);
        long arrivedNanos = services.runtime().nanoTime();
        indexesByLane.forEach((number, indexes) -> {
            NodeLane lane = lanes.all().get(number);
            long bytes = 0;
            for (int index : indexes) {
                bytes += request.entries().get(index).set().encodedBytes();
            }
            Runnable task = () -> serveSlice(lane, batch, indexes, envelope, arrivedNanos);
            if (filter.tryOffer(lane.lane(), task, queueMax(), bytes) != null) {
                services.stats().shed();
                batch.deny(indexes);
            }
        });
    }

    /** Serves entries for one time slice. The other tasks of the lane go before the rest, which is checked again. */
    private void serveSlice(
            NodeLane lane, ServedBatch batch, List<Integer> indexes, Envelope envelope, long arrivedNanos) {
        if (!isPlacementCurrent(envelope, batch.request.store())) {
            batch.deny(indexes);
        } else if (isAwaited(batch.caller, arrivedNanos)) {
            int served = lane.replicaRequests().serveSlice(batch, indexes);
            if (served < indexes.size()) {
                List<Integer> rest = List.copyOf(indexes.subList(served, indexes.size()));
                lane.lane().executeLater(() -> serveSlice(lane, batch, rest, envelope, arrivedNanos));
            }
        }
    }

    /**
     * Returns whether a request that was queued still has this node's placement. A write under the old placement could
     * miss a new primary that has already copied the partition from this node.
     */
    private boolean isPlacementCurrent(Envelope envelope, @Nullable String store) {
        // Read "dropping" before the placement. A drop changes the placement and then clears "dropping", so in this
        // order at least one of the two checks notices it.
        boolean isDropping = store != null && services.stores().dropping().contains(store);
        return !isDropping && envelope.placement() == membership.placementDigest();
    }

    /** Returns false once the sender's timeout has passed: its request would only delay others. */
    private boolean isAwaited(Caller caller, long arrivedNanos) {
        return services.runtime().nanoTime() - arrivedNanos <= TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros());
    }

    private void countDropped(boolean wasQueued) {
        if (!wasQueued) {
            services.stats().dropped();
        }
    }

    private int queueMax() {
        return services.settings().limits().laneQueueMax();
    }
}
