package io.dynamo.core.coordinator;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Trace;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Written;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Coordinates the first attempts of several puts and deletes: {@linkplain Replica#mint mints} their versions, and waits until W
 * primaries have acknowledged each of them (Dynamo §4.5).
 */
final class BatchWrite extends BatchPart<Written<CoordinatedWrite>> {
    private final RecordPolicy policy;
    private final boolean takesTurns;
    private final Map<BatchKey, Write> writes = new LinkedHashMap<>();
    private volatile int uncommitted; // changed only on the lane

    BatchWrite(
            Coordinator coordinator,
            StorePolicy store,
            WritePlan plan,
            Batch.Share share,
            CompletableFuture<List<Written<CoordinatedWrite>>> result) {
        super(coordinator, store, terms(store, plan, share.isBulk()), plan.timeoutNanos(), share, result);
        this.policy = terms.isSynced() ? store.policy().synced() : store.policy();
        this.takesTurns = plan.takesTurn();
    }

    private record Write(Dot dot, long timestamp) {}

    private static Terms terms(StorePolicy store, WritePlan plan, boolean isBulk) {
        // A batch shares one sync per replica, so all replicas sync if any has to.
        boolean isSynced = plan.durable() > 0 || store.syncsOne();
        int w = Math.max(plan.w(), plan.durable());
        return new Terms(
                Quorum.Kind.WRITE,
                w,
                /* asked= */ Integer.MAX_VALUE,
                isSynced,
                /* isShortcut= */ !isBulk,
                /* isSampled= */ false);
    }

    void start(List<Map.Entry<StoredKey, WriteCommand>> puts) {
        for (Map.Entry<StoredKey, WriteCommand> put : puts) {
            PreferenceList list = listIfBatchable(put.getKey());
            addResult(Written.of(
                    list != null && list.isPrimary(self.peer)
                            ? mint(put.getKey(), list, put.getValue())
                            : Fate.NOT_APPLIED));
        }
        uncommitted = keys.size();
        submit();
    }

    /** Mints and stores a version, and adds it to the batch. Returns the put's fate in case it gets no quorum. */
    private Fate mint(StoredKey key, PreferenceList list, WriteCommand command) {
        int index = keys.size();
        Replica.Minted minted;
        try {
            if (coordinator.replica().findEarlierAttempt(key, command.id()) != null) {
                return Fate.UNKNOWN; // A retry of this write has arrived before the batch.
            }
            VersionSet stored = load(key);
            if (takesTurns && !coordinator.sequencer().acceptsAtOnce(key, stored, command)) {
                return Fate.NOT_APPLIED; // A single update waits for its turn.
            }
            long keptBytes = stored.encodedBytes() - stored.valueBytesSeenBy(command.seen());
            if (!hasRoomFor(keptBytes + command.contentBytes())) {
                return Fate.NOT_APPLIED;
            }
            coordinator.checkMint(store, key, command);
            minted = coordinator
                    .replica()
                    .mint(
                            key,
                            WriteRequest.withTombstoneMetadata(coordinator.replica(), key, command),
                            policy,
                            ReplicaRole.PRIMARY,
                            failure -> onCommitted(index, failure == null));
        } catch (StorageException | DynamoException e) {
            return Fate.NOT_APPLIED; // A single write finds another coordinator, or reports the failure.
        }
        if (!minted.truncated().isEmpty()) {
            coordinator.stats().recordTruncation();
        }
        BatchKey added = addKey(
                key,
                list,
                minted.set(),
                new BatchReplicaRequest.Entry(key.key(), minted.set(), minted.truncated(), /* wantsSet= */ false));
        writes.put(
                added,
                new Write(
                        minted.dot(),
                        Math.max(command.seenTimestamp(), minted.set().highestTimestamp())));
        return Fate.UNKNOWN;
    }

    private void onCommitted(int index, boolean isStored) {
        keys.get(index).isStoredHere = isStored;
        int left = uncommitted - 1;
        uncommitted = left;
        if (left == 0) {
            share.onCommitted();
        }
    }

    @Override
    boolean isCommitted() {
        return uncommitted == 0;
    }

    @Override
    Written<CoordinatedWrite> resultOf(BatchKey key) {
        recordWrite(key.key);
        Write write = Objects.requireNonNull(writes.get(key));
        return new Written<>(
                Fate.STORED,
                new CoordinatedWrite(
                        write.dot, write.timestamp, self.peer.id(), key.answers.acknowledgements, Trace.EMPTY));
    }

    @Override
    protected boolean mayHold(StoredKey key, long beforeNanos) {
        return keys.stream().anyMatch(each -> each.key.equals(key));
    }

    /** Records which primaries have not acknowledged a key, so that these missed writes are delivered later. */
    @Override
    void onFinished() {
        for (BatchKey key : keys) {
            List<Peer> missing = coordinator.primaries().findAll(key.key);
            boolean isPrimary = missing.remove(self.peer);
            for (ReplicaCall call : key.answers.confirmedBy) {
                if (!call.hasLostData()) {
                    missing.remove(call.peer);
                }
            }
            if (isPrimary && !missing.isEmpty()) {
                coordinator
                        .handoffs()
                        .recordMissedWrite(
                                key.key, missing.stream().map(Peer::id).toList());
                missing.forEach(primary -> coordinator.handoffs().emitStored(key.key, primary.id()));
            }
        }
    }
}
