package io.dynamo.core.coordinator;

import io.dynamo.api.Trace;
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
 * Reads several keys without transferring their values between nodes. The result of a key is this node's record, if R
 * owners have the same context: a quorum read would then return the same, and have nothing to repair.
 */
final class BatchRead extends BatchRequest<Optional<CoordinatedRead>> {
    private static final int RECORD_BYTES_MAX = 16 << 10;

    private final boolean asksAll;
    private final int asked;
    private final boolean withValues;

    BatchRead(
            Coordinator coordinator,
            StorePolicy store,
            ReadPlan plan,
            boolean withValues,
            CompletableFuture<List<Optional<CoordinatedRead>>> result) {
        super(coordinator, store, plan.r(), plan.timeoutNanos(), result);
        this.withValues = withValues;
        this.asksAll = plan.askAll();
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
            own = load(key);
        } catch (StorageException e) {
            return; // A single read asks other replicas instead.
        }
        // Only a single read repairs a replica that answers after the quorum, or has dropped a value too early.
        if (withValues && (asksAll || own.encodedBytes() > RECORD_BYTES_MAX || !(own.isEmpty() || own.hasValue()))) {
            return;
        }
        VersionSet context = VersionSet.of(own.context(), List.of());
        ask(
                key,
                withValues ? own : own.withoutValues(),
                new BatchReplicaRequest.Entry(key.key(), context, CausalContext.EMPTY),
                new ArrayList<>(List.of(self)));
    }

    @Override
    Optional<CoordinatedRead> succeeded(Item item) {
        if (!item.deniedBy().isEmpty()) {
            return Optional.empty();
        }
        if (withValues) {
            coordinator.stats().read(store.name(), item.set().versions().size(), elapsedNanos());
        }
        List<String> answered =
                item.confirmedBy().stream().map(call -> call.peer.id()).toList();
        return Optional.of(new CoordinatedRead(item.set(), answered, true, Trace.EMPTY, false));
    }
}
