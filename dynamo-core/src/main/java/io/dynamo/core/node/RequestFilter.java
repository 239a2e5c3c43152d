package io.dynamo.core.node;

import io.dynamo.core.membership.MembershipService;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.Placement;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.internal.operation.OperationLimit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests that were sent to an earlier {@link Incarnation} of this node, assume another {@link Placement},
 * come from a removed member, or are too old. It also limits the queues of the {@linkplain Lane lanes}. Thread-safe.
 */
final class RequestFilter {

    /** Once a lane has been stuck for this long, other nodes learn that they need not wait for it. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MembershipService membership;
    private final NodeStats stats;
    // The total size of the values of the writes that are queued in all lanes.
    private final AtomicLong queuedBytes = new AtomicLong();

    RequestFilter(NodeServices services, MembershipService membership) {
        this.membership = membership;
        this.stats = services.stats();
    }

    boolean admitOrReject(Caller caller, Envelope envelope) {
        if (envelope.incarnationId() != membership.incarnationId()) {
            reject(caller, Rejection.Reason.STALE_INCARNATION);
            return false;
        }
        if (envelope.placement() != membership.placementDigest()
                || caller.peer().isRemoved()) {
            reject(caller, Rejection.Reason.OTHER_PLACEMENT);
            return false;
        }
        if (membership.isTooOld(envelope)) {
            // No rejection is needed: a sender that is still waiting resends the request.
            stats.tooOld();
            return false;
        }
        return true;
    }

    /** Queues a request on its lane, unless that is stuck or has too many tasks, or all lanes hold too many bytes. */
    void offer(Lane lane, Caller caller, Message.Request request, Runnable task, int queueMax) {
        Rejection rejection = tryOffer(lane, task, queueMax, valueBytes(request));
        if (rejection != null) {
            refuse(caller, request, rejection);
        }
    }

    /** Queues a task that holds {@code bytes} of values. Returns null if it was queued, and otherwise the reason. */
    @Nullable
    Rejection tryOffer(Lane lane, Runnable task, int queueMax, long bytes) {
        if (LaneWatchdog.isStuck(lane, STUCK_NANOS)) {
            return new Rejection(Rejection.Reason.STUCK, LaneWatchdog.PROBLEM);
        } else if (bytes == 0 ? !lane.offer(task, queueMax) : !offerCounted(lane, task, queueMax, bytes)) {
            String detail = "a lane has " + queueMax + " waiting tasks (limits.lane-queue), or large ones";
            return new Rejection(Rejection.Reason.OVERLOADED, detail);
        }
        return null;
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
        if (request instanceof CoordinateBatchRequest batch) {
            return batch.puts().stream().mapToLong(RequestFilter::valueBytes).sum();
        } else if (request instanceof CoordinatePutRequest put) {
            return put.write().value() == null ? 0 : put.write().value().length;
        }
        return request instanceof PutReplicaRequest put ? put.set().encodedBytes() : 0;
    }

    private void reject(Caller caller, Rejection.Reason reason) {
        membership.reject(caller, reason);
    }

    /**
     * Refuses a request that its lane cannot take. A read is rejected, so that its sender asks another replica. A write
     * is dropped instead, and its sender resends it: a rejection would mean "not applied", but the network may have
     * delivered the write twice, and the other copy may be queued.
     */
    private void refuse(Caller caller, Message.Request request, Rejection rejection) {
        boolean isWrite = request instanceof PutReplicaRequest || request instanceof CoordinatePutRequest;
        if (isWrite || request instanceof ProbeRequest) {
            stats.dropped();
        } else {
            stats.shed();
            caller.reply(rejection);
        }
    }
}
