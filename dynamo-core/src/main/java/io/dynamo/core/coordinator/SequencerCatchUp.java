package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Merges the records of other primaries into that of a {@link Sequencer}, which may lack versions that it must know. */
final class SequencerCatchUp extends CoordinatedRequest {

    /** It leaves two thirds of the write's time for the write. */
    private static final int TIMEOUT_DIVISOR = 3;

    private final StoredKey key;
    private final GetReplicaRequest message;
    private final List<Peer> unanswered;
    private final Predicate<CausalContext> isEnough;
    private final Consumer<Boolean> done;
    private CausalContext found = CausalContext.EMPTY;
    private boolean isAnyMissing;

    private SequencerCatchUp(
            Coordinator coordinator,
            StorePolicy store,
            StoredKey key,
            GetReplicaRequest message,
            long writeNanos,
            List<Peer> asked,
            Predicate<CausalContext> isEnough,
            Consumer<Boolean> done) {
        super(coordinator, store, writeNanos / TIMEOUT_DIVISOR, /* recorder= */ null);
        this.key = key;
        this.message = message;
        this.unanswered = new ArrayList<>(asked);
        this.isEnough = isEnough;
        this.done = done;
    }

    /**
     * Fetches the record of the node that is the sequencer in the other phase of a membership change. That node answers
     * once it has accepted its last update. {@code done} also runs if it fails, or if this node is the one to step down.
     */
    static void takeOver(
            Peer other, Coordinator coordinator, StorePolicy store, StoredKey key, long writeNanos, Runnable done) {
        new SequencerCatchUp(
                        coordinator,
                        store,
                        key,
                        GetReplicaRequest.takeover(store.name(), key.key()),
                        writeNanos,
                        List.of(other),
                        _ -> !coordinator.isSequencerOf(key),
                        _ -> done.run())
                .start();
    }

    /**
     * Fetches the versions of a context. {@code done} gets true if they are found, or if no node can have them because
     * their entries were pruned or truncated.
     */
    static void to(
            CausalContext seen,
            Coordinator coordinator,
            StorePolicy store,
            StoredKey key,
            long writeNanos,
            Consumer<Boolean> done) {
        PreferenceList list = PreferenceList.of(coordinator.routing(), store.name(), key.partition());
        List<Peer> others = Arrays.stream(list.peers(), 0, list.primaryCount())
                .filter(peer -> !peer.isSelf() && peer.isUp())
                .toList();
        var get = new GetReplicaRequest(store.name(), key.key());
        var request =
                new SequencerCatchUp(coordinator, store, key, get, writeNanos, others, all -> all.covers(seen), done);
        int r = coordinator.routing().quorum(store.name()).r();
        request.isAnyMissing = others.size() + 1 < list.primaryCount()
                || !coordinator.writeHolders(store.name(), key.partition(), r).isEmpty();
        request.start();
    }

    private void start() {
        requests.add(this);
        ask();
    }

    private void ask() {
        for (Peer peer : List.copyOf(unanswered)) {
            peer.recordRequest(requests.nanoTime());
            if (SequencerSelection.silenceLeftNanos(peer, requests.nanoTime()) <= 0 || !send(peer, message)) {
                giveUp(peer);
            }
        }
        wakeIn(timing.slowPrimaryNanos());
        endIfDecided();
    }

    private void giveUp(Peer peer) {
        unanswered.remove(peer);
        isAnyMissing = true;
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (!unanswered.contains(from)) {
            return;
        }
        if (response instanceof GetReplicaResponse answer) {
            unanswered.remove(from);
            merge(answer.set());
        } else if (response instanceof Rejection rejection && rejection.reason() == Rejection.Reason.OTHER_PLACEMENT) {
            wakeIn(RequestTiming.STATE_MISMATCH_DELAY_NANOS);
        } else {
            giveUp(from);
        }
        endIfDecided();
    }

    private void merge(VersionSet set) {
        if (!coordinator.primaries().owns(key)) {
            return;
        }
        found = found.join(set.context());
        coordinator.replica().merge(key, set, store.policy(), _ -> {});
    }

    private void endIfDecided() {
        boolean isFound = isEnough.test(found);
        if (isFound || unanswered.isEmpty()) {
            end(isFound || !isAnyMissing);
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos) {
            onClose();
        } else {
            ask();
        }
    }

    /** Delays the purge of the key's tombstones, as an answer may still carry versions that they have replaced. */
    @Override
    protected boolean mayHold(StoredKey other, long beforeNanos) {
        return key.equals(other);
    }

    @Override
    public void onClose() {
        end(/* isComplete= */ false);
    }

    private void end(boolean isComplete) {
        requests.remove(this);
        done.accept(isComplete);
    }
}
