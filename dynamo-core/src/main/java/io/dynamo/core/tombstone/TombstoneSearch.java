package io.dynamo.core.tombstone;

import io.dynamo.core.tombstone.DueQueue.Due;
import org.jspecify.annotations.Nullable;

/** Searches one partition, page by page, for a record that was deleted by a given time. Confined to its lane. */
public final class TombstoneSearch {
    private static final int PAGE_ENTRIES = 64;

    private final int partition;
    private final long deletedByMillis;
    private @Nullable Due after;

    /** The result of reading one page. */
    public enum Result {
        /** A record waits for its purge, or still has a deleted value. The next call reads the same page again. */
        FOUND,
        MORE_PAGES,
        NONE_LEFT
    }

    public TombstoneSearch(int partition, long deletedByMillis) {
        this.partition = partition;
        this.deletedByMillis = deletedByMillis;
    }

    public Result next(Tombstones tombstones, ExpiringValues expiring) {
        if (expiring.isAnyDue(partition, deletedByMillis)) {
            return Result.FOUND;
        }
        Tombstones.Page page = tombstones.readDeletedPage(partition, deletedByMillis, after, PAGE_ENTRIES);
        after = page.last();
        return !page.candidates().isEmpty() ? Result.FOUND : after == null ? Result.NONE_LEFT : Result.MORE_PAGES;
    }
}
