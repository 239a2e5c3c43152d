package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Trace;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key from every member, so that the result includes every write that any of them has stored (ADR 0046). The
 * fallback nodes are asked first, and the primary replicas in a second round. In the opposite order, a hint that is
 * handed off between the rounds would be missed in both.
 */
final class CompleteReadRequest extends PendingRequest {

    private final Coordinator coordinator;
    private final StoredKey key;
    private final CompletableFuture<CoordinatedRead> result;
    private final RoutingTable routing;
    private final List<Peer> awaited = new ArrayList<>();
    private final List<Peer> nextRound = new ArrayList<>();
    private final List<String> answered = new ArrayList<>();
    private VersionSet merged = VersionSet.EMPTY;

    CompleteReadRequest(
            Coordinator coordinator, StoredKey key, long timeoutNanos, CompletableFuture<CoordinatedRead> result) {
        super(coordinator.requests(), timeoutNanos);
        this.coordinator = coordinator;
        this.key = key;
        this.result = result;
        this.routing = coordinator.routing();
    }

    void start() {
        PreferenceList list = PreferenceList.of(routing, key.store(), key.partition());
        for (Peer member : routing.members()) {
            if (member.isSelf() ? coordinator.isRecovering(key.partition()) : !member.isUp()) {
                fail("member " + member.id() + " is down or recovering");
                return;
            }
            (list.isPrimary(member) ? nextRound : awaited).add(member);
        }
        requests.add(this);
        askOrComplete();
    }

    /** Asks the members of this round that have not answered. If all have, starts the next round or succeeds. */
    private void askOrComplete() {
        if (routing.isMoving() || routing.digest() != coordinator.routing().digest()) {
            fail("partitions are moving");
            return;
        }
        if (awaited.isEmpty()) {
            awaited.addAll(nextRound);
            nextRound.clear();
        }
        if (awaited.isEmpty()) {
            requests.remove(this);
            result.complete(new CoordinatedRead(merged, answered, false, Trace.EMPTY, false));
            return;
        }

        // Messages may be lost, so onWake repeats them at the usual resend interval.
        wakeIn(coordinator.timing(deadlineNanos - startNanos).resendNanos() + 1);
        for (Peer member : List.copyOf(awaited)) {
            if (member.isSelf()) {
                coordinator.replica().read(key, (set, failure) -> recordAnswer(member, set, failure));
            } else {
                send(member, new GetReplicaRequest(key.store(), key.key()));
            }
        }
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        recordAnswer(from, response instanceof GetReplicaResponse get ? get.set() : null, response);
    }

    private void recordAnswer(Peer member, @Nullable VersionSet set, @Nullable Object refusal) {
        if (result.isDone() || !awaited.remove(member)) {
            return;
        }
        if (set == null) {
            fail("member " + member.id() + " refuses: " + refusal);
            return;
        }
        merged = merged.merge(set);
        answered.add(member.id());
        if (awaited.isEmpty()) {
            askOrComplete();
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos) {
            fail("member " + awaited.get(0).id() + " does not answer");
        } else {
            askOrComplete();
        }
    }

    @Override
    public void onClose() {
        fail("the node was closed");
    }

    private void fail(String why) {
        requests.remove(this);
        result.completeExceptionally(new QuorumException(
                "get " + key + " from every member (" + why + ")",
                Outcome.NOT_APPLIED,
                routing.members().length,
                answered.size(),
                List.of(),
                null));
    }
}
