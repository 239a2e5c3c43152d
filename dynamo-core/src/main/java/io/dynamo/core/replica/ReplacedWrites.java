package io.dynamo.core.replica;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the most recently replaced versions, by write id: a late retry of such a write must not bring it back (ADR
 * 0004). Kept in memory only, as every overwrite passes here. Confined to a lane.
 */
final class ReplacedWrites {

    /** At most 940 KiB: a new write evicts an earlier one. */
    private static final int ENTRIES = 1 << 14;

    private static final int ENTRIES_OF_A_PAGE = 8;

    private static final int WIDTH = 7;

    // Write id, dot and hash of the store's name of each entry, side by side. A page is allocated on first use, so a
    // node with few writes stays small.
    private final long[] @Nullable [] pages = new long[ENTRIES / ENTRIES_OF_A_PAGE][];

    /** Adds the versions that a change of a record has replaced. */
    void add(String store, VersionSet before, VersionSet after) {
        for (Version version : before.versions()) {
            if (after.isReplaced(version.dot())) {
                add(store, version.writeId(), version.dot());
            }
        }
    }

    private void add(String store, WriteId id, Dot dot) {
        int page = page(id);
        long[] entries = pages[page];
        if (entries == null) {
            entries = new long[ENTRIES_OF_A_PAGE * WIDTH];
            pages[page] = entries;
        }
        int at = place(id);
        entries[at] = id.epochMillis();
        entries[at + 1] = id.random();
        entries[at + 2] = dot.actor().incarnationHigh();
        entries[at + 3] = dot.actor().incarnationLow();
        entries[at + 4] = dot.actor().number();
        entries[at + 5] = dot.counter();
        entries[at + 6] = store.hashCode();
    }

    /** Undoes {@link #add}, because the change was not committed. */
    void remove(String store, VersionSet before, VersionSet after) {
        for (Version version : before.versions()) {
            WriteId id = version.writeId();
            long[] entries = pages[page(id)];
            if (entries != null && after.isReplaced(version.dot()) && find(store, id) != null) {
                Arrays.fill(entries, place(id), place(id) + WIDTH, 0);
            }
        }
    }

    /** Returns the dot of a replaced version; null if its write is not remembered. */
    @Nullable
    Dot find(String store, WriteId id) {
        long[] entries = pages[page(id)];
        if (entries == null) {
            return null;
        }
        int at = place(id);
        boolean isThere = entries[at + 5] != 0
                && entries[at] == id.epochMillis()
                && entries[at + 1] == id.random()
                && entries[at + 6] == store.hashCode();
        return isThere ? new Dot(new Actor(entries[at + 2], entries[at + 3], entries[at + 4]), entries[at + 5]) : null;
    }

    private static int page(WriteId id) {
        return (int) (id.random() & (ENTRIES - 1)) / ENTRIES_OF_A_PAGE;
    }

    private static int place(WriteId id) {
        return (int) (id.random() & (ENTRIES_OF_A_PAGE - 1)) * WIDTH;
    }
}
