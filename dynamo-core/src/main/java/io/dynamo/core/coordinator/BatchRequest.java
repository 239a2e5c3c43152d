package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.TimeSlice;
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
 * Collects a quorum for several keys, with one message per primary replica (ADR 0060). All keys belong to one
 * {@link Lane}. It asks no fallbacks and resends nothing: the caller retries a key without a quorum as a single-key
 * request.
 *
 * <p>For each key in turn, a subclass calls {@link #addToMessages} if the key can be batched, and then always {@link
 * #addResult}. So the index of the current key is {@code results.size()}. Finally it calls {@link #sendAll}.
 *
 * @param <R> the result of one key
 */
abstract class BatchRequest<R> extends CoordinatedRequest {
    // Every transport accepts a message of 512 KiB. The margin is for the metadata of the last entry.
    private static final int MESSAGE_BYTES_MAX = 448 << 10;
    // Limits the bytes that a batch loads from storage, so that large records do not keep the lane busy.
    private static final int LOADED_BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 16; // the encoding overhead per key

    final List<Item> items = new ArrayList<>();
    final ReplicaCall self;
    final int required;

    private final RoutingTable routing;
    private final CompletableFuture<List<R>> result;
    private final List<R> results = new ArrayList<>();
    private final Map<Peer, Share> unanswered = new LinkedHashMap<>();
    private final TimeSlice slice;
    private long messageBytes;
    private long loadedBytes;
    private boolean isFinished;

    /** A key that waits for its quorum, with this node's versions and the answers of its primaries so far. */
    record Item(int resultIndex, StoredKey key, VersionSet set, List<ReplicaCall> confirmedBy, List<Peer> deniedBy) {}

    /** One primary's share of the batch: its keys, and their message entries in the same order. */
    private record Share(ReplicaCall call, List<Item> items, List<BatchReplicaRequest.Entry> entries) {}

    BatchRequest(
            Coordinator coordinator,
            StorePolicy store,
            int required,
            long timeoutNanos,
            CompletableFuture<List<R>> result) {
        super(coordinator, store, timeoutNanos, /* recorder= */ null);
        this.routing = coordinator.routing();
        this.required = required;
        this.result = result;
        this.slice = coordinator.startSlice();
        // The argument true marks a call to a primary, as opposed to a fallback.
        this.self = new ReplicaCall(coordinator.self(), true);
    }

    /** Returns the result of a key that has its quorum. */
    abstract R resultOf(Item item);

    /** Returns the primaries to ask. May change the list. */
    List<Peer> choosePrimaries(List<Peer> primaries) {
        return primaries;
    }

    /** Returns whether this node's own answer is outstanding. */
    boolean awaitsSelf() {
        return false;
    }

    /** Runs once, when no more answers are awaited. */
    void onFinished() {}

    /**
     * Returns whether a key can be batched: the batch has room and time, this node is a primary, all primaries are up,
     * and the key is not traced. Its partition must neither be moving to other nodes nor be recovering from data loss.
     */
    final boolean isBatchable(StoredKey key) {
        for (Peer primary : coordinator.primaries().findAll(key)) {
            if (!primary.isUp()) {
                return false;
            }
        }
        return loadedBytes < LOADED_BYTES_MAX
                && hasRoomFor(0)
                && slice.hasTime()
                && coordinator.primaries().owns(key)
                && !coordinator.primaries().isMoving(key)
                && !coordinator.isRecovering(key.partition())
                && !coordinator.events().isTraced(key);
    }

    /** Returns this node's versions of a key, and counts their size. */
    final VersionSet load(StoredKey key) {
        VersionSet stored = coordinator.replica().peek(key);
        loadedBytes += stored.encodedBytes();
        return stored;
    }

    final boolean hasRoomFor(long moreBytes) {
        return messageBytes + moreBytes <= MESSAGE_BYTES_MAX;
    }

    /** Appends the default result of the current key, which is replaced if the key reaches its quorum. */
    final void addResult(R withoutQuorum) {
        results.add(withoutQuorum);
    }

    /** Adds the current key to the messages for its other primaries. */
    final void addToMessages(
            StoredKey key, VersionSet set, BatchReplicaRequest.Entry entry, List<ReplicaCall> confirmedBy) {
        Item item = new Item(results.size(), key, set, confirmedBy, new ArrayList<>());
        items.add(item);
        messageBytes += ENTRY_BYTES + entry.key().length + entry.set().encodedBytes();
        for (Peer primary : choosePrimaries(coordinator.primaries().findAll(key))) {
            if (!primary.isSelf()) {
                Share share = unanswered.computeIfAbsent(
                        primary, peer -> new Share(new ReplicaCall(peer, true), new ArrayList<>(), new ArrayList<>()));
                share.items.add(item);
                share.entries.add(entry);
            }
        }
    }

    final void sendAll(boolean isWrite, boolean sync) {
        requests.add(this);
        requests.wakeBy(wakeNanos);
        for (Share share : List.copyOf(unanswered.values())) {
            share.call.peer.recordRequest(requests.nanoTime());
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

    /** Ends the request once all have answered. Completes the result earlier if every key has its quorum. */
    final void evaluate() {
        if (unanswered.isEmpty() && !awaitsSelf()) {
            onClose();
        } else if (!result.isDone() && items.stream().allMatch(this::hasQuorum)) {
            completeResult();
        }
    }

    private boolean hasQuorum(Item item) {
        int count = 0;
        for (ReplicaCall call : item.confirmedBy) {
            // A confirmation does not count if the replica has lost its data since it was asked.
            count += call.hasLostData() ? 0 : 1;
        }
        // A ring change replaces the routing table. Then no key succeeds, as it would need a quorum of the new
        // primaries too (traps T17). The quorum size is capped at the number of primaries.
        return routing == coordinator.routing()
                && count
                        >= PreferenceList.of(routing, store.name(), item.key.partition())
                                .capped(required);
    }

    private void completeResult() {
        if (!result.isDone()) {
            items.stream().filter(this::hasQuorum).forEach(item -> results.set(item.resultIndex, resultOf(item)));
            result.complete(results);
        }
    }

    @Override
    protected final void onWake(long nowNanos) {
        onClose();
    }

    /** Finishes the request, once. It is also called when all have answered, and at the timeout. */
    @Override
    public final void onClose() {
        if (!isFinished) {
            isFinished = true;
            requests.remove(this);
            completeResult();
            onFinished();
        }
    }
}
