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
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives hinted handoff access to the pending deliveries of one lane: hints, and the records whose latest write another
 * owner missed (Dynamo §4.6). Hints are read from the engine, so those from before a restart are found as well (traps
 * T19). Confined to the lane.
 */
public final class PendingHandoffs implements CommitParticipant {

    /** The position before all hints. */
    public static final byte[] BEGINNING = StoredKey.partitionRange(0);

    private final Replica replica;
    private final HintStore hints;
    private final LaneMissedWrites missedWrites;
    private final EventSink events;

    /** Starts without hints; those from before the start are counted later, see {@link #countMore}. */
    public PendingHandoffs(Replica replica, NodeServices node, HintQuota quota) {
        this.replica = replica;
        this.hints = new HintStore(node.engine(), quota);
        this.missedWrites = new LaneMissedWrites(quota.missedWrites());
        this.events = node.events();
    }

    /** Counts a hint, or refuses it for lack of room. */
    @Override
    public void staged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        if (isOwned) {
            return;
        }
        hints.counts().change(key, before, after, batch);
        for (String target : after.hint().targets()) {
            if (!before.hint().targets().contains(target)) {
                batch.emitAfter(() -> emitStored(key, target));
            }
        }
    }

    /** Emits {@code HintStored}. */
    public void emitStored(StoredKey key, String target) {
        events.emit(
                HintStored.class, (node, at) -> new HintStored(node, at, key.store(), RecordEvents.text(key), target));
    }

    /** Adds a partition that may contain hints from before the start. */
    public void mayBeIn(int partition) {
        hints.mayBeIn(partition);
    }

    /**
     * A record to be delivered.
     *
     * @param targets the node ids of the owners to send it to
     * @param bytes the approximate size of the message
     * @param sinceMillis when the hint was stored; 0 for a missed write, where this node is an owner of the key itself
     * @param number that of a missed write; 0 for a hint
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
            hints.counts().roundBegins();
        }
        List<HintStore.Entry> entries = hints.read(position, entriesMax, bytesMax);
        List<HandoffItem> items = new ArrayList<>(entries.size());
        for (HintStore.Entry entry : entries) {
            hints.counts().met(entry.record());
            StoredRecord record = entry.record();
            long bytes = HintCounters.size(entry.key(), record);
            items.add(new HandoffItem(
                    entry.key(),
                    record.set(),
                    record.hint().targets(),
                    bytes,
                    record.hint().sinceMillis(),
                    0));
        }
        if (items.isEmpty()) {
            hints.counts().roundEnds();
        }
        return items;
    }

    /**
     * Counts some of the hints from before the start.
     *
     * @param slice the maximum number of hints to read
     * @return whether there are more to count
     * @throws StorageException if the storage cannot be read
     */
    public boolean countMore(int slice) {
        return hints.countMore(slice);
    }

    /** Forgets the counts, as hints may be gone from the engine. {@link #countMore} counts the remaining ones. */
    public void countAnew() {
        hints.counts().reset();
    }

    /** Sets a task that runs on the lane when the hints have to be counted anew: a write and then a read have failed. */
    public void whenInDoubt(Runnable task) {
        hints.counts().whenInDoubt(task);
    }

    /** Returns the number of keys to deliver. Hints from before the start are missing until they are counted. */
    public long count() {
        return hints.counts().count() + missedWrites.count();
    }

    /**
     * Adds the hints of this lane to those of other lanes.
     *
     * @return false if some are not counted yet
     */
    public boolean addHintsTo(Map<String, HintQuota.Waiting> byTarget) {
        hints.counts().addTo(byTarget);
        return hints.counts().isComplete();
    }

    /** Returns the number of keys to deliver to a node. */
    public long countFor(String target) {
        return hints.counts().waitingFor(target).count() + missedWrites.countFor(target);
    }

    /**
     * Returns whether there is anything for a node that is no longer a member: its hints go to other owners, and its
     * missed writes are dropped.
     */
    public boolean isAnyForOthersThan(Set<String> members) {
        for (String target : hints.counts().targets()) {
            if (!members.contains(target) && hints.counts().waitingFor(target).count() > 0) {
                return true;
            }
        }
        return missedWrites.isAnyForOthersThan(members);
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
     * Records that some owners have not acknowledged a write of this node, itself an owner. This may be forgotten: it
     * only repairs these owners sooner than anti-entropy does.
     */
    public void missed(StoredKey key, List<String> owners) {
        missedWrites.add(key, owners);
    }

    /** Forgets that an owner missed a write. */
    public void forgetMissed(StoredKey key, String target) {
        missedWrites.remove(key, target);
    }

    /**
     * Handles the acknowledgement of an owner. The hint or missed write for this owner is removed, unless it
     * has changed since it was sent: then it is sent again (traps T20).
     */
    public boolean handedOver(HandoffItem sent, String target) {
        return sent.isMissedWrite() ? missedWriteDelivered(sent, target) : handedOver(sent.key(), target, sent.set());
    }

    /** Forgets a missed write, unless a later one was missed. A hot record changes during every long round trip. */
    private boolean missedWriteDelivered(HandoffItem sent, String target) {
        return missedWrites.isLatest(sent.key(), sent.number()) && missedWrites.remove(sent.key(), target);
    }

    /**
     * Removes an owner that has stored the record from a hint's targets, and the hint after its last target. Leaves it
     * unchanged if the record has changed since it was sent.
     */
    public boolean handedOver(StoredKey key, String target, VersionSet sent) {
        try {
            StoredRecord record = replica.hint(key);
            if (!record.hint().targets().contains(target) || !record.set().equals(sent)) {
                return false;
            }
            keepFor(key, record, record.hint().without(target));
            return true;
        } catch (StorageException e) {
            // The hint stays, and is sent again.
            return false;
        }
    }

    /**
     * Changes the targets of a hint, because the key has other owners now, or another owner is to get it.
     *
     * @param owners the node ids of the new targets
     */
    public void keepFor(StoredKey key, List<String> owners) {
        StoredRecord record = replica.hint(key);
        if (!record.hint().isNone()) {
            keepFor(key, record, new Hint(owners, record.hint().sinceMillis()));
        }
    }

    /** Changes a hint without sync: if a crash undoes that, the hint is only delivered again. */
    private void keepFor(StoredKey key, StoredRecord record, Hint rest) {
        StoredRecord after = rest.isNone() ? StoredRecord.NONE : record.withHint(rest);
        replica.stageHint(key, record, after, Durability.BUFFERED);
    }

    /**
     * Stores versions as a hint, whether or not this node has a record of the key.
     *
     * @param owners the node ids of the targets
     * @return the batch that syncs the hint
     * @throws io.dynamo.core.replica.NoRoomException if there is no room for it
     * @throws StorageException if the storage cannot be read
     */
    public CommitBatch store(StoredKey key, VersionSet set, List<String> owners, long nowMillis) {
        StoredRecord hint = replica.hint(key);
        return replica.stageHint(
                key, hint, hint.merge(set).withHint(hint.hint().with(owners, nowMillis)), Durability.SYNC);
    }

    /** Delivers a hint to this node itself, an owner of the key. The hint stays for its other targets. */
    void takeOver(StoredKey key, String self) {
        StoredRecord hint = replica.hint(key);
        StoredRecord own = replica.look(key);
        StoredRecord merged = own.merge(hint.set());
        if (merged != own || hint.hint().targets().contains(self)) {
            replica.stage(key, own, merged, Durability.SYNC);
            keepFor(key, hint, hint.hint().without(self));
        }
    }
}
