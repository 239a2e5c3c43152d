package io.dynamo.core.storage;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides keys among hash tables by range, like the leaves of a B-tree. A full table is split, and neighbors with few
 * entries are merged. A scan therefore passes at most two tables' worth of keys outside its range, however many there
 * are. Not thread-safe.
 */
final class RangeTables {

    private static final byte[] LOWEST_KEY = {};

    private final int tableEntriesMax;
    private final boolean isAscending;
    // A table holds the keys from its own map key up to that of the next table.
    private final NavigableMap<byte[], PackedHashTable> tables = new TreeMap<>(Arrays::compareUnsigned);

    // No key was ever stored above this one. Only maintained for ascending keys.
    private byte[] highestKey = LOWEST_KEY;

    /**
     * Creates an empty set of tables.
     *
     * @param isAscending whether keys arrive roughly in order. They then fill one table after the other, which saves
     *     splitting them, but leaves more space unused
     */
    RangeTables(int tableEntriesMax, boolean isAscending) {
        this.isAscending = isAscending;
        this.tableEntriesMax = tableEntriesMax;
        tables.put(LOWEST_KEY, new PackedHashTable());
    }

    byte @Nullable [] get(byte[] key) {
        return tableOf(key).getValue().get(key);
    }

    /** Stores a value; returns the length of the previous value, or -1. */
    int put(byte[] key, byte[] value) {
        Map.Entry<byte[], PackedHashTable> table = tableOf(key);
        // Split first, so that the value is not stored if memory runs out.
        if (table.getValue().count() >= tableEntriesMax) {
            PackedHashTable.Halves halves = table.getValue().split();
            tables.put(halves.firstUpperKey(), halves.upper());
            tables.put(table.getKey(), halves.lower());
            table = tableOf(key);
        }
        int before = table.getValue().put(key, value);
        if (isAscending && Arrays.compareUnsigned(key, highestKey) > 0) {
            highestKey = key;
            // The other half of the table is for keys that arrive late.
            if (table.getValue().count() > tableEntriesMax / 2) {
                tables.put(Arrays.copyOf(key, key.length + 1), new PackedHashTable());
            }
        }
        return before;
    }

    /** Removes a key; returns the length of its value, or -1. */
    int remove(byte[] key) {
        int length = tableOf(key).getValue().remove(key);
        if (length >= 0) {
            mergeWithNeighbors(key);
        }
        return length;
    }

    /** Removes the keys of a range, and reports each with the length of its value. */
    void removeRange(byte[] from, byte[] to, ObjIntConsumer<byte[]> removed) {
        NavigableMap<byte[], PackedHashTable> affected = overlapping(from, to);
        affected.values().forEach(table -> table.removeRange(from, to, removed));
        List.copyOf(affected.keySet()).forEach(this::mergeWithNeighbors);
    }

    /** Adds snapshots of the tables that overlap a range, in order. Without an upper bound, {@code to} is null. */
    void freeze(byte[] from, byte @Nullable [] to, List<PackedHashTable.Frozen> snapshots) {
        overlapping(from, to).values().forEach(table -> snapshots.add(table.freeze()));
    }

    private NavigableMap<byte[], PackedHashTable> overlapping(byte[] from, byte @Nullable [] to) {
        byte[] first = tableOf(from).getKey();
        if (to == null) {
            return tables.tailMap(first, true);
        }
        return tables.subMap(first, true, Arrays.compareUnsigned(first, to) < 0 ? to : first, false);
    }

    private void mergeWithNeighbors(byte[] key) {
        Map.Entry<byte[], PackedHashTable> table = tableOf(key);
        if (table.getValue().count() <= tableEntriesMax / 4) {
            mergeIfSmall(table, tables.higherEntry(table.getKey()));
            mergeIfSmall(tables.lowerEntry(table.getKey()), tableOf(key));
        }
    }

    private Map.Entry<byte[], PackedHashTable> tableOf(byte[] key) {
        return Objects.requireNonNull(tables.floorEntry(key));
    }

    private void mergeIfSmall(
            Map.@Nullable Entry<byte[], PackedHashTable> lower, Map.@Nullable Entry<byte[], PackedHashTable> upper) {
        if (lower != null
                && upper != null
                && lower.getValue().count() + upper.getValue().count() <= tableEntriesMax / 4) {
            tables.put(lower.getKey(), lower.getValue().mergedWith(upper.getValue()));
            tables.remove(upper.getKey());
        }
    }
}
