package io.dynamo.core.replica;

import io.dynamo.core.metrics.WriteBuffer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.StorageException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records that are {@linkplain Replica staged}, but not yet in the storage engine. Reads look here first, as
 * in Dynamo's object buffer (Dynamo §6.1). A key is <em>owned</em> if this node is one of its primaries; other keys are
 * stored as hints. Confined to one {@link Lane}.
 */
final class UncommittedRecords {

    private final Map<StoredKey, Uncommitted> records = new LinkedHashMap<>();
    private final Map<StoredKey, Uncommitted> hints = new LinkedHashMap<>();
    private final WriteBuffer buffer;
    private final OwnedKeys owned;

    /**
     * A staged record.
     *
     * @param isBuffered whether the write is acknowledged as soon as the engine accepts its batch
     */
    private record Uncommitted(StoredRecord record, CommitBatch batch, boolean isBuffered) {}

    UncommittedRecords(WriteBuffer buffer, OwnedKeys owned) {
        this.buffer = buffer;
        this.owned = owned;
    }

    /** Returns the staged record of a key, or its hint if this node is not a primary; null if there is none. */
    @Nullable
    StoredRecord get(StoredKey key) {
        return get(key, owned.owns(key));
    }

    /** Returns the staged record of a key if {@code isOwned}, and otherwise its staged hint; null if there is none. */
    @Nullable
    StoredRecord get(StoredKey key, boolean isOwned) {
        Uncommitted uncommitted = recordsOrHints(isOwned).get(key);
        return uncommitted == null ? null : uncommitted.record();
    }

    private Map<StoredKey, Uncommitted> recordsOrHints(boolean isOwned) {
        return isOwned ? records : hints;
    }

    /**
     * Tries to reserve a slot in the write buffer, which allows a write to be acknowledged before its commit. Returns
     * false if the store has no write buffer, or the buffer is full.
     */
    boolean tryReserveBuffer(RecordPolicy store) {
        return store.aheadMax() > 0 && buffer.tryAcquire(store.aheadMax());
    }

    void put(StoredKey key, boolean isOwned, StoredRecord record, CommitBatch batch, boolean isBuffered) {
        recordsOrHints(isOwned).put(key, new Uncommitted(record, batch, isBuffered));
    }

    /** Runs a callback when the record of a key is as durable as its store promises. */
    void whenDurable(StoredKey key, Consumer<@Nullable StorageException> done) {
        Uncommitted uncommitted = recordsOrHints(owned.owns(key)).get(key);
        if (uncommitted == null || (uncommitted.isBuffered() && uncommitted.batch().isAccepted)) {
            done.accept(null);
        } else if (uncommitted.isBuffered()) {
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
    void onBatchEnded(
            CommitBatch batch, @Nullable StorageException failure, BiConsumer<StoredKey, StoredRecord> committed) {
        for (StoredKey key : batch.keys) {
            boolean isOwned = owned.owns(key);
            // A batch may contain both the record and the hint of a key. Only one of them is cached.
            remove(key, !isOwned, batch);
            StoredRecord latest = remove(key, isOwned, batch);
            if (latest != null && failure == null) {
                committed.accept(key, latest);
            }
        }
        if (batch.bufferedWrites > 0) {
            // A failure loses acknowledged writes only if the engine had accepted the batch, so only then is it
            // reported.
            buffer.release(batch.bufferedWrites, batch.isAccepted ? failure : null);
        }
    }

    /** Removes a record or hint and returns it, unless another batch has staged it since. */
    private @Nullable StoredRecord remove(StoredKey key, boolean isOwned, CommitBatch batch) {
        Uncommitted latest = recordsOrHints(isOwned).get(key);
        if (latest == null || latest.batch() != batch) {
            return null;
        }
        recordsOrHints(isOwned).remove(key);
        return latest.record();
    }

    /** Returns the keys of the staged records. */
    Set<StoredKey> keys() {
        return Collections.unmodifiableSet(records.keySet());
    }
}
