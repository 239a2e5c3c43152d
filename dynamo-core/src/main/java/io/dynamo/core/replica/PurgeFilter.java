package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;

/**
 * Recognizes tombstones that were recently {@linkplain io.dynamo.core.tombstone.Tombstones purged} and version-vector
 * entries that were recently pruned, so that late messages do not bring them back. Not thread-safe.
 */
public interface PurgeFilter {

    /** Nothing was purged. */
    PurgeFilter NONE = new PurgeFilter() {
        @Override
        public VersionSet withoutPruned(StoredKey key, VersionSet incoming) {
            return incoming;
        }

        @Override
        public CausalContext withoutPruned(StoredKey key, CausalContext seen) {
            return seen;
        }

        @Override
        public boolean wasPurged(StoredKey key, VersionSet incoming) {
            return false;
        }
    };

    /** Removes recently pruned entries from a received record. */
    VersionSet withoutPruned(StoredKey key, VersionSet incoming);

    /** Removes recently pruned entries from a writer's context. */
    CausalContext withoutPruned(StoredKey key, CausalContext seen);

    /** Returns whether a received record was purged here and must not be stored again. */
    boolean wasPurged(StoredKey key, VersionSet incoming);
}
