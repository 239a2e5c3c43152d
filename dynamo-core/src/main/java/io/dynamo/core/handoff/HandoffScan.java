package io.dynamo.core.handoff;

import io.dynamo.core.handoff.PendingHandoffs.HandoffItem;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads, page by page, what one {@link Lane} has to hand off: first its hints, then its
 * {@linkplain MissedWrites missed writes}. Confined to the lane.
 */
public final class HandoffScan {

    private static final Logger LOG = LoggerFactory.getLogger(HandoffScan.class);

    private final Replica replica;
    private final PendingHandoffs hints;
    private final LaneMissedWrites missedWrites;
    private byte[] position = PendingHandoffs.BEGINNING;
    private boolean areHintsDone;
    private boolean isDone;
    // The number of unreadable records in this page, and the last cause. They are logged once per page.
    private int unreadable;
    private String unreadableReason = "";

    HandoffScan(Replica replica, PendingHandoffs hints, LaneMissedWrites missed) {
        this.replica = replica;
        this.hints = hints;
        this.missedWrites = missed;
    }

    /**
     * Reads the next page.
     *
     * @param entriesMax the maximum number of records
     * @param bytesMax the approximate maximum size; one record is returned in any case
     * @param targets accepts the ids of the nodes whose missed writes to return; it does not filter hints
     * @return the records; may be empty before the end, see {@link #isDone}
     * @throws StorageException if the storage cannot be read
     */
    public List<HandoffItem> next(int entriesMax, long bytesMax, Predicate<String> targets) {
        if (!areHintsDone) {
            List<HandoffItem> items = hints.read(position, entriesMax, bytesMax);
            if (!items.isEmpty()) {
                position = items.get(items.size() - 1).next();
                return items;
            }
            areHintsDone = true;
            position = PendingHandoffs.BEGINNING;
        }
        return nextMissedWrites(entriesMax, bytesMax, targets);
    }

    /** Returns whether the last page ended the scan, because everything was read or because of unreadable records. */
    public boolean isDone() {
        return isDone;
    }

    private List<HandoffItem> nextMissedWrites(int entriesMax, long bytesMax, Predicate<String> targets) {
        List<HandoffItem> items = new ArrayList<>();
        long bytesLeft = bytesMax;
        unreadable = 0;
        for (int scanned = 0; scanned < entriesMax && bytesLeft > 0; scanned++) {
            LaneMissedWrites.MissedWrite missed = missedWrites.next(position, targets);
            if (missed == null) {
                isDone = true;
                break;
            }
            position = missed.key().bytes();
            HandoffItem current = readCurrent(missed);
            if (current != null) {
                items.add(current);
                bytesLeft -= current.bytes();
            }
        }
        if (unreadable > 0) {
            // Leave the rest to the next round, so that a broken disk does not keep the lane busy.
            isDone |= items.isEmpty();
            LOG.warn(
                    "{} records cannot be read, so their latest writes are not sent to the replicas that missed them:"
                            + " {}",
                    unreadable,
                    unreadableReason);
        }
        return items;
    }

    /**
     * Returns the record as it is now. Returns null and forgets the missed write if the record does not exist (its
     * commit has failed) or cannot be read (anti-entropy has to repair it).
     */
    private @Nullable HandoffItem readCurrent(LaneMissedWrites.MissedWrite missed) {
        try {
            StoredRecord record = replica.loadUncached(missed.key());
            if (record.set().isEmpty()) {
                forget(missed);
                return null;
            }
            long bytes = missed.key().bytes().length + (long) record.set().encodedBytes();
            return new HandoffItem(
                    missed.key(), record.set(), missed.targets(), bytes, /* sinceMillis= */ 0, missed.number());
        } catch (StorageException e) {
            unreadable++;
            unreadableReason = String.valueOf(e.getMessage());
            forget(missed);
            return null;
        }
    }

    private void forget(LaneMissedWrites.MissedWrite missed) {
        missed.targets().forEach(target -> missedWrites.remove(missed.key(), target));
    }
}
