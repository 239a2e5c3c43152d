package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads several keys without transferring their values. The result of a key is this node's record, if R owners have
 * seen nothing beyond it: a quorum read would then return the same context.
 */
final class BatchRead extends BatchRequest<Optional<VersionSet>> {
    private final int asked;

    BatchRead(
            Coordinator coordinator,
            StorePolicy store,
            ReadPlan plan,
            CompletableFuture<List<Optional<VersionSet>>> result) {
        super(coordinator, store, plan.r(), plan.timeoutNanos(), result);
        this.asked = plan.askAll() ? Integer.MAX_VALUE : plan.r();
    }

    /** Chooses this node and the fastest others. */
    @Override
    List<Peer> choose(List<Peer> owners) {
        owners.sort(Comparator.comparingLong(Peer::cost));
        return owners.subList(0, Math.min(asked, owners.size()));
    }

    void start(List<StoredKey> keys) {
        for (StoredKey key : keys) {
            // A context must not cover a version that is not durable yet.
            if (isUsual(key) && !coordinator.replica().isStaged(key)) {
                read(key);
            }
            addResult(Optional.empty());
        }
        sendAll(false, false);
    }

    private void read(StoredKey key) {
        VersionSet own;
        try {
            own = load(key).withoutValues();
        } catch (StorageException e) {
            return; // A single read asks other replicas instead.
        }
        VersionSet context = VersionSet.of(own.context(), List.of());
        ask(
                key,
                own,
                new BatchReplicaRequest.Entry(key.key(), context, CausalContext.EMPTY),
                new ArrayList<>(List.of(self)));
    }

    @Override
    Optional<VersionSet> succeeded(Item item) {
        return item.deniedBy().isEmpty() ? Optional.of(item.set()) : Optional.empty();
    }
}
