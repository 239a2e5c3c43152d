package io.dynamo.core.tombstone;

import io.dynamo.core.ring.StoredKey;

/** A component of a node that sends or merges records, and so may bring an older version of a key back. */
@FunctionalInterface
public interface ResurrectionSource {

    /** Returns whether it may still send or merge a version of a key that it read before the given time. */
    boolean mayHold(StoredKey key, long beforeNanos);
}
