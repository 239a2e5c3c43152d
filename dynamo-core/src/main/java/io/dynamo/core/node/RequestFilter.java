package io.dynamo.core.node;

import io.dynamo.core.membership.Membership;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;

/**
 * Rejects requests that were sent to another incarnation of this node, use another placement, or are too old. Thread:
 * any.
 */
final class RequestFilter {

    private final String node;
    private final Membership membership;
    private final NodeStats stats;

    RequestFilter(NodeServices services, Membership membership) {
        this.node = services.id();
        this.membership = membership;
        this.stats = services.stats();
    }

    boolean admits(Peer from, Envelope envelope, Message.Request request) {
        if (envelope.session() != membership.session()) {
            reject(from, request, Rejection.Reason.STALE_SESSION);
            return false;
        }
        if (envelope.placement() != membership.placement()) {
            rejectPlacement(from, request);
            return false;
        }
        if (membership.isTooOld(envelope)) {
            // No rejection is needed: a sender that still waits sends it again.
            stats.tooOld();
            return false;
        }
        return true;
    }

    void rejectPlacement(Peer from, Message.Request request) {
        reject(from, request, Rejection.Reason.OTHER_PLACEMENT);
    }

    private void reject(Peer from, Message.Request request, Rejection.Reason reason) {
        membership.reject(from, new Rejection(request.request(), reason, node));
    }

    /**
     * Refuses a request because its lane is full. A read is rejected, so that its sender asks another replica. A write
     * is dropped, and its sender sends it again. It must not be rejected, as that means "not applied": the network may
     * have delivered it twice, and the other copy may be in the queue.
     */
    void onLaneFull(Peer from, Message.Request request, int queueMax) {
        boolean isWrite = request instanceof PutReplicaRequest || request instanceof CoordinatePutRequest;
        if (isWrite || request instanceof ProbeRequest) {
            stats.dropped();
        } else {
            stats.shed();
            from.send(new Rejection(
                    request.request(),
                    Rejection.Reason.OVERLOADED,
                    "a lane has " + queueMax + " waiting tasks (limits.lane-queue)"));
        }
    }
}
