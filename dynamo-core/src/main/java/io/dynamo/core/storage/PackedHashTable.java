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
 * wasted, the table is compacted. Not thread-safe, except for {@link Frozen}.
 */
final class PackedHashTable {

    // The index is an array of longs with linear probing. A slot is FREE, REMOVED, or holds an entry: its address in
    // the low 36 bits, and the top 28 bits of its key's hash in the rest, which spares most comparisons of keys.
    private static final long ADDRESS_MASK = (1L << EntryArena.ADDRESS_BITS) - 1;
    private static final long FREE = 0;
    // A removed entry stays until the index is rebuilt. Otherwise a look-up would stop there and miss later entries.
    private static final long REMOVED = 1;

    private long[] index = newIndex(0);
    private int usedSlots;
    private int count;
    private EntryArena entryArena = new EntryArena();
    // Null until the table is scanned, and again after a compaction or many writes without a scan.
    private @Nullable KeyOrder order;

    /** Returns a copy of the value, or the value itself if it is large; null if there is none. */
    byte @Nullable [] get(byte[] key) {
        long address = addressOf(key);
        return address == 0 ? null : entryArena.value(address);
    }

    /** Stores a value; returns the length of the previous value, or -1. */
    int put(byte[] key, byte[] value) {
        markChanged(key);
        long hash = hash(key);
        int slot = findSlot(key, hash);
        if (slot < 0) {
            // Allocate first and change the index last, so that the table stays intact if memory runs out.
            long address = entryArena.append(key, value);
            makeRoom();
            index[freeSlot(index, hash)] = (hash & ~ADDRESS_MASK) | address;
            usedSlots++;
            count++;
            return -1;
        }
        long before = index[slot] & ADDRESS_MASK;
        int lengthBefore = entryArena.valueLength(before);
        if (!entryArena.replace(before, value)) {
            index[slot] = (hash & ~ADDRESS_MASK) | entryArena.append(key, value);
            release(before);
        }
        return lengthBefore;
    }

    /** Removes a key; returns the length of its value, or -1. */
    int remove(byte[] key) {
        int slot = findSlot(key, hash(key));
        if (slot < 0) {
            return -1;
        }
        long before = index[slot] & ADDRESS_MASK;
        int lengthBefore = entryArena.valueLength(before);
        markChanged(key);
        index[slot] = REMOVED;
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
                    fresh.markChanged(entryArena.key(entry & ADDRESS_MASK));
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
            int first = KeyOrder.lowerBound(from, sorted, entryArena);
            int end = to == null ? sorted.length : KeyOrder.lowerBound(to, sorted, entryArena);
            return Arrays.stream(sorted, first, Math.max(first, end))
                    .mapToObj(address -> Map.entry(entryArena.key(address), entryArena.value(address)))
                    .iterator();
        }
    }

    private void markChanged(byte[] key) {
        if (order != null) {
            order.markChanged(key);
            order = order.isStale() ? null : order;
        }
    }

    /** Returns the address of a key's entry; 0 if there is none. */
    private long addressOf(byte[] key) {
        int slot = findSlot(key, hash(key));
        return slot < 0 ? 0 : index[slot] & ADDRESS_MASK;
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
        long[] freshIndex = newIndex(count);
        for (long entry : index) {
            if (isEntry(entry)) {
                freshIndex[freeSlot(freshIndex, entry)] =
                        (entry & ~ADDRESS_MASK) | fresh.append(entryArena, entry & ADDRESS_MASK);
            }
        }
        entryArena = fresh;
        order = null;
        index = freshIndex;
        usedSlots = count;
    }

    // ---- the index: open addressing, half full at most

    /** Returns an empty index whose size is a power of two, and more than three times the number of entries. */
    private static long[] newIndex(int count) {
        return new long[Math.max(8, Integer.highestOneBit(3 * count + 2) << 1)];
    }

    /** Makes room in the index for one more entry. */
    private void makeRoom() {
        if (2 * (usedSlots + 1) <= index.length) {
            return;
        }
        long[] fresh = newIndex(count);
        for (long entry : index) {
            if (isEntry(entry)) {
                fresh[freeSlot(fresh, entry)] = entry;
            }
        }
        index = fresh;
        usedSlots = count;
    }

    /** Returns the slot of a key, or -1. The probe wraps around at the end of the index. */
    private int findSlot(byte[] key, long hash) {
        for (int slot = firstSlot(index, hash); index[slot] != FREE; slot = slot + 1 & index.length - 1) {
            long entry = index[slot];
            if (((entry ^ hash) & ~ADDRESS_MASK) == 0
                    && entry != REMOVED
                    && entryArena.hasKey(entry & ADDRESS_MASK, key)) {
                return slot;
            }
        }
        return -1;
    }

    private static int freeSlot(long[] index, long hash) {
        int slot = firstSlot(index, hash);
        while (index[slot] != FREE) {
            slot = slot + 1 & index.length - 1;
        }
        return slot;
    }

    /** Returns the slot at which probing starts: the top bits of a hash, or of an index entry, which has the same. */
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
