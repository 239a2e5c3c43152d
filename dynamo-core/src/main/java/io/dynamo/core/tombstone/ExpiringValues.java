package io.dynamo.core.tombstone;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageEngine;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the values of expired keys by tombstones with the same version ids, which frees their bytes. Readers already
 * treat expired values as deleted, so each primary does this without asking the others (ADR 0029). Not thread-safe.
 */
public final class ExpiringValues implements CommitParticipant {

    static final int PAGE = 256;

    private final Replica replica;
    private final StorageEngine engine;
    private final DueQueue queue;
    private final PurgePolicy policy;

    public ExpiringValues(Replica replica, StorageEngine engine, PurgePolicy policy) {
        this.replica = replica;
        this.engine = engine;
        this.queue = new DueQueue(engine, StoredKey.Queue.EXPIRY);
        this.policy = policy;
    }

    @Override
    public void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (isOwned && policy.isPurgeEnabled()) {
            queue.move(key, dueMillis(key, before.set()), dueMillis(key, after.set()), batch);
        }
    }

    private long dueMillis(StoredKey key, VersionSet set) {
        return set.nextDropMillis(policy.hasLosers(key, set));
    }

    /** Returns false if no value of a partition has expired at a time. Reads no storage. */
    boolean mayBeDue(int partition, long nowMillis) {
        return queue.mayBeDue(partition, nowMillis);
    }

    /**
     * Drops the next page of a partition's values that have expired at a time.
     *
     * @param after the result of the previous call; null for the first page
     * @return where to continue; null if nothing was due
     * @throws StorageException if the queue cannot be read
     */
    @Nullable
    Due drop(int partition, long nowMillis, @Nullable Due after, TimeSlice slice) {
        Due last = null;
        for (Due due : queue.readDue(partition, nowMillis, after, PAGE)) {
            if (!slice.hasTime()) {
                break;
            }
            drop(due, nowMillis);
            last = due;
        }
        return last;
    }

    private void drop(Due due, long nowMillis) {
        StoredKey key = due.key();
        StoredRecord record = Tombstones.readQueuedRecord(replica, engine, key);
        if (record == null) {
            return;
        }
        StoredRecord rest = record.asOf(nowMillis, policy.hasLosers(key, record.set()));
        queue.move(key, due.millis(), dueMillis(key, rest.set()), replica.batch());
        if (rest != record) {
            replica.stage(key, record, rest, Durability.BUFFERED);
        }
    }
}
