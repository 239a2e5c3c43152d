package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Does the local work for the keys of a batch that belong to one {@link Lane}, and builds their results (ADR 0060). It
 * sends nothing: the {@link BatchRequest} collects the quorums for all lanes.
 *
 * <p>For each key in turn, a subclass calls {@link #addKey} if the key can be batched, and then always {@link
 * #addResult}. So the index of the current key is {@code results.size()}. Finally it calls {@link #submit}.
 *
 * @param <R> the result of one key
 */
abstract class BatchPart<R> extends CoordinatedRequest {
    // Limits the bytes that a batch loads from storage, so that large records do not keep the lane busy.
    private static final int LOADED_BYTES_MAX = 4 << 20;
    // Has room for a full batch, because all keys of a group are on one lane.
    private static final int SENT_BYTES_MAX = 3 * BatchRequest.MESSAGE_BYTES_MAX;

    /**
     * What all parts of a batch ask for.
     *
     * @param required the size of the quorum
     * @param asked how many primaries to ask at first, including this node
     * @param isSynced whether the replicas sync a write before they confirm it
     * @param isShortcut whether the batch ends after the failover delay, because single requests then do better
     * @param isSampled whether a read awaits all primaries after its quorum, for read repair
     */
    record Terms(Quorum.Kind kind, int required, int asked, boolean isSynced, boolean isShortcut, boolean isSampled) {}

    final Terms terms;
    final List<BatchKey> keys = new ArrayList<>();
    final RoutingTable routing;
    /** This node's own answer. */
    final ReplicaCall self;

    final Batch.Share share;
    private final CompletableFuture<List<R>> result;
    private final List<R> results = new ArrayList<>();
    private final TimeSlice slice;
    private long messageBytes;
    private long loadedBytes;
    private boolean isFinished;

    BatchPart(
            Coordinator coordinator,
            StorePolicy store,
            Terms terms,
            long timeoutNanos,
            Batch.Share share,
            CompletableFuture<List<R>> result) {
        super(coordinator, store, timeoutNanos, /* recorder= */ null);
        this.terms = terms;
        this.routing = coordinator.routing();
        this.share = share;
        this.result = result;
        this.slice = coordinator.startSlice();
        this.self = new ReplicaCall(coordinator.self(), /* isPrimary= */ true);
        self.status = Status.ACKNOWLEDGED;
    }

    /** Returns the result of a key that has its quorum. */
    abstract R resultOf(BatchKey key);

    /** Returns whether {@link BatchKey#isStoredHere} is final for all keys. Thread-safe. */
    boolean isCommitted() {
        return true;
    }

    /** Runs once, when no more answers are awaited. */
    void onFinished() {}

    /**
     * Returns the preference list of a key if it can be batched, and otherwise null. That requires that the part has
     * room and time, all primaries are up, and the key is not traced. Its partition must
     * neither be moving to other nodes nor be recovering from data loss. A single call must also have its quorum in this
     * region, or the others in its batch would wait for the distance too.
     */
    final @Nullable PreferenceList listIfBatchable(StoredKey key) {
        PreferenceList list = PreferenceList.of(routing, store.name(), key.partition());
        int near = 0;
        for (int rank = 0; rank < list.primaryCount(); rank++) {
            if (!list.peers()[rank].isUp()) {
                return null;
            }
            near += CoordinatorSelection.isNear(list.peers()[rank]) ? 1 : 0;
        }
        boolean isBatchable = (share.isBulk() || near >= list.capped(terms.required()))
                && loadedBytes < LOADED_BYTES_MAX
                && hasRoomFor(0)
                && slice.hasTime()
                && routing == coordinator.routing()
                && routing.movingList(key.partition()) == null
                && !coordinator.isRecovering(key.partition())
                && !coordinator.events().isTraced(key);
        return isBatchable ? list : null;
    }

    /** Returns this node's versions of a key, and counts their size. */
    final VersionSet load(StoredKey key) {
        VersionSet stored = coordinator.replica().peek(key);
        loadedBytes += stored.encodedBytes();
        return stored;
    }

    final boolean hasRoomFor(long moreBytes) {
        return moreBytes <= BatchRequest.MESSAGE_BYTES_MAX && messageBytes + moreBytes <= SENT_BYTES_MAX;
    }

    /** Appends the default result of the current key, which is replaced if the key reaches its quorum. */
    final void addResult(R withoutQuorum) {
        results.add(withoutQuorum);
    }

    /** Adds the current key to those that the other primaries are asked for. */
    final BatchKey addKey(StoredKey key, PreferenceList list, VersionSet set, BatchReplicaRequest.Entry entry) {
        BatchKey added = new BatchKey(results.size(), key, list, set, entry);
        keys.add(added);
        messageBytes += added.messageBytes;
        return added;
    }

    final void submit() {
        requests.add(this);
        // The request ends at about the same deadline, and must first report the keys that have their quorum.
        wakeNanos = deadlineNanos + timing.resendNanos();
        requests.wakeBy(wakeNanos);
        if (keys.isEmpty() || requests.isFull()) {
            onClose();
        } else {
            share.add(this);
        }
    }

    /** Completes the result, once the request has decided which keys have their quorum. Thread-safe. */
    final void report(boolean isLast) {
        requests.lane().execute(() -> {
            if (!result.isDone()) {
                for (BatchKey key : keys) {
                    if (key.hasQuorum) {
                        results.set(key.resultIndex, resultOf(key));
                        if (!share.isBulk()) {
                            recordLoad(key.answers.distanceNanos());
                        }
                    }
                }
                result.complete(results);
            }
            if (isLast) {
                onClose();
            }
        });
    }

    @Override
    protected final void onResponse(Peer from, Message.Response response) {}

    /** The request normally ends the part. It cannot if its own lane is stuck. */
    @Override
    protected final void onWake(long nowNanos) {
        onClose();
    }

    @Override
    public final void onClose() {
        if (!isFinished) {
            isFinished = true;
            requests.remove(this);
            result.complete(results);
            onFinished();
        }
    }
}
