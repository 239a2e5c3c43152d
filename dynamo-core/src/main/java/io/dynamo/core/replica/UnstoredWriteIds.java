package io.dynamo.core.replica;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Dot;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the ids of failed writes that the storage engine has rejected, until it accepts a commit again. A write that
 * times out on an overloaded disk is likely to be retried, and its id is then rejected too (ADR 0004). Not thread-safe.
 */
final class UnstoredWriteIds {
    private static final int ENTRIES_MAX = 1024;

    record Entry(StoredKey key, WriteId id, Dot dot) {}

    private List<Entry> entries = new ArrayList<>(0);

    void add(Entry entry) {
        if (entries.size() < ENTRIES_MAX) {
            entries.add(entry);
        }
    }

    /** Removes and returns all entries. */
    List<Entry> drain() {
        if (entries.isEmpty()) {
            return List.of();
        }
        List<Entry> drained = entries;
        entries = new ArrayList<>(0);
        return drained;
    }
}
