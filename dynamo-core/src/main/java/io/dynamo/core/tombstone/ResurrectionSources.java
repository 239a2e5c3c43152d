package io.dynamo.core.tombstone;

import io.dynamo.core.ring.StoredKey;
import java.util.List;

/**
 * Checks everything on a node that could bring back a version of a key that all primaries know to be deleted.
 * <b>New code that sends or merges records must be one of the sources</b>, or removing tombstones becomes unsafe:
 *
 * <ul>
 * <li>reads, which merge and repair; forwarded and coordinated writes, including retries;
 * <li>hints and missed writes that have been loaded from storage for sending. A missed write that is still waiting is
 *     harmless, because it will load the record as it is then;
 * <li>anti-entropy exchanges with other primaries, including those for recovery;
 * <li>stored hints;
 * <li>records left on a node that is no longer a primary: it may become one again.
 * </ul>
 *
 * <p>Messages in the network cannot be checked, so a {@link PurgeRound} waits until they have expired. A client's retry
 * cannot bring a version back either, because it is rejected as too old before a tombstone may be removed.
 */
final class ResurrectionSources {

    private final Tombstones tombstones;
    private final List<ResurrectionSource> working;

    /**
     * @param tombstones knows the stored hints and records
     * @param working the running components that send or merge records
     */
    ResurrectionSources(Tombstones tombstones, List<ResurrectionSource> working) {
        this.tombstones = tombstones;
        this.working = working;
    }

    /** Returns whether any source may still hold a version of the key that it read before the given time. */
    boolean mayResurrect(StoredKey key, long beforeNanos) {
        return working.stream().anyMatch(source -> source.mayHold(key, beforeNanos))
                || tombstones.hasHint(key)
                || tombstones.isMisplaced(key);
    }
}
