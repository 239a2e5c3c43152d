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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Dispatches the messages of other nodes to {@linkplain Lane lanes}. Thread-safe, and never blocks. */
final class InboundMessages {

    private final NodeServices services;
    private final MembershipService membership;
    private final NodeLanes lanes;
    private final BatchDispatcher batches;
    private final RequestFilter filter;

    InboundMessages(NodeServices services, MembershipService membership, NodeLanes lanes, BatchDispatcher batches) {
        this.services = services;
        this.membership = membership;
        this.lanes = lanes;
        this.batches = batches;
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
            batches.serve(this, caller, envelope, batch);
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
            offer(lane, caller, request, task);
        }
    }

    /** Serves a request on its lane. {@code key} is null if the request concerns a whole partition. */
    void serve(
            NodeLane lane,
            Caller caller,
            Envelope envelope,
            @Nullable StoredKey key,
            Message.Request request,
            long arrivedNanos) {
        // Read "dropping" before the placement. A drop changes the placement and then clears "dropping", so in this
        // order at least one of the two checks notices it.
        boolean isDropping = key != null && services.stores().dropping().contains(key.store());
        // The placement may have changed while the request was queued. A write under the old placement could miss a
        // new primary that has already copied the partition from this node.
        if (isDropping || envelope.placement() != membership.placementDigest()) {
            filter.rejectPlacement(caller);
            return;
        }
        // Skip the request if its sender's timeout has passed, because it would only delay other requests.
        if (services.runtime().nanoTime() - arrivedNanos <= TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros())) {
            lane.handlers().serve(caller, key, request);
        }
    }

    void offer(NodeLane lane, Caller caller, Message.Request request, Runnable task) {
        filter.offer(lane.lane(), caller, request, task, queueMax());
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
