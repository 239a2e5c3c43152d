package io.dynamo.core.replica;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps the {@linkplain WriteId write ids} of recently replaced versions to their {@linkplain Dot dots}, so that a late
 * retry of such a write does not bring it back (ADR 0004). It is kept in memory only, because every overwrite adds to
 * it.
 *
 * <p>This is a hash table of fixed size, indexed by the random part of the write id. A new entry evicts the one in its
 * slot. Not thread-safe.
 */
final class ReplacedWrites {

    /** The number of slots. A full table takes 940 KiB. */
    private static final int ENTRIES = 1 << 14;

    private static final int ENTRIES_PER_PAGE = 512;
    private static final int LONGS_PER_ENTRY = 7;

    // An entry is seven longs: the write id (0, 1), the actor (2 to 4), the counter (5; zero in an empty slot), and the
    // hash of the store's name (6). A page is allocated on first use, so a lane without overwrites stays small.
    private final long[] @Nullable [] pages = new long[ENTRIES / ENTRIES_PER_PAGE][];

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
            entries = new long[ENTRIES_PER_PAGE * LONGS_PER_ENTRY];
            pages[page] = entries;
        }
        int at = offsetInPage(id);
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
                Arrays.fill(entries, offsetInPage(id), offsetInPage(id) + LONGS_PER_ENTRY, 0);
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
        int at = offsetInPage(id);
        boolean isMatch = entries[at + 5] != 0
                && entries[at] == id.epochMillis()
                && entries[at + 1] == id.random()
                && entries[at + 6] == store.hashCode();
        return isMatch ? new Dot(new Actor(entries[at + 2], entries[at + 3], entries[at + 4]), entries[at + 5]) : null;
    }

    private static int page(WriteId id) {
        return (int) (id.random() & (ENTRIES - 1)) / ENTRIES_PER_PAGE;
    }

    private static int offsetInPage(WriteId id) {
        return (int) (id.random() & (ENTRIES_PER_PAGE - 1)) * LONGS_PER_ENTRY;
    }
}
