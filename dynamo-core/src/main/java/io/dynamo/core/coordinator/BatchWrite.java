package io.dynamo.core.coordinator;

import io.dynamo.api.DynamoException;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.spi.ByteStore.Fate;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Coordinates the first attempts of several puts: {@linkplain Replica#mint mints} their versions, and waits until W
 * primaries have acknowledged each of them (Dynamo §4.5).
 */
final class BatchWrite extends BatchRequest<Fate> {
    // A batch shares one sync per replica, so all replicas sync if any has to.
    private final boolean isSynced;
    private int uncommitted;

    BatchWrite(Coordinator coordinator, StorePolicy store, WritePlan plan, CompletableFuture<List<Fate>> result) {
        super(coordinator, store, Math.max(plan.w(), plan.durable()), plan.timeoutNanos(), result);
        this.isSynced = plan.durable() > 0 || store.syncsOne();
    }

    void start(List<Map.Entry<StoredKey, WriteCommand>> puts) {
        for (Map.Entry<StoredKey, WriteCommand> put : puts) {
            addResult(isBatchable(put.getKey()) ? mint(put.getKey(), put.getValue()) : Fate.NOT_APPLIED);
        }
        sendAll(true, isSynced);
    }

    /** Mints and stores a version, and adds it to the batch. Returns the put's fate in case it gets no quorum. */
    private Fate mint(StoredKey key, WriteCommand command) {
        List<ReplicaCall> confirmedBy = new ArrayList<>(3);
        RecordPolicy policy = isSynced ? store.policy().synced() : store.policy();
        Replica.Minted minted;
        try {
            if (coordinator.replica().findEarlierAttempt(key, command.id()) != null) {
                return Fate.UNKNOWN; // A retry of this write has arrived before the batch.
            }
            VersionSet stored = load(key);
            long keptBytes = stored.encodedBytes() - stored.valueBytesSeenBy(command.seen());
            if (!hasRoomFor(keptBytes + Objects.requireNonNull(command.value()).length)) {
                return Fate.NOT_APPLIED;
            }
            coordinator.checkMint(store, key, command);
            minted = coordinator.replica().mint(key, command, policy, ReplicaRole.PRIMARY, failure -> {
                if (failure == null) {
                    confirmedBy.add(self);
                }
                if (--uncommitted == 0) {
                    evaluate();
                }
            });
        } catch (StorageException | DynamoException e) {
            return Fate.NOT_APPLIED; // A single write finds another coordinator, or reports the failure.
        }
        uncommitted++;
        if (!minted.truncated().isEmpty()) {
            coordinator.stats().recordTruncation();
        }
        addToMessages(
                key,
                minted.set(),
                new BatchReplicaRequest.Entry(key.key(), minted.set(), minted.truncated()),
                confirmedBy);
        return Fate.UNKNOWN;
    }

    @Override
    boolean awaitsSelf() {
        return uncommitted > 0;
    }

    @Override
    Fate resultOf(Item item) {
        recordWrite(item.key());
        return Fate.STORED;
    }

    @Override
    protected boolean mayHold(StoredKey key, long beforeNanos) {
        return items.stream().anyMatch(item -> item.key().equals(key));
    }

    /** Records which primaries have not acknowledged a key, so that these missed writes are delivered later. */
    @Override
    void onFinished() {
        for (Item item : items) {
            List<Peer> missing = new ArrayList<>(coordinator.primaries().findAll(item.key()));
            boolean isPrimary = missing.removeIf(Peer::isSelf);
            for (ReplicaCall call : item.confirmedBy()) {
                missing.removeIf(primary -> primary == call.peer && !call.hasLostData());
            }
            if (isPrimary && !missing.isEmpty()) {
                coordinator
                        .handoffs()
                        .recordMissedWrite(
                                item.key(), missing.stream().map(Peer::id).toList());
                missing.forEach(primary -> coordinator.handoffs().emitStored(item.key(), primary.id()));
            }
        }
    }
}
