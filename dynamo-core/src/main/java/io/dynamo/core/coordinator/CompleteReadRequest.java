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
 * fallbacks are asked first: a hint that is gone by then has reached the owners before they are asked.
 */
final class CompleteReadRequest extends PendingRequest {

    private final Coordinator coordinator;
    private final StoredKey key;
    private final CompletableFuture<CoordinatedRead> result;
    private final RoutingTable routing;
    private final List<Peer> asked = new ArrayList<>();
    private final List<Peer> askedNext = new ArrayList<>();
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
            if (member.isSelf() ? coordinator.isRecovering(key.store(), key.partition()) : !member.isUp()) {
                fail("member " + member.id() + " is down or recovering");
                return;
            }
            (list.isOwner(member) ? askedNext : asked).add(member);
        }
        requests.add(this);
        ask();
    }

    /** Asks the members of the current group that have not answered, or moves on to the next group. */
    private void ask() {
        if (routing.isMoving() || routing.digest() != coordinator.routing().digest()) {
            fail("partitions are moving");
            return;
        }
        if (asked.isEmpty()) {
            asked.addAll(askedNext);
            askedNext.clear();
        }
        if (asked.isEmpty()) {
            requests.remove(this);
            result.complete(new CoordinatedRead(merged, answered, false, Trace.EMPTY, false));
            return;
        }

        wakeIn(coordinator.retryBaseNanos(deadlineNanos - startNanos) / QuorumRequest.RESENDS + 1);
        for (Peer member : List.copyOf(asked)) {
            if (member.isSelf()) {
                coordinator.replica().read(key, (set, failure) -> take(member, set, failure));
            } else {
                send(member, new GetReplicaRequest(key.store(), key.key()));
            }
        }
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        take(from, response instanceof GetReplicaResponse get ? get.set() : null, response);
    }

    private void take(Peer member, @Nullable VersionSet set, @Nullable Object refusal) {
        if (result.isDone() || !asked.remove(member)) {
            return;
        }
        if (set == null) {
            fail("member " + member.id() + " refuses: " + refusal);
            return;
        }
        merged = merged.merge(set);
        answered.add(member.id());
        if (asked.isEmpty()) {
            ask();
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos) {
            fail("member " + asked.get(0).id() + " does not answer");
        } else {
            ask();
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
