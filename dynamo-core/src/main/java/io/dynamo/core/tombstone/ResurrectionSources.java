package io.dynamo.core.tombstone;

import io.dynamo.core.ring.StoredKey;
import java.util.List;

/**
 * Checks everything on a node that could bring back a version of a key that all owners know to be deleted. <b>New code
 * that sends or merges records must be one of the sources</b>, or purging tombstones becomes unsafe:
 *
 * <ul>
 * <li>reads, which merge and repair; forwarded and coordinated writes, including retries;
 * <li>hints and missed writes that were read to be sent; a missed write not read yet is harmless, as the current record
 * will be sent;
 * <li>comparisons with other owners, including those for recovery;
 * <li>stored hints;
 * <li>records left on a node that is no longer an owner: it may become one again.
 * </ul>
 *
 * <p>Frames in the network cannot be checked. The round waits until they are too old.
 * Write ids contain no versions, and retries are rejected before a record is old enough to be purged.
 */
final class ResurrectionSources {

    private final Tombstones tombstones;
    private final List<ResurrectionSource> working;

    /**
     * @param tombstones knows the stored hints and records
     * @param working everything on the lane that sends or merges records
     */
    ResurrectionSources(Tombstones tombstones, List<ResurrectionSource> working) {
        this.tombstones = tombstones;
        this.working = working;
    }

    /** Returns whether any source may contain a version from before a time at which all owners had a newer one. */
    boolean isAny(StoredKey key, long beforeNanos) {
        return working.stream().anyMatch(source -> source.mayHold(key, beforeNanos))
                || tombstones.hasHint(key)
                || tombstones.isMisplaced(key);
    }
}
