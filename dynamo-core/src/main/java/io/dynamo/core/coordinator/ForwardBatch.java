package io.dynamo.core.coordinator;

import io.dynamo.api.Trace;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Written;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the writes of a batch to one of their primaries, once. Without its answer, their outcomes are unknown. It
 * waits for that answer as an update waits for its {@link Sequencer}: while the node is busy, but not if it has paused.
 */
final class ForwardBatch extends CoordinatedRequest {

    private final Peer primary;
    private final SequencerWait wait;
    private final List<Map.Entry<StoredKey, WriteCommand>> puts;
    private final WritePlan plan;
    private boolean isBulk;
    private final CompletableFuture<List<Written<CoordinatedWrite>>> result;

    ForwardBatch(
            Coordinator coordinator,
            StorePolicy store,
            Peer primary,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            CompletableFuture<List<Written<CoordinatedWrite>>> result) {
        super(coordinator, store, plan.timeoutNanos(), /* recorder= */ null);
        this.primary = primary;
        Peer[] members =
                coordinator.routing().preferenceList(puts.getFirst().getKey().partition());
        this.wait = new SequencerWait(primary, members, startNanos, plan, failoverNanos());
        this.puts = puts;
        this.plan = plan;
        this.result = result;
    }

    void start(boolean isBulk) {
        this.isBulk = isBulk;
        requests.add(this);
        List<CoordinatePutRequest> forwarded = puts.stream()
                .map(put -> new CoordinatePutRequest(
                        store.name(),
                        put.getKey().key(),
                        put.getValue().withAttempt(Attempt.FIRST),
                        plan.acks(),
                        plan.sequencing()))
                .toList();
        boolean wasConnected = primary.isLinked();
        if (send(primary, new CoordinateBatchRequest(forwarded, isBulk))) {
            wakeIn(wait.onSent(requests.nanoTime()));
        } else { // The connection may have broken after it delivered the message.
            endAll(wasConnected ? Fate.UNKNOWN : Fate.NOT_APPLIED);
        }
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (response instanceof ProbeResponse) {
            return;
        }
        if (response instanceof CoordinateBatchResponse answer && answer.fates().size() == puts.size()) {
            for (int i = 0; i < puts.size(); i++) {
                if (answer.fates().get(i) == Fate.STORED && !isBulk) {
                    recordWrite(puts.get(i).getKey());
                }
            }
            end(Written.join(answer.fates(), answer.results(), this::resultOf));
        } else {
            // Even a rejection proves nothing, as the network may deliver the message twice.
            onClose();
        }
    }

    private @Nullable CoordinatedWrite resultOf(CoordinatePutResponse answer) {
        return answer.dot()
                .map(dot -> new CoordinatedWrite(dot, answer.timestamp(), primary.id(), answer.answers(), Trace.EMPTY))
                .orElse(null);
    }

    /** The batch is never resent: a primary that has restarted could answer that a write is not applied, although it is. */
    @Override
    protected void onWake(long nowNanos) {
        // The large batch of a bulk call may keep a healthy node from answering anything.
        SequencerWait.Action action = isBulk ? SequencerWait.Action.PROBE : wait.onWake(nowNanos);
        if (nowNanos >= deadlineNanos || !primary.isUp() || action == SequencerWait.Action.GIVE_UP) {
            onClose();
        } else if (isBulk) {
            primary.requestProbe();
            wakeIn(timing.forwardNanos());
        } else {
            if (action != SequencerWait.Action.WAIT) {
                primary.recordRequest(nowNanos);
                send(primary, new ProbeRequest(puts.getFirst().getKey().partition()));
            }
            wakeIn(wait.onSent(nowNanos));
        }
    }

    @Override
    protected boolean mayHold(StoredKey key, long beforeNanos) {
        return puts.stream().anyMatch(put -> put.getKey().equals(key));
    }

    @Override
    public void onClose() {
        endAll(Fate.UNKNOWN);
    }

    private void endAll(Fate fate) {
        end(Collections.nCopies(puts.size(), Written.of(fate)));
    }

    private void end(List<Written<CoordinatedWrite>> results) {
        requests.remove(this);
        result.complete(results);
    }
}
