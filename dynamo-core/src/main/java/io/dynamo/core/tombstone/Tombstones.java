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
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Incarnation;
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
 * Keeps the local state of purging for one {@link Lane}, to which it is confined. To <em>purge</em> is to remove a
 * deleted record. To <em>prune</em> is to remove obsolete entries from a record's version vector: those of ended
 * {@linkplain Incarnation incarnations} that no current version uses. This class:
 *
 * <ul>
 *   <li>queues each record for the time at which it may be purged or pruned, and lists those that are due;
 *   <li>checks and removes the candidates of a {@link PurgeRound}, in which all members must agree to a removal, and
 *       stores the round's epoch;
 *   <li>filters recently removed data out of received records, so that it does not come back.
 * </ul>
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
    // A hint may hold an older version, so a round must notice hints that are stored while it runs. Each hint gets a
    // sequence number, and this holds the latest by the hash of the key; 0 for none. A collision only delays a purge.
    private final long[] latestHints = new long[HINT_SLOTS];
    private long hintCount;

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
        this.incarnations = node.incarnations().knownIncarnations();
    }

    /** Updates a record's entry in the purge queue, or records that a hint was stored for the key. */
    @Override
    public void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (isOwned && policy.isPurgeEnabled()) {
            queue.move(key, dueMillis(key, before.set()), dueMillis(key, after.set()), batch);
        } else if (!isOwned && after != StoredRecord.NONE) {
            latestHints[slot(key)] = ++hintCount;
        }
    }

    /** Returns when a record may be purged or pruned. The result depends on the record only. */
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
     * @return the item that the other replica may purge too; null if there is none, or the storage cannot be read
     */
    public @Nullable Candidate findMissedPurge(StoredKey key, VersionSet own, VersionSet theirs) {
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
     * @param digest the digest of the record, if it may be purged; otherwise {@link Digest#NONE}
     * @param entries the entries that may be pruned; empty if the whole record may be purged
     */
    public record Candidate(StoredKey key, Digest digest, CausalContext entries) {

        private static final int ENTRY_BYTES = 32;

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
     * Returns a page of a partition's records that are due. Reschedules queue entries whose records are not due yet.
     *
     * @param after the end of the previous page; null for the first page
     * @param limit the maximum number of queue entries to look at
     * @throws StorageException if the queue cannot be read
     */
    Page readDuePage(int partition, long nowMillis, @Nullable Due after, int limit, TimeSlice slice) {
        List<Due> entries = queue.readDue(partition, nowMillis, after, limit);
        Map<StoredKey, Candidate> due = new LinkedHashMap<>();
        int visited = 0;
        while (visited < entries.size() && slice.hasTime()) {
            Due item = entries.get(visited++);
            StoredKey key = item.key();
            StoredRecord record = readQueuedRecord(replica, engine, key);
            if (record == null) {
                continue;
            }
            if (policy.dueMillis(key, record.set()) <= nowMillis) {
                due.put(key, new Candidate(key, record.digest(key), CausalContext.EMPTY));
            } else if (obsoleteEntries.dueMillis(record.set()) <= nowMillis) {
                // Leave out running incarnations: a member rejects the whole candidate if it contains its own.
                CausalContext ended =
                        obsoleteEntries.prunable(record.set(), nowMillis).only(actor -> !incarnations.isRunning(actor));
                if (!ended.isEmpty()) {
                    due.put(key, new Candidate(key, Digest.NONE, ended));
                }
            } else if (!replica.isStaged(key)) {
                // The entry is outdated, so move it. If the record has an uncommitted change, that change does so.
                queue.move(key, item.millis(), dueMillis(key, record.set()), replica.batch());
            }
        }
        boolean isLast = visited == entries.size() && visited < limit;
        return new Page(List.copyOf(due.values()), isLast ? null : entries.get(visited - 1));
    }

    /**
     * Searches a page of the queue for a record that was deleted by a time and is not purged yet. Changes nothing.
     *
     * @param after the end of the previous page; null for the first page
     */
    Page readDeletedPage(int partition, long deletedByMillis, @Nullable Due after, int limit) {
        long dueMillis = deletedByMillis + policy.millis();
        List<Due> entries = queue.readDue(partition, dueMillis, after, limit);
        for (Due item : entries) {
            StoredRecord record = readQueuedRecord(replica, engine, item.key());
            if (record == null || policy.dueMillis(item.key(), record.set()) <= dueMillis) {
                return new Page(List.of(new Candidate(item.key(), Digest.NONE, CausalContext.EMPTY)), after);
            }
        }
        return new Page(List.of(), entries.size() < limit ? null : entries.getLast());
    }

    /** Returns false if no record of a partition is due at a time. Reads no storage. */
    boolean mayBeDue(int partition, long nowMillis) {
        return queue.mayBeDue(partition, nowMillis);
    }

    /**
     * Returns the record of a queue entry; {@link StoredRecord#NONE} if it is gone. Returns null if the entry must be
     * skipped but kept: the record is unreadable, or this node still has it as a former primary and may become one
     * again.
     */
    static @Nullable StoredRecord readQueuedRecord(Replica replica, StorageEngine engine, StoredKey key) {
        try {
            if (replica.owns(key)) {
                return replica.loadUncached(key);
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
     * Returns whether this primary agrees to a candidate: its durable record is the same and old enough, or has these
     * obsolete entries.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean agrees(Candidate candidate) {
        StoredKey key = candidate.key();
        if (!replica.owns(key)) {
            return false;
        }
        StoredRecord record = replica.loadUncached(key);
        if (!candidate.isPurge()) {
            // A frequently written key always has an uncommitted change, so require only that the entries are on disk.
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
     * Stores the epoch of a purge round with a sync, which also makes all earlier writes durable. The response may be
     * sent only after that, as it must stay true after a crash. An epoch is never reused, even if the write fails.
     *
     * @param done receives null or the failure
     */
    public void syncEpoch(int partition, long epoch, Consumer<@Nullable StorageException> done) {
        CommitBatch batch = replica.batch();
        history.raise(new PurgeProgress(partition, epoch, /* committed= */ 0));
        history.put(partition, batch.writes());
        batch.requireDurability(Durability.SYNC);
        batch.whenEnded(done);
    }

    /**
     * Stores the epoch like the other overload, and deletes any hints on disk for keys that appear to have none. A hint
     * whose commit failed may still be on disk, and would reappear after a crash. This also applies to a primary, which
     * may have stored a hint during a membership change.
     *
     * @param keys the keys without a hint
     * @param done receives null or the failure
     */
    public void syncEpoch(int partition, long epoch, List<StoredKey> keys, Consumer<@Nullable StorageException> done) {
        for (StoredKey key : keys) {
            replica.batch().writes().delete(KeySpace.HINTS, key.bytes());
        }
        syncEpoch(partition, epoch, done);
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
     * Returns whether this node still has a hint although it is now a primary, or a record although it no longer is.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean isMisplaced(StoredKey key) {
        return engine.get(replica.owns(key) ? KeySpace.HINTS : KeySpace.RECORDS, key.bytes()) != null;
    }

    /** Returns the number of hints stored so far, for {@link #hasStayedWithoutHint}. */
    long hintCount() {
        return hintCount;
    }

    /** Returns true only if no hint was stored for a key after {@link #hintCount} returned {@code since}. */
    boolean hasStayedWithoutHint(StoredKey key, long since) {
        return latestHints[slot(key)] <= since;
    }

    private static int slot(StoredKey key) {
        return Math.floorMod(key.hashCode(), HINT_SLOTS);
    }

    /**
     * Stores the epoch of a committed round in the batch that removes the records. A disk with a lower epoch can then
     * be recognized as an old copy.
     */
    public void recordCommit(int partition, long epoch) {
        history.recordCommit(partition, epoch);
        history.put(partition, replica.batch().writes());
    }

    /**
     * Remembers the candidates that a round has just removed, so that they are rejected if they are received again.
     *
     * @param batch the removed records and entries
     * @param done receives null or the failure
     */
    public void rememberRemoved(int partition, List<Candidate> batch, Consumer<@Nullable StorageException> done) {
        Map<StoredKey, Digest> purged = new LinkedHashMap<>();
        Map<StoredKey, CausalContext> pruned = new LinkedHashMap<>();
        for (Candidate item : batch) {
            if (item.isPurge()) {
                purged.put(item.key(), item.digest());
            } else {
                pruned.put(item.key(), item.entries());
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
            commitBatch.whenEnded(done);
        }
    }

    /**
     * Purges a record if it is unchanged since the primaries agreed, or prunes its obsolete entries even if it has
     * changed. A record that still has a value, or was deleted too recently, always stays.
     *
     * @return whether anything was removed; also false if the record cannot be read right now
     */
    public boolean remove(Candidate item) {
        try {
            StoredRecord record = replica.owns(item.key()) ? replica.loadUncached(item.key()) : StoredRecord.NONE;
            StoredRecord after =
                    item.isPurge() ? afterPurge(record, item) : record.without(item.entries(), replica.incarnation());
            if (after == record) {
                return false;
            }
            CommitBatch batch = replica.stage(item.key(), record, after, Durability.BUFFERED);
            if (item.isPurge()) {
                batch.emitAfter(() -> emitRemoved(item.key()));
            }
            return true;
        } catch (StorageException e) {
            return false;
        }
    }

    private void emitRemoved(StoredKey key) {
        events.emit(
                TombstoneRemoved.class,
                (node, at) -> new TombstoneRemoved(node, at, key.store(), RecordEvents.keyText(key)));
    }

    private StoredRecord afterPurge(StoredRecord record, Candidate item) {
        return record != StoredRecord.NONE
                        && record.digest(item.key()).equals(item.digest())
                        && isDue(item.key(), record)
                ? StoredRecord.NONE
                : record;
    }
}
