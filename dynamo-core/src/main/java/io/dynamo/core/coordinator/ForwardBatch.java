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
 * Forwards the writes of a batch to one of their primaries. Without its answer, their outcomes are unknown.
 *
 * <p>Updates wait as they do for a {@link Sequencer}: while the node is busy, but not if it has paused. Other writes of
 * single calls wait no longer than a batch lasts. A bulk call's large batch is not resent, and its updates wait for as
 * long as the node is up.
 */
final class ForwardBatch extends CoordinatedRequest {
    private final Peer primary;
    private final long incarnationId;
    private final SequencerWait wait;
    private final List<Map.Entry<StoredKey, WriteCommand>> puts;
    private final WritePlan plan;
    private final CoordinateBatchRequest message;
    private final CompletableFuture<List<Written<CoordinatedWrite>>> result;

    ForwardBatch(
            Coordinator coordinator,
            StorePolicy store,
            Peer primary,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            boolean isBulk,
            CompletableFuture<List<Written<CoordinatedWrite>>> result) {
        super(coordinator, store, plan.timeoutNanos(), /* recorder= */ null);
        this.primary = primary;
        this.incarnationId = primary.incarnationId();
        Peer[] members =
                coordinator.routing().preferenceList(puts.getFirst().getKey().partition());
        this.wait = new SequencerWait(primary, members, startNanos, plan, timing.forwardNanos());
        this.puts = puts;
        this.plan = plan;
        this.message =
                new CoordinateBatchRequest(puts.stream().map(this::forwarded).toList(), isBulk);
        this.result = result;
    }

    private CoordinatePutRequest forwarded(Map.Entry<StoredKey, WriteCommand> put) {
        return new CoordinatePutRequest(
                store.name(),
                put.getKey().key(),
                put.getValue().withAttempt(Attempt.FIRST),
                plan.acks(),
                plan.sequencing());
    }

    void start() {
        requests.add(this);
        boolean wasConnected = primary.isLinked();
        if (!sendBatch()) {
            // The connection may have broken after it delivered the message.
            endAll(wasConnected ? Fate.UNKNOWN : Fate.NOT_APPLIED);
        }
    }

    /** A primary that has restarted could answer that a write is not applied, although an earlier copy has applied it. */
    private boolean sendBatch() {
        boolean isSent = primary.incarnationId() == incarnationId
                && send(primary, message)
                && primary.incarnationId() == incarnationId;
        if (isSent) {
            wakeIn(wait.onSent(requests.nanoTime()));
        }
        return isSent;
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (response instanceof CoordinateBatchResponse answer && answer.fates().size() == puts.size()) {
            for (int i = 0; i < puts.size(); i++) {
                if (answer.fates().get(i) == Fate.STORED && !message.isBulk()) {
                    recordWrite(puts.get(i).getKey());
                }
            }
            end(Written.join(answer.fates(), answer.results(), this::resultOf));
        } else if (!(response instanceof ProbeResponse)) {
            // Even a rejection proves nothing, as the network may deliver the message twice.
            onClose();
        }
    }

    private @Nullable CoordinatedWrite resultOf(CoordinatePutResponse answer) {
        return answer.dot()
                .map(dot -> new CoordinatedWrite(dot, answer.timestamp(), primary.id(), answer.answers(), Trace.EMPTY))
                .orElse(null);
    }

    @Override
    protected void onWake(long nowNanos) {
        SequencerWait.Action action = wait.onWake(nowNanos);
        boolean isOver = message.isBulk()
                ? !plan.takesTurn() && SequencerSelection.silenceLeftNanos(primary, nowNanos) <= 0
                : action == SequencerWait.Action.GIVE_UP
                        || (!plan.takesTurn() && elapsedNanos() > failoverNanos() + timing.slowPrimaryNanos());
        if (isOver || nowNanos >= deadlineNanos || !primary.isUp()) {
            onClose();
        } else if (action == SequencerWait.Action.RESEND && !message.isBulk()) {
            if (!sendBatch()) {
                onClose();
            }
        } else {
            // Its other answers may wait for a slow sync, and must not make it look silent: it may yet refuse some
            // writes.
            primary.recordRequest(nowNanos);
            send(primary, new ProbeRequest(puts.getFirst().getKey().partition()));
            wakeIn(wait.delayNanos(nowNanos));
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
