package io.dynamo.core.handoff;

import io.dynamo.api.inspect.NodeEvent.HintStored;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.Hint;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds what one {@link Lane} has to hand off (Dynamo §4.6). Each item has {@linkplain Handoff targets} that still need
 * it. There are two kinds:
 *
 * <ul>
 *   <li><em>Hints</em> are records stored on behalf of other nodes. They are on disk, and are recounted after a
 *       restart.
 *   <li>{@linkplain MissedWrites Missed writes} are keys of this node's own records. They are kept only in memory.
 * </ul>
 *
 * <p>Confined to the lane.
 */
public final class PendingHandoffs implements CommitParticipant {

    /** The position before all hints. */
    public static final byte[] BEGINNING = StoredKey.partitionRange(0);

    private final Replica replica;
    private final HintStore hints;
    private final LaneMissedWrites missedWrites;
    private final EventSink events;

    /** Starts without hints; {@link #countMore} counts those that were on disk at startup. */
    public PendingHandoffs(Replica replica, NodeServices node, HintQuota quota) {
        this.replica = replica;
        this.hints = new HintStore(node.engine(), quota);
        this.missedWrites = new LaneMissedWrites(quota.missedWrites());
        this.events = node.events();
    }

    /**
     * Counts a change of a hint before its commit, or rejects it if the {@code hints.bytes} limit is reached. Ignores
     * this node's own records ({@code isOwned}).
     */
    @Override
    public void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (isOwned) {
            return;
        }
        hints.counts().recordChange(key, before, after, batch);
        for (String target : after.hint().targets()) {
            if (!before.hint().targets().contains(target)) {
                batch.emitAfter(() -> emitStored(key, target));
            }
        }
    }

    public void emitStored(StoredKey key, String target) {
        events.emit(
                HintStored.class,
                (node, at) -> new HintStored(node, at, key.store(), RecordEvents.keyText(key), target));
    }

    /** Adds a partition that may have had hints on disk at startup, for {@link #countMore} to scan. */
    public void addPartitionToRecount(int partition) {
        hints.addPartitionToRecount(partition);
    }

    /**
     * A record to be delivered.
     *
     * @param targets the node ids of the primaries to send it to
     * @param bytes the approximate size of the message
     * @param sinceMillis when the hint was stored; 0 for a missed write, where this node is a primary of the key itself
     * @param number the sequence number of a missed write; 0 for a hint
     */
    public record HandoffItem(
            StoredKey key, VersionSet set, List<String> targets, long bytes, long sinceMillis, long number) {

        /** Returns whether this is a missed write; otherwise it is a hint. */
        public boolean isMissedWrite() {
            return sinceMillis == 0;
        }

        /** Returns the position after this record. */
        public byte[] next() {
            return StoredKey.after(key.bytes());
        }
    }

    /** Starts a scan of everything to be delivered. */
    public HandoffScan scan() {
        return new HandoffScan(replica, this, missedWrites);
    }

    /** Reads the next hints; empty at the end. */
    List<HandoffItem> read(byte[] position, int entriesMax, long bytesMax) {
        if (position == BEGINNING) {
            hints.counts().onScanStarted();
        }
        List<HintStore.Entry> entries = hints.read(position, entriesMax, bytesMax);
        List<HandoffItem> items = new ArrayList<>(entries.size());
        for (HintStore.Entry entry : entries) {
            hints.counts().recordScanned(entry.record());
            StoredRecord record = entry.record();
            long bytes = HintCounters.size(entry.key(), record);
            items.add(new HandoffItem(
                    entry.key(),
                    record.set(),
                    record.hint().targets(),
                    bytes,
                    record.hint().sinceMillis(),
                    /* number= */ 0));
        }
        if (items.isEmpty()) {
            hints.counts().onScanEnded();
        }
        return items;
    }

    /**
     * Counts at most {@code slice} more of the hints that were on disk at startup; returns whether any remain.
     *
     * @throws StorageException if the storage cannot be read
     */
    public boolean countMore(int slice) {
        return hints.countMore(slice);
    }

    /** Resets the counts, because the storage may have lost hints. {@link #countMore} counts the remaining ones. */
    public void restartCount() {
        hints.counts().reset();
    }

    /** Sets a task that runs on the lane when hints must be recounted, after a commit and a read have both failed. */
    public void whenCountsUncertain(Runnable task) {
        hints.counts().whenCountsUncertain(task);
    }

    /** Returns the number of keys to deliver. Hints from before startup are left out until they are recounted. */
    public long count() {
        return hints.counts().count() + missedWrites.count();
    }

    /** Adds this lane's hint counts to the map; returns false if some hints are not counted yet. */
    public boolean addHintsTo(Map<String, HintQuota.Waiting> byTarget) {
        hints.counts().addTo(byTarget);
        return hints.counts().isComplete();
    }

    /** Returns the number of keys to deliver to a node. */
    public long countFor(String target) {
        return hints.counts().waitingFor(target).count() + missedWrites.countFor(target);
    }

    /**
     * Returns whether there is anything for a node that is no longer a member: its hints go to other primaries, and its
     * missed writes are dropped.
     */
    public boolean isAnyForNonMember(Set<String> members) {
        for (String target : hints.counts().targets()) {
            if (!members.contains(target) && hints.counts().waitingFor(target).count() > 0) {
                return true;
            }
        }
        return missedWrites.isAnyForNonMember(members);
    }

    /** Returns when the oldest hint was stored, in milliseconds since 1970; 0 if there is none. */
    public long oldestMillis() {
        return hints.counts().oldestMillis();
    }

    /** Sets a task that runs on the lane when there is something to deliver after there was nothing. */
    public void whenNotEmpty(Runnable task) {
        hints.counts().whenNotEmpty(task);
        missedWrites.whenNotEmpty(task);
    }

    /**
     * Records that other primaries have not acknowledged a write that this node holds as a primary. The entry may be
     * lost without harm: it only repairs them sooner than anti-entropy would.
     */
    public void recordMissedWrite(StoredKey key, List<String> primaries) {
        missedWrites.add(key, primaries);
    }

    public void forgetMissed(StoredKey key, String target) {
        missedWrites.remove(key, target);
    }

    /**
     * Handles a primary's acknowledgement, and returns whether its hint or missed write was removed. One that has
     * changed since it was sent stays, and is sent again, because the primary lacks the change.
     */
    public boolean recordDelivery(HandoffItem sent, String target) {
        return sent.isMissedWrite()
                ? removeMissedWriteIfLatest(sent, target)
                : recordDelivery(sent.key(), target, sent.set());
    }

    /**
     * Forgets a missed write, unless a later one was missed. This compares sequence numbers and not records, because a
     * frequently written record changes during every long round trip.
     */
    private boolean removeMissedWriteIfLatest(HandoffItem sent, String target) {
        return missedWrites.isLatest(sent.key(), sent.number()) && missedWrites.remove(sent.key(), target);
    }

    /**
     * Removes a primary that has stored the record from a hint's targets, and the hint after its last target. Leaves it
     * unchanged if the record has changed since it was sent.
     */
    public boolean recordDelivery(StoredKey key, String target, VersionSet sent) {
        try {
            StoredRecord record = replica.hint(key);
            if (!record.hint().targets().contains(target) || !record.set().equals(sent)) {
                return false;
            }
            setTargets(key, record, record.hint().without(target));
            return true;
        } catch (StorageException e) {
            // The hint stays, and is sent again.
            return false;
        }
    }

    /** Replaces the targets of a hint with the given node ids. Does nothing if the key has no hint. */
    public void setTargets(StoredKey key, List<String> primaries) {
        StoredRecord record = replica.hint(key);
        if (!record.hint().isNone()) {
            setTargets(key, record, new Hint(primaries, record.hint().sinceMillis()));
        }
    }

    /** Changes a hint without syncing the disk: if a crash undoes the change, the hint is only delivered again. */
    private void setTargets(StoredKey key, StoredRecord record, Hint newHint) {
        StoredRecord after = newHint.isNone() ? StoredRecord.NONE : record.withHint(newHint);
        replica.stageHint(key, record, after, Durability.BUFFERED);
    }

    /**
     * Stores versions as a hint, whether or not this node has a record of the key.
     *
     * @param primaries the node ids of the targets
     * @return the batch that syncs the hint
     * @throws io.dynamo.core.replica.NoRoomException if there is no room for it
     * @throws StorageException if the storage cannot be read
     */
    public CommitBatch storeHint(StoredKey key, VersionSet set, List<String> primaries, long nowMillis) {
        StoredRecord hint = replica.hint(key);
        return replica.stageHint(
                key, hint, hint.merge(set).withHint(hint.hint().with(primaries, nowMillis)), Durability.SYNC);
    }

    /** Delivers a hint to this node itself, a primary of the key. The hint stays for its other targets. */
    void deliverToSelf(StoredKey key, String self) {
        StoredRecord hint = replica.hint(key);
        StoredRecord own = replica.loadUncached(key);
        StoredRecord merged = own.merge(hint.set());
        if (merged != own || hint.hint().targets().contains(self)) {
            replica.stage(key, own, merged, Durability.SYNC);
            setTargets(key, hint, hint.hint().without(self));
        }
    }
}
