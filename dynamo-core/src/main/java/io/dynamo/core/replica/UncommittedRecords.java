package io.dynamo.core.replica;

import io.dynamo.core.metrics.WriteBuffer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.StorageException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of one lane that are staged and not yet in the storage engine. Reads look here first, as in
 * Dynamo's object buffer (Dynamo §6.1). Confined to the lane.
 */
final class UncommittedRecords {

    private final Map<StoredKey, Uncommitted> staged = new LinkedHashMap<>();
    private final WriteBuffer buffer;
    private final OwnedKeys owned;

    /**
     * A staged record.
     *
     * @param isAhead whether the write was acknowledged before its commit
     * @param isOwned whether it was staged as a record of this node, not as a hint
     */
    private record Uncommitted(StoredRecord record, CommitBatch batch, boolean isAhead, boolean isOwned) {}

    UncommittedRecords(WriteBuffer buffer, OwnedKeys owned) {
        this.buffer = buffer;
        this.owned = owned;
    }

    /** Returns the staged record of a key; null if there is none, or if it was staged before this node's role changed. */
    @Nullable
    StoredRecord get(StoredKey key) {
        Uncommitted uncommitted = staged.get(key);
        return uncommitted == null || uncommitted.isOwned() != owned.owns(key) ? null : uncommitted.record();
    }

    /**
     * Returns whether a write may be acknowledged before its commit, because its store allows that and the write buffer
     * has room.
     */
    boolean takesAhead(RecordPolicy store) {
        return store.aheadMax() > 0 && buffer.take(store.aheadMax());
    }

    void put(StoredKey key, StoredRecord record, CommitBatch batch, boolean isAhead) {
        batch.ahead += isAhead ? 1 : 0;
        staged.put(key, new Uncommitted(record, batch, isAhead, owned.owns(key)));
    }

    /** Runs a callback when the record of a key is as durable as its store promises. */
    void whenDurable(StoredKey key, Consumer<@Nullable StorageException> done) {
        Uncommitted uncommitted = staged.get(key);
        if (uncommitted == null || uncommitted.isAhead()) {
            done.accept(null);
        } else {
            uncommitted.batch().waiting.add(done);
        }
    }

    /**
     * Removes the records of a finished commit.
     *
     * @param committed receives the records that are now in the engine, and were not changed since
     */
    void finished(
            CommitBatch batch, @Nullable StorageException failure, BiConsumer<StoredKey, StoredRecord> committed) {
        for (StoredKey key : batch.keys) {
            Uncommitted latest = staged.get(key);
            if (latest != null && latest.batch() == batch) {
                staged.remove(key);
                if (failure == null && latest.isOwned() == owned.owns(key)) {
                    committed.accept(key, latest.record());
                }
            }
        }
        if (batch.ahead > 0) {
            buffer.end(batch.ahead, failure);
        }
    }
}
