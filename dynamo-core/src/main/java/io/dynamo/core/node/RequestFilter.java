package io.dynamo.core.node;

import io.dynamo.core.membership.MembershipService;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.internal.operation.OperationLimit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Rejects requests that were sent to another incarnation of this node, use another placement, come from a removed
 * member, or are too old. Thread-safe.
 */
final class RequestFilter {

    private final MembershipService membership;
    private final NodeStats stats;
    // The values of the writes that wait in all lanes.
    private final AtomicLong queuedBytes = new AtomicLong();

    RequestFilter(NodeServices services, MembershipService membership) {
        this.membership = membership;
        this.stats = services.stats();
    }

    boolean admits(Caller caller, Envelope envelope) {
        if (envelope.incarnationId() != membership.incarnationId()) {
            reject(caller, Rejection.Reason.STALE_INCARNATION);
            return false;
        }
        if (envelope.placement() != membership.placement() || caller.peer().isRemoved()) {
            rejectPlacement(caller);
            return false;
        }
        if (membership.isTooOld(envelope)) {
            // No rejection is needed: a sender that still waits sends it again.
            stats.tooOld();
            return false;
        }
        return true;
    }

    /** Queues a request on its lane, unless that has too many tasks or the lanes hold too many bytes. */
    void offer(Lane lane, Caller caller, Message.Request request, Runnable task, int queueMax) {
        long bytes = valueBytes(request);
        if (bytes == 0 ? !lane.offer(task, queueMax) : !offerCounted(lane, task, queueMax, bytes)) {
            onLaneFull(caller, request, queueMax);
        }
    }

    private boolean offerCounted(Lane lane, Runnable task, int queueMax, long bytes) {
        Runnable counted = () -> {
            queuedBytes.addAndGet(-bytes);
            task.run();
        };
        boolean isQueued = queuedBytes.getAndAdd(bytes) < OperationLimit.BYTES_MAX && lane.offer(counted, queueMax);
        queuedBytes.addAndGet(isQueued ? 0 : -bytes);
        return isQueued;
    }

    private static long valueBytes(Message.Request request) {
        if (request instanceof BatchReplicaRequest batch) {
            return batch.entries().stream()
                    .mapToLong(entry -> entry.set().encodedBytes())
                    .sum();
        }
        if (request instanceof CoordinatePutRequest put) {
            return put.write().value() == null ? 0 : put.write().value().length;
        }
        return request instanceof PutReplicaRequest put ? put.set().encodedBytes() : 0;
    }

    void rejectPlacement(Caller caller) {
        if (caller.batch() == null) {
            reject(caller, Rejection.Reason.OTHER_PLACEMENT);
        } else {
            // A batch gets one response, not a rejection and a heartbeat per entry.
            caller.reject(Rejection.Reason.OTHER_PLACEMENT, "the placement has changed");
        }
    }

    private void reject(Caller caller, Rejection.Reason reason) {
        membership.reject(caller, reason);
    }

    /**
     * Refuses a request because its lane is full. A read is rejected, so that its sender asks another replica. A write
     * is dropped, and its sender sends it again. It must not be rejected, as that means "not applied": the network may
     * have delivered it twice, and the other copy may be in the queue. A batch is rejected, which only
     * leaves its keys unconfirmed.
     */
    private void onLaneFull(Caller caller, Message.Request request, int queueMax) {
        boolean isWrite = request instanceof PutReplicaRequest || request instanceof CoordinatePutRequest;
        if (isWrite || request instanceof ProbeRequest) {
            stats.dropped();
        } else {
            stats.shed();
            caller.reject(
                    Rejection.Reason.OVERLOADED,
                    "a lane has " + queueMax + " waiting tasks (limits.lane-queue), or large ones");
        }
    }
}
