package io.dynamo.core.storage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores keys and values in one {@link RangeTables} per prefix of two bytes, which is one partition of the ring.
 *
 * <p>Thread-safe.
 */
final class PrefixTables {

    private static final int FAN_OUT = 256;
    private static final int LOCKS = 64;

    // A row for each first byte of a key, and in it a table for each second byte. Both are created on demand.
    private final AtomicReferenceArray<@Nullable AtomicReferenceArray<@Nullable RangeTables>> tables =
            new AtomicReferenceArray<>(FAN_OUT);
    // Each lock guards many tables. The tasks of a partition run one at a time, so threads hardly ever wait.
    private final ReentrantLock[] locks = new ReentrantLock[LOCKS];

    private final Supplier<RangeTables> newTables;

    PrefixTables(Supplier<RangeTables> newTables) {
        this.newTables = newTables;
        for (int i = 0; i < LOCKS; i++) {
            locks[i] = new ReentrantLock();
        }
    }

    byte @Nullable [] get(byte[] key) {
        int prefix = prefix(key);
        RangeTables table = find(prefix);
        if (table == null) {
            return null;
        }
        ReentrantLock lock = lock(prefix);
        try {
            return table.get(key);
        } finally {
            lock.unlock();
        }
    }

    /** Stores a value; returns the length of the previous value, or -1. */
    int put(byte[] key, byte[] value) {
        int prefix = prefix(key);
        ReentrantLock lock = lock(prefix);
        try {
            return findOrCreate(prefix).put(key, value);
        } finally {
            lock.unlock();
        }
    }

    /** Removes a key; returns the length of its value, or -1. */
    int remove(byte[] key) {
        int prefix = prefix(key);
        RangeTables table = find(prefix);
        if (table == null) {
            return -1;
        }
        ReentrantLock lock = lock(prefix);
        try {
            return table.remove(key);
        } finally {
            lock.unlock();
        }
    }

    /** Removes the keys of a range, and reports each with the length of its value. */
    void removeRange(byte[] from, byte[] to, ObjIntConsumer<byte[]> removed) {
        forEachTable(from, to, table -> table.removeRange(from, to, removed));
    }

    /** Returns the current entries of a range. Without an upper bound, {@code to} is null. */
    Iterator<Map.Entry<byte[], byte[]>> range(byte[] from, byte @Nullable [] to) {
        List<PackedHashTable.Frozen> found = new ArrayList<>();
        forEachTable(from, to, table -> table.freeze(from, to, found));
        return new Range(found.iterator(), from, to);
    }

    /** Runs an action on each table that may have keys of a range, under its lock. */
    private void forEachTable(byte[] from, byte @Nullable [] to, Consumer<RangeTables> action) {
        for (int prefix = prefix(from), last = lastPrefixBelow(to); prefix <= last; prefix++) {
            RangeTables table = find(prefix);
            if (table != null) {
                ReentrantLock lock = lock(prefix);
                try {
                    action.accept(table);
                } finally {
                    lock.unlock();
                }
            } else if (tables.get(prefix >>> 8) == null) {
                // Skips the rest of an empty row.
                prefix |= FAN_OUT - 1;
            }
        }
    }

    /** Iterates over snapshots of tables, one after the other. */
    private static final class Range implements Iterator<Map.Entry<byte[], byte[]>> {
        private final Iterator<PackedHashTable.Frozen> tables;
        private final byte[] from;
        private final byte @Nullable [] to;
        private Iterator<Map.Entry<byte[], byte[]>> entries = Collections.emptyIterator();

        Range(Iterator<PackedHashTable.Frozen> tables, byte[] from, byte @Nullable [] to) {
            this.tables = tables;
            this.from = from;
            this.to = to;
        }

        @Override
        public boolean hasNext() {
            while (!entries.hasNext() && tables.hasNext()) {
                entries = tables.next().range(from, to);
            }
            return entries.hasNext();
        }

        @Override
        public Map.Entry<byte[], byte[]> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return entries.next();
        }
    }

    void clear() {
        for (int high = 0; high < FAN_OUT; high++) {
            tables.set(high, null);
        }
    }

    private ReentrantLock lock(int prefix) {
        ReentrantLock lock = locks[prefix % LOCKS];
        lock.lock();
        return lock;
    }

    private @Nullable RangeTables find(int prefix) {
        AtomicReferenceArray<@Nullable RangeTables> row = tables.get(prefix >>> 8);
        return row == null ? null : row.get(prefix & 0xff);
    }

    private RangeTables findOrCreate(int prefix) {
        AtomicReferenceArray<@Nullable RangeTables> row = tables.get(prefix >>> 8);
        if (row == null) {
            AtomicReferenceArray<@Nullable RangeTables> fresh = new AtomicReferenceArray<>(FAN_OUT);
            AtomicReferenceArray<@Nullable RangeTables> winner = tables.compareAndExchange(prefix >>> 8, null, fresh);
            row = winner == null ? fresh : winner;
        }
        RangeTables table = row.get(prefix & 0xff);
        if (table == null) {
            // The caller has locked this prefix.
            table = newTables.get();
            row.set(prefix & 0xff, table);
        }
        return table;
    }

    /** Returns the highest prefix that a key below the bound {@code to} can have; null means no bound. */
    private static int lastPrefixBelow(byte @Nullable [] to) {
        if (to == null) {
            return FAN_OUT * FAN_OUT - 1;
        }
        // The bound is exclusive, so if it is exactly a two-byte prefix, the table of that prefix is not needed. The
        // exception is a prefix that ends in 0: the key [1] sorts before the bound [1, 0] and is in the same table.
        boolean isPrefixItself = to.length == 2 && to[1] != 0;
        return isPrefixItself ? prefix(to) - 1 : prefix(to);
    }

    /** Pads short keys with zeros, so that prefixes sort like their keys. */
    private static int prefix(byte[] key) {
        int high = key.length > 0 ? key[0] & 0xff : 0;
        int low = key.length > 1 ? key[1] & 0xff : 0;
        return high << 8 | low;
    }
}
