package io.dynamo.core.storage;

import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Keeps the addresses of a hash table's entries (their places in an {@link EntryArena}) sorted by key. A write only
 * marks its key as changed. The next scan merges the changed keys into a new array, so that running scans can keep
 * using the old one. Not thread-safe.
 */
final class KeyOrder {
    private final EntryArena entries;
    private final SortedSet<byte[]> changed = new TreeSet<>(Arrays::compareUnsigned);
    private long[] sorted = {};

    /** Creates an order without entries. It is valid as long as the table keeps this arena. */
    KeyOrder(EntryArena entries) {
        this.entries = entries;
    }

    /** Marks a key that is added, removed or moved to another address. */
    void markChanged(byte[] key) {
        changed.add(key);
    }

    /** Returns whether so many keys have changed without a scan that the order is not worth keeping. */
    boolean isStale() {
        return changed.size() > 16 + sorted.length / 4;
    }

    /**
     * Returns the addresses in order; the array is never changed.
     *
     * @param count the number of entries
     * @param addressOf returns the current address of a key, or 0 if the table lacks it
     */
    long[] addresses(int count, ToLongFunction<byte[]> addressOf) {
        if (changed.isEmpty()) {
            return sorted;
        }
        long[] merged = new long[count];
        int from = 0;
        int to = 0;
        // For each changed key: copy the entries before it, skip its old address, and add its current one if it has
        // one.
        for (byte[] key : changed) {
            int place = lowerBound(key, sorted, entries);
            System.arraycopy(sorted, from, merged, to, place - from);
            to += place - from;
            from = place < sorted.length && entries.hasKey(sorted[place], key) ? place + 1 : place;
            long address = addressOf.applyAsLong(key);
            if (address != 0) {
                merged[to++] = address;
            }
        }
        System.arraycopy(sorted, from, merged, to, sorted.length - from);
        sorted = merged;
        changed.clear();
        return merged;
    }

    /** Returns the index of the first entry whose key is not below this one. */
    static int lowerBound(byte[] key, long[] sorted, EntryArena entries) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.compare(sorted[middle], key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
