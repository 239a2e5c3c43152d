package io.dynamo.core.replica;

import io.dynamo.core.metrics.WriteBuffer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.StorageException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of one lane that are staged and not yet in the storage engine. Reads look here first, as in
 * Dynamo's object buffer (Dynamo §6.1). Confined to the lane.
 */
final class UncommittedRecords {

    private final Map<StoredKey, Uncommitted> records = new LinkedHashMap<>();
    private final Map<StoredKey, Uncommitted> hints = new LinkedHashMap<>();
    private final WriteBuffer buffer;
    private final OwnedKeys owned;

    /**
     * A staged record.
     *
     * @param isAhead whether the write is acknowledged as soon as the engine accepts its batch
     */
    private record Uncommitted(StoredRecord record, CommitBatch batch, boolean isAhead) {}

    UncommittedRecords(WriteBuffer buffer, OwnedKeys owned) {
        this.buffer = buffer;
        this.owned = owned;
    }

    /** Returns the staged record of a key, or its hint if this node is not an owner; null if there is none. */
    @Nullable
    StoredRecord get(StoredKey key) {
        return get(key, owned.owns(key));
    }

    /** Returns the staged record of a key, or its staged hint; null if there is none. */
    @Nullable
    StoredRecord get(StoredKey key, boolean isOwned) {
        Uncommitted uncommitted = staged(isOwned).get(key);
        return uncommitted == null ? null : uncommitted.record();
    }

    private Map<StoredKey, Uncommitted> staged(boolean isOwned) {
        return isOwned ? records : hints;
    }

    /**
     * Returns whether a write may be acknowledged before its commit, because its store allows that and the write buffer
     * has room.
     */
    boolean takesAhead(RecordPolicy store) {
        return store.aheadMax() > 0 && buffer.take(store.aheadMax());
    }

    void put(StoredKey key, boolean isOwned, StoredRecord record, CommitBatch batch, boolean isAhead) {
        staged(isOwned).put(key, new Uncommitted(record, batch, isAhead));
    }

    /** Runs a callback when the record of a key is as durable as its store promises. */
    void whenDurable(StoredKey key, Consumer<@Nullable StorageException> done) {
        Uncommitted uncommitted = staged(owned.owns(key)).get(key);
        if (uncommitted == null || (uncommitted.isAhead() && uncommitted.batch().isAccepted)) {
            done.accept(null);
        } else if (uncommitted.isAhead()) {
            uncommitted.batch().awaitingAcceptance.add(done);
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
            boolean isOwned = owned.owns(key);
            remove(key, !isOwned, batch);
            StoredRecord latest = remove(key, isOwned, batch);
            if (latest != null && failure == null) {
                committed.accept(key, latest);
            }
        }
        if (batch.ahead > 0) {
            buffer.end(batch.ahead, batch.isAccepted ? failure : null);
        }
    }

    /** Removes a record or hint and returns it, unless another batch has staged it since. */
    private @Nullable StoredRecord remove(StoredKey key, boolean isOwned, CommitBatch batch) {
        Uncommitted latest = staged(isOwned).get(key);
        if (latest == null || latest.batch() != batch) {
            return null;
        }
        staged(isOwned).remove(key);
        return latest.record();
    }

    /** Returns the keys of the staged records. */
    Set<StoredKey> keys() {
        return Collections.unmodifiableSet(records.keySet());
    }
}
