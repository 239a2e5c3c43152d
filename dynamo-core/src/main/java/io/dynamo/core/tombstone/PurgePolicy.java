package io.dynamo.core.tombstone;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.VersionSet;
import java.util.function.Predicate;

/**
 * Defines how old deleted records and obsolete version-vector entries must be before they are removed for good.
 *
 * @param millis the minimum age, by the wall clock of each member
 * @param isPurgeEnabled whether this node looks for records to purge; it agrees to purges of other nodes in any case
 * @param entries the number of obsolete entries that a record must have before they are removed; 0 for never
 * @param isLastWriteOnly whether the last write wins in a store, so that its readers see one version of a record
 */
public record PurgePolicy(long millis, boolean isPurgeEnabled, int entries, Predicate<String> isLastWriteOnly) {

    /** Returns whether a record of a last-write-wins store has siblings, of which readers see only the winner. */
    boolean hasLosers(StoredKey key, VersionSet set) {
        return set.versions().size() > 1 && isLastWriteOnly.test(key.store());
    }

    /** Returns when a record will have been deleted for long enough; {@link DueQueue#NEVER} while it has a value. */
    long dueMillis(StoredKey key, VersionSet set) {
        // A deleted key may still have a value that lost to the tombstone.
        VersionSet visible = hasLosers(key, set) ? set.lastWriteOnly() : set;
        return set.isEmpty() || visible.hasValue()
                ? DueQueue.NEVER
                : HybridClock.millis(visible.highestTimestamp()) + millis;
    }
}
