package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Collects a quorum of owners for several keys of one lane, with one message per owner (ADR 0060). It asks no fallbacks
 * and resends nothing: a key without a quorum is left to a single request.
 *
 * @param <R> the result of one key
 */
abstract class BatchRequest<R> extends CoordinatedRequest {
    // Every transport accepts a frame of 512 KiB. The margin is for the metadata of the last entry.
    private static final int MESSAGE_BYTES_MAX = 448 << 10;
    // Large records must not keep the lane busy.
    private static final int LOADED_BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 16;

    final List<Item> items = new ArrayList<>();
    final ReplicaCall self;

    private final RoutingTable routing;
    private final int required;
    private final CompletableFuture<List<R>> result;
    private final List<R> results = new ArrayList<>();
    private final Map<Peer, Share> unanswered = new LinkedHashMap<>();
    private long bytes;
    private long loadedBytes;
    private boolean isFinished;

    /** A key that waits for its quorum. {@code place} is the index of its result. */
    record Item(int place, StoredKey key, VersionSet set, List<ReplicaCall> confirmedBy, List<Peer> deniedBy) {}

    /** The keys that one owner is asked for. */
    private record Share(ReplicaCall call, List<Item> items, List<BatchReplicaRequest.Entry> entries) {}

    BatchRequest(
            Coordinator coordinator,
            StorePolicy store,
            int required,
            long timeoutNanos,
            CompletableFuture<List<R>> result) {
        super(coordinator, store, timeoutNanos, null);
        this.routing = coordinator.routing();
        this.required = required;
        this.result = result;
        this.self = new ReplicaCall(coordinator.self(), true);
    }

    /** Returns the result of a key that has its quorum. */
    abstract R succeeded(Item item);

    /** Returns the owners to ask. May change the list. */
    List<Peer> choose(List<Peer> owners) {
        return owners;
    }

    /** Returns whether this node's own answer is outstanding. */
    boolean awaitsSelf() {
        return false;
    }

    /** Runs once, when no more answers are awaited. */
    void finished() {}

    /** Returns whether a key needs none of the things that only a single request does. */
    final boolean isUsual(StoredKey key) {
        for (Peer owner : coordinator.owners().of(key)) {
            if (!owner.isUp()) {
                return false;
            }
        }
        return loadedBytes < LOADED_BYTES_MAX
                && hasRoomFor(0)
                && coordinator.owners().owns(key)
                && !coordinator.owners().isMoving(key)
                && !coordinator.isRecovering(key.store(), key.partition())
                && !coordinator.events().isTraced(key);
    }

    /** Returns this node's versions of a key, and counts their size. */
    final VersionSet load(StoredKey key) {
        VersionSet stored = coordinator.replica().peek(key);
        loadedBytes += stored.encodedBytes();
        return stored;
    }

    final boolean hasRoomFor(long moreBytes) {
        return bytes + moreBytes <= MESSAGE_BYTES_MAX;
    }

    /** Ends the preparation of a key, with the result that it has unless it gets a quorum. */
    final void addResult(R withoutQuorum) {
        results.add(withoutQuorum);
    }

    /** Adds the key that is being prepared to the messages for its other owners. */
    final void ask(StoredKey key, VersionSet set, BatchReplicaRequest.Entry entry, List<ReplicaCall> confirmedBy) {
        Item item = new Item(results.size(), key, set, confirmedBy, new ArrayList<>());
        items.add(item);
        bytes += ENTRY_BYTES + entry.key().length + entry.set().encodedBytes();
        for (Peer owner : choose(coordinator.owners().of(key))) {
            if (!owner.isSelf()) {
                Share share = unanswered.computeIfAbsent(
                        owner, peer -> new Share(new ReplicaCall(peer, true), new ArrayList<>(), new ArrayList<>()));
                share.items.add(item);
                share.entries.add(entry);
            }
        }
    }

    final void sendAll(boolean isWrite, boolean sync) {
        requests.add(this);
        requests.wakeBy(wakeNanos);
        for (Share share : List.copyOf(unanswered.values())) {
            share.call.peer.asked(requests.nanoTime());
            if (!send(share.call.peer, new BatchReplicaRequest(store.name(), isWrite, sync, share.entries))) {
                unanswered.remove(share.call.peer);
            }
        }
        evaluate();
    }

    @Override
    protected final void onResponse(Peer from, Message.Response response) {
        Share share = unanswered.remove(from);
        if (share != null
                && response instanceof BatchReplicaResponse batch
                && batch.confirmed().size() == share.items.size()) {
            for (int i = 0; i < share.items.size(); i++) {
                if (batch.confirmed().get(i)) {
                    share.items.get(i).confirmedBy.add(share.call);
                } else {
                    share.items.get(i).deniedBy.add(from);
                }
            }
        }
        evaluate();
    }

    final void evaluate() {
        if (unanswered.isEmpty() && !awaitsSelf()) {
            onClose();
        } else if (!result.isDone() && items.stream().allMatch(this::hasQuorum)) {
            answer();
        }
    }

    private boolean hasQuorum(Item item) {
        int count = 0;
        for (ReplicaCall call : item.confirmedBy) {
            count += call.isLost() ? 0 : 1;
        }
        // After a change of the ring, a quorum of the new owners is needed too (traps T17).
        return routing == coordinator.routing()
                && count
                        >= PreferenceList.of(routing, store.name(), item.key.partition())
                                .within(required);
    }

    private void answer() {
        if (!result.isDone()) {
            items.stream().filter(this::hasQuorum).forEach(item -> results.set(item.place, succeeded(item)));
            result.complete(results);
        }
    }

    @Override
    protected final void onWake(long nowNanos) {
        onClose();
    }

    @Override
    public final void onClose() {
        if (!isFinished) {
            isFinished = true;
            requests.remove(this);
            answer();
            finished();
        }
    }
}
