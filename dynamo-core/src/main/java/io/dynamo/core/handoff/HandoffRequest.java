package io.dynamo.core.handoff;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import java.util.concurrent.TimeUnit;

/** Hands off one record to a primary replica, which merges it like any write. Resends it until the timeout. */
final class HandoffRequest extends PendingRequest {

    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RESEND_NANOS = TIMEOUT_NANOS / 4;

    final PendingHandoffs.HandoffItem item;
    final Peer target;
    final Handoff.Page page;
    /** A hash of the partition assignment at sending time. If that changes, new primaries may need the record too. */
    final long placement;

    private final Handoff handoff;
    private final boolean isSynced;
    // A counter that changes if the target loses its data; an acknowledgement then no longer counts.
    private final int dataGeneration;

    HandoffRequest(
            PendingRequests requests,
            Handoff handoff,
            PendingHandoffs.HandoffItem item,
            Peer target,
            boolean isSynced,
            Handoff.Page page) {
        super(requests, TIMEOUT_NANOS);
        this.handoff = handoff;
        this.item = item;
        this.target = target;
        this.isSynced = isSynced;
        this.page = page;
        this.placement = handoff.routing().digest();
        this.dataGeneration = target.dataGeneration();
    }

    /** Sends the record; returns false if the transport rejects it. */
    boolean start() {
        requests.add(this);
        boolean isSent = send();
        if (isSent) {
            wakeIn(RESEND_NANOS);
        } else {
            requests.remove(this);
        }
        return isSent;
    }

    private boolean send() {
        return send(target, new PutReplicaRequest(item.key().store(), item.key().key(), item.set(), isSynced));
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (from == target) {
            end(response instanceof PutReplicaResponse && dataGeneration == target.dataGeneration());
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos || !send()) {
            end(/* isDelivered= */ false);
        } else {
            wakeIn(RESEND_NANOS);
        }
    }

    private void end(boolean isDelivered) {
        requests.remove(this);
        handoff.onRequestEnded(this, isDelivered);
    }
}
