package io.dynamo.core.tombstone;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.Leftovers;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageEngine;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the values of expired keys by tombstones with the same version ids, which frees their bytes. Readers already
 * treat expired values as deleted, so each primary does this without asking the others (ADR 0029).
 *
 * <p>A record with {@link Leftovers} is due at once, and stays in the queue until a write has replaced them. Not
 * thread-safe.
 */
public final class ExpiringValues implements CommitParticipant {

    static final int PAGE = 256;

    private final Replica replica;
    private final StorageEngine engine;
    private final LongSupplier clockMillis;
    private final DueQueue queue;
    private final PurgePolicy policy;

    public ExpiringValues(Replica replica, NodeServices node, PurgePolicy policy) {
        this.replica = replica;
        this.engine = node.engine();
        this.clockMillis = () -> node.clock().earliestMillis();
        this.queue = new DueQueue(engine, StoredKey.Queue.EXPIRY);
        this.policy = policy;
    }

    @Override
    public void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (isOwned && policy.isPurgeEnabled()) {
            queue.move(key, dueMillis(key, before.set()), dueMillis(key, after.set()), batch);
            if (hasLeftovers(key, after.set())) {
                queue.move(key, DueQueue.NEVER, clockMillis.getAsLong(), batch);
            }
        }
    }

    private boolean hasLeftovers(StoredKey key, VersionSet set) {
        return !policy.hasLosers(key, set) && !Leftovers.in(set).isEmpty();
    }

    /**
     * Returns whether a partition has values that were due by a time.
     *
     * @throws StorageException if the queue cannot be read
     */
    boolean isAnyDue(int partition, long millis) {
        return !queue.readDue(partition, millis, /* after= */ null, /* limit= */ 1)
                .isEmpty();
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
     * @param erase receives the records with leftovers
     * @return where to continue; null if nothing was due
     * @throws StorageException if the queue cannot be read
     */
    @Nullable
    Due drop(
            int partition,
            long nowMillis,
            @Nullable Due after,
            TimeSlice slice,
            BiConsumer<StoredKey, VersionSet> erase) {
        Due last = null;
        for (Due due : queue.readDue(partition, nowMillis, after, PAGE)) {
            if (!slice.hasTime()) {
                break;
            }
            drop(due, nowMillis, erase);
            last = due;
        }
        return last;
    }

    private void drop(Due due, long nowMillis, BiConsumer<StoredKey, VersionSet> erase) {
        StoredKey key = due.key();
        StoredRecord record = Tombstones.readQueuedRecord(replica, engine, key);
        if (record == null) {
            return;
        }
        StoredRecord rest = record.asOf(nowMillis, policy.hasLosers(key, record.set()));
        if (rest == record && hasLeftovers(key, record.set())) {
            erase.accept(key, record.set());
            return;
        }
        queue.move(key, due.millis(), dueMillis(key, rest.set()), replica.batch());
        if (rest != record) {
            replica.stage(key, record, rest, Durability.BUFFERED);
        }
    }
}
