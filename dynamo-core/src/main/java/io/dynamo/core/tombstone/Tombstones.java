package io.dynamo.core.tombstone;

import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.core.datadir.PurgeHistory;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.PurgeFilter;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.KnownIncarnations;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a lane that can be purged because they are deleted, and removes them after a
 * {@link PurgeRound} has shown that this is safe. Prunes obsolete version-vector entries in the same way.
 *
 * <p>Confined to the lane.
 */
public final class Tombstones implements CommitParticipant, PurgeFilter {

    private static final int HINT_SLOTS = 4_096;

    private final Replica replica;
    private final EventSink events;
    private final NodeRuntime runtime;
    private final StorageEngine engine;
    private final PurgePolicy policy;
    private final DueQueue queue;
    private final PurgedTombstones purgedTombstones;
    private final ObsoleteEntries obsoleteEntries;
    private final PurgeHistory history;
    private final KnownIncarnations incarnations;
    // The number of the latest hint, by the hash of its key. Keys that share a slot only delay each other's purge.
    private final long[] latestHints = new long[HINT_SLOTS];
    private long hints;

    public Tombstones(Replica replica, NodeServices node, PurgePolicy policy) {
        this.replica = replica;
        this.runtime = node.runtime();
        this.engine = node.engine();
        this.events = node.events();
        this.policy = policy;
        this.queue = new DueQueue(engine, StoredKey.Queue.PURGE);
        this.purgedTombstones = new PurgedTombstones(node.meta());
        this.obsoleteEntries = new ObsoleteEntries(policy);
        this.history = node.purges();
        this.incarnations = node.incarnations().runs();
    }

