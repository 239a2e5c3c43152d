package io.dynamo.core.handoff;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.TransferRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;

/** Hands off one record to a primary replica, which merges it like any write. */
final class HandoffRequest {

    final PendingHandoffs.HandoffItem item;
    final Peer target;
    final Handoff.Page page;
    /** A hash of the partition assignment at the start. If that changes, new primaries may need the record too. */
    final long placement;

    private final TransferRequest transfer;

    /** Starts the delivery. Its end is reported to {@link Handoff#onRequestEnded} in a later task. */
    HandoffRequest(
            PendingRequests requests,
            Handoff handoff,
            PendingHandoffs.HandoffItem item,
            Peer target,
            boolean isSynced,
            Handoff.Page page) {
        this.item = item;
        this.target = target;
        this.page = page;
        this.placement = handoff.routing().digest();
        // This counter changes if the target loses its data; an acknowledgement then no longer counts.
        int dataGeneration = target.dataGeneration();
        this.transfer = TransferRequest.start(
                requests,
                target,
                item.key().partition(),
                new PutReplicaRequest(item.key().store(), item.key().key(), item.set(), isSynced),
                response -> handoff.onRequestEnded(
                        this, response instanceof PutReplicaResponse && dataGeneration == target.dataGeneration()));
    }

    void cancel() {
        transfer.onClose();
    }
}
