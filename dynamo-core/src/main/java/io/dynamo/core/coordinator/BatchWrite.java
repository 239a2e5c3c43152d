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

/** Coordinates the first attempts of several puts: mints their versions, and waits for W owners of each (Dynamo §4.5). */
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
            addResult(isUsual(put.getKey()) ? mint(put.getKey(), put.getValue()) : Fate.NOT_APPLIED);
        }
        sendAll(true, isSynced);
    }

    private Fate mint(StoredKey key, WriteCommand command) {
        List<ReplicaCall> confirmedBy = new ArrayList<>(3);
        RecordPolicy policy = isSynced ? store.policy().synced() : store.policy();
        Replica.Minted minted;
        try {
            if (coordinator.replica().remembered(key, command.id()) != null) {
                return Fate.UNKNOWN; // Its retry has overtaken the batch.
            }
            VersionSet stored = load(key);
            long keptBytes = stored.encodedBytes() - stored.valueBytesSeenBy(command.seen());
            if (!hasRoomFor(keptBytes + Objects.requireNonNull(command.value()).length)) {
                return Fate.NOT_APPLIED;
            }
            coordinator.checkMint(store, key, command);
            minted = coordinator.replica().mint(key, command, policy, ReplicaRole.OWNER, failure -> {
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
            coordinator.stats().truncated();
        }
        ask(key, minted.set(), new BatchReplicaRequest.Entry(key.key(), minted.set(), minted.truncated()), confirmedBy);
        return Fate.UNKNOWN;
    }

    @Override
    boolean awaitsSelf() {
        return uncommitted > 0;
    }

    @Override
    Fate succeeded(Item item) {
        written(item.key());
        return Fate.STORED;
    }

    @Override
    protected boolean mayHold(StoredKey key, long beforeNanos) {
        return items.stream().anyMatch(item -> item.key().equals(key));
    }

    /** Records a missed write for each owner that has not acknowledged a key. */
    @Override
    void finished() {
        for (Item item : items) {
            List<Peer> missing = new ArrayList<>(coordinator.owners().of(item.key()));
            boolean isOwner = missing.removeIf(Peer::isSelf);
            for (ReplicaCall call : item.confirmedBy()) {
                missing.removeIf(owner -> owner == call.peer && !call.isLost());
            }
            if (isOwner && !missing.isEmpty()) {
                coordinator
                        .handoffs()
                        .missed(item.key(), missing.stream().map(Peer::id).toList());
                missing.forEach(owner -> coordinator.handoffs().emitStored(item.key(), owner.id()));
            }
        }
    }
}