    /** Moves the entry of a record in the purge queue, and notes a hint. */
    @Override
    public void staged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (isOwned && policy.isPurgeEnabled()) {
            queue.move(key, dueMillis(key, before.set()), dueMillis(key, after.set()), batch);
        } else if (!isOwned && after != StoredRecord.NONE) {
            latestHints[slot(key)] = ++hints;
        }
    }

    /** Returns when a record has to be looked at. Depends on the record only. */
    private long dueMillis(StoredKey key, VersionSet set) {
        return Math.min(policy.dueMillis(key, set), obsoleteEntries.dueMillis(set));
    }

    @Override
    public boolean wasPurged(StoredKey key, VersionSet incoming) {
        return replica.owns(key) && purgedTombstones.wasPurged(key, incoming);
    }

    @Override
    public VersionSet withoutPruned(StoredKey key, VersionSet incoming) {
        return replica.owns(key) ? obsoleteEntries.without(key, incoming) : incoming;
    }

    @Override
    public CausalContext withoutPruned(StoredKey key, CausalContext seen) {
        return replica.owns(key) ? obsoleteEntries.without(key, seen) : seen;
    }

    void forgetPruned() {
        obsoleteEntries.forgetPruned();
    }

    /**
     * Returns the tombstone or vector entries that this replica has purged and the other replica still has.
     *
     * @param own this replica's record
     * @param theirs the other replica's record, with or without values
     * @return the item that the other replica may purge too; null if there is nothing, or if that cannot be read right
     *     now
     */
    public @Nullable Candidate missed(StoredKey key, VersionSet own, VersionSet theirs) {
        if (obsoleteEntries.without(key, theirs) != theirs) {
            return new Candidate(key, Digest.NONE, obsoleteEntries.lastPruned(key));
        }
        try {
            boolean isPurged = own.isEmpty() && !theirs.isEmpty() && purgedTombstones.wasPurged(key, theirs);
            return isPurged ? Candidate.toPurge(key, theirs) : null;
        } catch (StorageException e) {
            return null;
        }
    }

    /**
     * A record that may be purged, or whose obsolete entries may be pruned.
     *
     * @param digest the digest of the record, if it may be purged
     * @param entries the entries that may be pruned; empty if the whole record may be purged
     */
    public record Candidate(StoredKey key, Digest digest, CausalContext entries) {

        private static final int ENTRY_BYTES = 32;

        /** Returns a candidate for a record that may be purged. */
        public static Candidate toPurge(StoredKey key, VersionSet set) {
            return new Candidate(key, Digest.of(key.bytes(), set), CausalContext.EMPTY);
        }

        /** Returns whether the whole record may be purged, not only some entries. */
        public boolean isPurge() {
            return entries.isEmpty();
        }

        /** Returns the approximate size of the key and the entries. */
        int bytes() {
            return key.bytes().length + ENTRY_BYTES * entries.entries();
        }
    }

    /**
     * A part of the purge queue.
     *
     * @param candidates the records that may be purged or pruned, in the order of the queue
     * @param last where the next page begins; null if there is none
     */
    record Page(List<Candidate> candidates, @Nullable Due last) {}

    /**
     * Returns a page of a partition's records that are due at a time. Corrects entries of the queue that are too early.
     *
     * @param after the end of the previous page; null for the first page
     * @param most the maximum number of queue entries to look at
     * @throws StorageException if the queue cannot be read
     */
    Page due(int partition, long nowMillis, @Nullable Due after, int most) {
        List<Due> entries = queue.due(partition, nowMillis, after, most);
        Map<StoredKey, Candidate> due = new LinkedHashMap<>();
        for (Due one : entries) {
            StoredKey key = one.key();
            StoredRecord record = readable(replica, engine, key);
            if (record == null) {
                continue;
            }
            if (policy.dueMillis(key, record.set()) <= nowMillis) {
                due.put(key, new Candidate(key, record.digest(key), CausalContext.EMPTY));
            } else if (obsoleteEntries.dueMillis(record.set()) <= nowMillis) {
                // One entry of a running incarnation would make its member refuse all of them.
                CausalContext ended =
                        obsoleteEntries.prunable(record.set(), nowMillis).only(actor -> !incarnations.isRunning(actor));
                if (!ended.isEmpty()) {
                    due.put(key, new Candidate(key, Digest.NONE, ended));
                }
            } else if (!replica.isStaged(key)) {
                queue.move(key, one.millis(), dueMillis(key, record.set()), replica.batch());
            }
        }
        return new Page(List.copyOf(due.values()), entries.size() < most ? null : entries.get(most - 1));
    }

    /** Returns false if no record of a partition is due at a time. Reads no storage. */
    boolean mayBeDue(int partition, long nowMillis) {
        return queue.mayBeDue(partition, nowMillis);
    }

    /**
     * Returns the record of a queue's entry; null if the entry is to be skipped and kept. An unreadable record must not
     * hold up the entries behind it. A former owner that still has the record may become an owner again.
     */
    static @Nullable StoredRecord readable(Replica replica, StorageEngine engine, StoredKey key) {
        try {
            if (replica.owns(key)) {
                return replica.look(key);
            }
            return engine.get(KeySpace.RECORDS, key.bytes()) == null ? StoredRecord.NONE : null;
        } catch (StorageException e) {
            return null;
        }
    }

    private boolean isDue(StoredKey key, StoredRecord record) {
        return policy.dueMillis(key, record.set()) <= runtime.wallMillis();
    }

    /**
     * Returns whether this owner agrees to a candidate: its durable record is the same and old enough, or has these
     * obsolete entries.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean agrees(Candidate candidate) {
        StoredKey key = candidate.key();
        if (!replica.owns(key)) {
            return false;
        }
        StoredRecord record = replica.look(key);
        if (!candidate.isPurge()) {
            // A record that is written all the time is always staged. It suffices that its entries are on disk.
            return replica.stored(key).set().context().covers(candidate.entries())
                    && obsoleteEntries.mayPrune(
                            record.set(), candidate.entries(), runtime.wallMillis(), replica.incarnation());
        }
        return !replica.isStaged(key) && record.digest(key).equals(candidate.digest()) && isDue(key, record);
    }

    /** Returns the number of the last purge round of a partition that this node has answered; 0 if there was none. */
    public long epoch(int partition) {
        return history.of(partition).voted();
    }

    /**
     * Stores the number of a purge round with sync, and with it all earlier writes. The answer may be sent only after
     * that: it must stay true after a crash. Numbers are never reused, even if the write fails.
     *
     * @param done receives null or the failure
     */
    public void sync(int partition, long epoch, Consumer<@Nullable StorageException> done) {
        CommitBatch batch = replica.batch();
        history.raise(new PurgeProgress(partition, epoch, 0));
        history.put(partition, batch.writes());
        batch.raiseTo(Durability.SYNC);
        batch.await(done);
    }

    /**
     * Stores the number in the same way, and deletes the hints of keys for which this node believes it has none. A hint
     * whose commit failed may still be on disk, and would reappear after a crash. That includes an owner, which
     * may have stored a hint during a membership change.
     *
     * @param keys the keys without a hint
     * @param done receives null or the failure
     */
    public void sync(int partition, long epoch, List<StoredKey> keys, Consumer<@Nullable StorageException> done) {
        for (StoredKey key : keys) {
            replica.batch().writes().delete(KeySpace.HINTS, key.bytes());
        }
        sync(partition, epoch, done);
    }

    /**
     * Returns whether this node has a hint for a key, including one that is being written or deleted.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean hasHint(StoredKey key) {
        return (!replica.owns(key) && replica.isStaged(key)) || replica.hint(key) != StoredRecord.NONE;
    }

    /**
     * Returns whether the node has become an owner of the key and still has a hint, or is no longer an owner and still
     * has a record.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean isMisplaced(StoredKey key) {
        return engine.get(replica.owns(key) ? KeySpace.HINTS : KeySpace.RECORDS, key.bytes()) != null;
    }

    /** Returns the number of hints stored so far, for {@link #hasStayedWithoutHint}. */
    long hints() {
        return hints;
    }

    /** Returns whether it is certain that no hint has been stored for a key since {@link #hints} returned a number. */
    boolean hasStayedWithoutHint(StoredKey key, long since) {
        return latestHints[slot(key)] <= since;
    }

    private static int slot(StoredKey key) {
        return Math.floorMod(key.hashCode(), HINT_SLOTS);
    }

    /**
     * Stores the number of a committed purge round, in the batch that removes the records. A disk with a lower number
     * is an old copy.
     */
    public void committed(int partition, long epoch) {
        history.noteCommit(partition, epoch);
        history.put(partition, replica.batch().writes());
    }

    /**
     * Remembers the last batch removed in a partition, in the same batch.
     *
     * @param batch the removed records and entries
     * @param done receives null or the failure
     */
    public void rememberRemoved(int partition, List<Candidate> batch, Consumer<@Nullable StorageException> done) {
        Map<StoredKey, Digest> purged = new LinkedHashMap<>();
        Map<StoredKey, CausalContext> pruned = new LinkedHashMap<>();
        for (Candidate one : batch) {
            if (one.isPurge()) {
                purged.put(one.key(), one.digest());
            } else {
                pruned.put(one.key(), one.entries());
            }
        }
        CommitBatch commitBatch = replica.batch();
        if (!purged.isEmpty()) {
            purgedTombstones.purged(partition, purged, commitBatch);
        }
        if (!pruned.isEmpty()) {
            obsoleteEntries.pruned(partition, pruned);
        }
        if (commitBatch.writes().isEmpty()) {
            // Everything was already gone.
            done.accept(null);
        } else {
            commitBatch.await(done);
        }
    }

    /**
     * Purges a record if it is unchanged since the owners agreed, or prunes its obsolete entries in any case. A record
     * that still has a value, or was deleted too recently for any vote, always stays.
     *
     * @return whether anything was removed; also false if the record cannot be read right now
     */
    public boolean remove(Candidate one) {
        try {
            StoredRecord record = replica.owns(one.key()) ? replica.look(one.key()) : StoredRecord.NONE;
            StoredRecord after =
                    one.isPurge() ? purged(record, one) : record.without(one.entries(), replica.incarnation());
            if (after == record) {
                return false;
            }
            CommitBatch batch = replica.stage(one.key(), record, after, Durability.BUFFERED);
            if (one.isPurge()) {
                batch.emitAfter(() -> emitRemoved(one.key()));
            }
            return true;
        } catch (StorageException e) {
            return false;
        }
    }

    private void emitRemoved(StoredKey key) {
        events.emit(
                TombstoneRemoved.class,
                (node, at) -> new TombstoneRemoved(node, at, key.store(), RecordEvents.text(key)));
    }

    private StoredRecord purged(StoredRecord record, Candidate one) {
        return record != StoredRecord.NONE && record.digest(one.key()).equals(one.digest()) && isDue(one.key(), record)
                ? StoredRecord.NONE
                : record;
    }
}
