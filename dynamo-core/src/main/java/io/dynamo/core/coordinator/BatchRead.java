package io.dynamo.core.coordinator;

import io.dynamo.api.Trace;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads several keys without transferring their values between nodes. It sends the causal context of each local record
 * to other primaries, which confirm or deny that theirs is the same. If R primaries agree, the local record is the
 * result: a quorum read would return the same, and have nothing to repair. Otherwise the result for that key is empty,
 * and the caller falls back to a single-key read.
 *
 * <p>If this node is not a primary of a key, R primaries return their records instead, which must be the same.
 */
final class BatchRead extends BatchPart<Optional<CoordinatedRead>> {
    private final ReadPlan plan;
    // False if the caller needs only the versions' metadata.
    private final boolean withValues;

    BatchRead(
            Coordinator coordinator,
            StorePolicy store,
            ReadPlan plan,
            boolean withValues,
            boolean isSampled,
            Batch.Share share,
            CompletableFuture<List<Optional<CoordinatedRead>>> result) {
        super(
                coordinator,
                store,
                terms(plan.r(), isSampled, withValues || !share.isBulk()),
                plan.timeoutNanos(),
                share,
                result);
        this.withValues = withValues;
        this.plan = plan;
    }

    private static Terms terms(int r, boolean isSampled, boolean isShortcut) {
        int asked = isSampled ? Integer.MAX_VALUE : r;
        return new Terms(Quorum.Kind.READ, r, asked, /* isSynced= */ false, isShortcut, isSampled);
    }

    void start(List<StoredKey> keys) {
        // Unless the quorums overlap, only the sequencer is sure to have the previous update.
        StoreQuorum sizes = routing.quorum(store.name());
        boolean needsSequencer = plan.isForUpdate() && plan.r() + sizes.w() <= sizes.n();
        for (StoredKey key : keys) {
            // Skips a staged record: a client must not see a version that may be lost.
            PreferenceList list = needsSequencer ? null : listIfBatchable(key);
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
        if (!list.isPrimary(self.peer)) {
            var asked = new BatchReplicaRequest.Entry(
                    key.key(), VersionSet.EMPTY, CausalContext.EMPTY, /* wantsSet= */ true);
            var _ = addKey(key, list, VersionSet.EMPTY, asked);
            return;
        }
        VersionSet own;
        try {
            own = load(key);
        } catch (StorageException e) {
            return; // A single read asks other replicas instead.
        }
        if (isUsual(own)) {
            var entry = new BatchReplicaRequest.Entry(
                    key.key(), own.withoutVersions(), CausalContext.EMPTY, /* wantsSet= */ false);
            addKey(key, list, own, entry).isStoredHere = true;
        }
    }

    /**
     * If values are wanted, two cases are left to a single-key read: a large record, and one that is not empty but has
     * no value, which its replica may have expired too early.
     */
    private boolean isUsual(VersionSet set) {
        return !withValues
                || (set.encodedBytes() <= BatchReplicaResponse.RECORD_BYTES_MAX && (set.isEmpty() || set.hasValue()));
    }

    /** Read repair: a single-key read of all replicas merges the versions that differ, and writes them back. */
    @Override
    void onFinished() {
        for (BatchKey key : keys) {
            if (key.needsRepair) {
                ReadPlan all = new ReadPlan(
                        plan.r(), /* pr= */ 0, /* askAll= */ true, timing.retryBaseNanos(), /* trace= */ false);
                coordinator.get(store, key.key, all, new CompletableFuture<>());
            }
        }
    }

    @Override
    Optional<CoordinatedRead> resultOf(BatchKey key) {
        if (!isUsual(key.set)) {
            return Optional.empty();
        }
        if (withValues || !share.isBulk()) {
            recordRead(key.key, key.set.versions().size());
        }
        return Optional.of(new CoordinatedRead(key.set, key.answers.confirmedIds, true, Trace.EMPTY, false));
    }
}
