package io.dynamo.core.coordinator;

import io.dynamo.api.Trace;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads several keys without transferring their values between nodes. It sends the causal context of each local record
 * to other primaries, which confirm or deny that theirs is the same. If R primaries agree, the local record is the
 * result: a quorum read would return the same, and have nothing to repair. Otherwise the result for that key is empty,
 * and the caller falls back to a single-key read.
 */
final class BatchRead extends BatchPart<Optional<CoordinatedRead>> {
    private static final int RECORD_BYTES_MAX = 16 << 10;

    private final boolean asksAll;
    // False if the caller needs only the versions' metadata.
    private final boolean withValues;

    BatchRead(
            Coordinator coordinator,
            StorePolicy store,
            ReadPlan plan,
            boolean withValues,
            Batch.Share share,
            CompletableFuture<List<Optional<CoordinatedRead>>> result) {
        super(coordinator, store, terms(plan.r(), plan.askAll(), withValues), plan.timeoutNanos(), share, result);
        this.withValues = withValues;
        this.asksAll = plan.askAll();
    }

    private static Terms terms(int r, boolean asksAll, boolean withValues) {
        int asked = asksAll ? Integer.MAX_VALUE : r;
        return new Terms(Quorum.Kind.READ, r, asked, /* isSynced= */ false, /* isShortcut= */ withValues);
    }

    void start(List<StoredKey> keys) {
        for (StoredKey key : keys) {
            // Skips a staged record: a client must not see a version that may be lost.
            PreferenceList list = listIfBatchable(key);
            if (list != null
                    && !coordinator.replica().isStaged(key)
                    && coordinator
                            .writeHolders(store.name(), key.partition(), terms.required())
                            .isEmpty()
                    && !coordinator.areHoldersUnknown(store.name(), key.partition(), terms.required())
                    && coordinator.writableNodesToRead(store.name(), key.partition(), terms.required()) == 0) {
                addIfEligible(key, list);
            }
            addResult(Optional.empty());
        }
        submit();
    }

    private void addIfEligible(StoredKey key, PreferenceList list) {
        VersionSet own;
        try {
            own = load(key);
        } catch (StorageException e) {
            return; // A single read asks other replicas instead.
        }
        // A single-key read also repairs replicas that answer after the quorum, which a batch does not. So if values
        // are wanted, three cases are left to it: a read of all replicas, a large record, and a record that is not
        // empty but has no value, which this node may have expired too early.
        if (withValues && (asksAll || own.encodedBytes() > RECORD_BYTES_MAX || !(own.isEmpty() || own.hasValue()))) {
            return;
        }
        var entry = new BatchReplicaRequest.Entry(key.key(), own.withoutVersions(), CausalContext.EMPTY);
        addKey(key, list, own, entry).isStoredHere = true;
    }

    @Override
    Optional<CoordinatedRead> resultOf(BatchKey key) {
        if (withValues) {
            coordinator.stats().recordRead(store.name(), key.set.versions().size(), elapsedNanos());
        }
        return Optional.of(new CoordinatedRead(key.set, key.answers.confirmedIds, true, Trace.EMPTY, false));
    }
}
