package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.spi.internal.ByteStore.Fate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Forwards the puts of a batch to their {@link Sequencer}, once. Without its answer, their outcomes are unknown. */
final class ForwardBatch extends CoordinatedRequest {

    private final Peer sequencer;
    private final List<Map.Entry<StoredKey, WriteCommand>> puts;
    private final WritePlan plan;
    private final CompletableFuture<List<Fate>> result;

    ForwardBatch(
            Coordinator coordinator,
            StorePolicy store,
            Peer sequencer,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            CompletableFuture<List<Fate>> result) {
        super(coordinator, store, plan.timeoutNanos(), /* recorder= */ null);
        this.sequencer = sequencer;
        this.puts = puts;
        this.plan = plan;
        this.result = result;
    }

    void start() {
        requests.add(this);
        List<CoordinatePutRequest> forwarded = puts.stream()
                .map(put -> new CoordinatePutRequest(
                        store.name(), put.getKey().key(), put.getValue(), plan.acks(), plan.sequencing()))
                .toList();
        boolean wasConnected = sequencer.isLinked();
        if (send(sequencer, new CoordinateBatchRequest(forwarded))) {
            wakeIn(timing.forwardNanos());
        } else {
            // The connection may have broken after it delivered the message.
            end(Collections.nCopies(puts.size(), wasConnected ? Fate.UNKNOWN : Fate.NOT_APPLIED));
        }
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (response instanceof CoordinateBatchResponse answer && answer.fates().size() == puts.size()) {
            end(answer.fates());
        } else {
            // Even a rejection proves nothing, as the network may deliver the message twice.
            onClose();
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos || !sequencer.isUp()) {
            onClose();
        } else {
            sequencer.requestProbe();
            wakeIn(timing.forwardNanos());
        }
    }

    @Override
    protected boolean mayHold(StoredKey key, long beforeNanos) {
        return puts.stream().anyMatch(put -> put.getKey().equals(key));
    }

    @Override
    public void onClose() {
        end(Collections.nCopies(puts.size(), Fate.UNKNOWN));
    }

    private void end(List<Fate> fates) {
        requests.remove(this);
        result.complete(fates);
    }
}
