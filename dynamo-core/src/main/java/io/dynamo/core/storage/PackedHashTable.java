package io.dynamo.core.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A hash table whose entries are packed in an {@link EntryArena}. The garbage collector sees a few arrays instead of an
 * object per entry, and a look-up touches two places in memory.
 *
 * <p>A new value overwrites the old one if it needs as much space, else it is appended. Once a fifth of the space is
 * wasted, the table is compacted. Thread: one at a time, except for {@link Frozen}.
 */
final class PackedHashTable {

    // An index entry is the address of the record; its upper bits are the first bits of the key's hash.
    private static final long ADDRESS = (1L << EntryArena.ADDRESS_BITS) - 1;
    private static final long FREE = 0;
    // A removed entry stays until the index is rebuilt. Otherwise a look-up would stop there and miss later entries.
    private static final long REMOVED = 1;

    private long[] index = indexFor(0);
    private int placesTaken;
    private int count;
    private EntryArena entryArena = new EntryArena();
    // Key order is maintained only for tables that are scanned.
    private @Nullable KeyOrder order;

    /** Returns a copy of the value, or the value itself if it is large; null if there is none. */
    byte @Nullable [] get(byte[] key) {
        long address = addressOf(key);
        return address == 0 ? null : entryArena.value(address);
    }

    /** Stores a value; returns the length of the previous value, or -1. */
    int put(byte[] key, byte[] value) {
        change(key);
        long hash = hash(key);
        int place = find(key, hash);
        if (place < 0) {
            // This order leaves the table intact if memory runs out.
            long address = entryArena.append(key, value);
            makeRoom();
            index[freePlace(index, hash)] = (hash & ~ADDRESS) | address;
            placesTaken++;
            count++;
            return -1;
        }
        long before = index[place] & ADDRESS;
        int lengthBefore = entryArena.valueLength(before);
        if (!entryArena.replace(before, value)) {
            index[place] = (hash & ~ADDRESS) | entryArena.append(key, value);
            release(before);
        }
        return lengthBefore;
    }

    /** Removes a key; returns the length of its value, or -1. */
    int remove(byte[] key) {
        int place = find(key, hash(key));
        if (place < 0) {
            return -1;
        }
        long before = index[place] & ADDRESS;
        int lengthBefore = entryArena.valueLength(before);
        change(key);
        index[place] = REMOVED;
        count--;
        release(before);
        return lengthBefore;
    }

    /** Returns a read-only snapshot, safe for any thread. */
    Frozen freeze() {
        if (order == null) {
            KeyOrder fresh = new KeyOrder(entryArena);
            for (long entry : index) {
                if (isEntry(entry)) {
                    fresh.change(entryArena.key(entry & ADDRESS));
                }
            }
            order = fresh;
        }
        return new Frozen(order.addresses(count, this::addressOf), entryArena.freeze());
    }

    /** An immutable snapshot of the table. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Frozen(long[] sorted, EntryArena entryArena) {

        /** Returns the entries of a range in order. Without an upper bound, {@code to} is null. */
        Iterator<Map.Entry<byte[], byte[]>> range(byte[] from, byte @Nullable [] to) {
            int first = KeyOrder.placeOf(from, sorted, entryArena);
            int end = to == null ? sorted.length : KeyOrder.placeOf(to, sorted, entryArena);
            return Arrays.stream(sorted, first, Math.max(first, end))
                    .mapToObj(address -> Map.entry(entryArena.key(address), entryArena.value(address)))
                    .iterator();
        }
    }

    private void change(byte[] key) {
        if (order != null) {
            order.change(key);
            order = order.isStale() ? null : order;
        }
    }

    private long addressOf(byte[] key) {
        int place = find(key, hash(key));
        return place < 0 ? 0 : index[place] & ADDRESS;
    }

    /** Returns the size of the arrays. */
    long bytes() {
        return (long) index.length * Long.BYTES + entryArena.bytes();
    }

    private void release(long address) {
        entryArena.release(address);
        if (entryArena.isSparse()) {
            compact();
        }
    }

    private void compact() {
        EntryArena fresh = new EntryArena();
        long[] freshIndex = indexFor(count);
        for (long entry : index) {
            if (isEntry(entry)) {
                freshIndex[freePlace(freshIndex, entry)] =
                        (entry & ~ADDRESS) | fresh.append(entryArena, entry & ADDRESS);
            }
        }
        entryArena = fresh;
        order = null;
        index = freshIndex;
        placesTaken = count;
    }

    // ---- the index: open addressing, half full at most

    private static long[] indexFor(int count) {
        return new long[Math.max(8, Integer.highestOneBit(3 * count + 2) << 1)];
    }

    /** Makes room in the index for one more entry. */
    private void makeRoom() {
        if (2 * (placesTaken + 1) <= index.length) {
            return;
        }
        long[] fresh = indexFor(count);
        for (long entry : index) {
            if (isEntry(entry)) {
                fresh[freePlace(fresh, entry)] = entry;
            }
        }
        index = fresh;
        placesTaken = count;
    }

    private int find(byte[] key, long hash) {
        for (int place = firstSlot(index, hash); index[place] != FREE; place = place + 1 & index.length - 1) {
            long entry = index[place];
            if (((entry ^ hash) & ~ADDRESS) == 0 && entry != REMOVED && entryArena.holds(entry & ADDRESS, key)) {
                return place;
            }
        }
        return -1;
    }

    private static int freePlace(long[] index, long hash) {
        int place = firstSlot(index, hash);
        while (index[place] != FREE) {
            place = place + 1 & index.length - 1;
        }
        return place;
    }

    /** Returns the preferred place of a hash. Works for index entries, too: they contain the bits that are used. */
    private static int firstSlot(long[] index, long hash) {
        int shift = Integer.SIZE + Integer.numberOfLeadingZeros(index.length - 1);
        return (int) (hash >>> Math.max(EntryArena.ADDRESS_BITS, shift));
    }

    private static boolean isEntry(long entry) {
        return entry != FREE && entry != REMOVED;
    }

    private static long hash(byte[] key) {
        ByteBuffer bytes = ByteBuffer.wrap(key);
        long hash = key.length;
        int next = 0;
        for (; next + Long.BYTES <= key.length; next += Long.BYTES) {
            hash = mix(hash ^ bytes.getLong(next));
        }
        long rest = 0;
        for (; next < key.length; next++) {
            rest = rest << Byte.SIZE | (key[next] & 0xff);
        }
        return mix(hash ^ rest);
    }

    private static long mix(long bits) {
        long product = bits * 0x9E3779B97F4A7C15L;
        return product ^ product >>> 32;
    }
}
