package io.dynamo.core.storage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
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

    private long[] index;
    private int usedSlots;
    private int count;
    private EntryArena entryArena;
    // The last snapshot, until the next write.
    private @Nullable Frozen frozen;

    PackedHashTable() {
        this(0, 0);
    }

    private PackedHashTable(int expectedCount, long expectedBytes) {
        index = newIndex(expectedCount);
        entryArena = new EntryArena(expectedBytes);
    }

    int count() {
        return count;
    }

    /** Returns a copy of the value, or the value itself if it is large; null if there is none. */
    byte @Nullable [] get(byte[] key) {
        long address = addressOf(key);
        return address == 0 ? null : entryArena.value(address);
    }

    /** Stores a value; returns the length of the previous value, or -1. */
    int put(byte[] key, byte[] value) {
        frozen = null;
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
        frozen = null;
        index[slot] = REMOVED;
        count--;
        release(before);
        return lengthBefore;
    }

    /** Removes the keys of a range in one pass, and reports each with the length of its value. */
    void removeRange(byte[] from, byte[] to, ObjIntConsumer<byte[]> removed) {
        for (int slot = 0; slot < index.length; slot++) {
            long address = index[slot] & ADDRESS_MASK;
            if (isEntry(index[slot]) && entryArena.isInRange(address, from, to)) {
                removed.accept(entryArena.key(address), entryArena.valueLength(address));
                frozen = null;
                index[slot] = REMOVED;
                count--;
                entryArena.release(address);
            }
        }
        compactIfSparse();
    }

    /** Returns a read-only snapshot, safe for any thread. */
    Frozen freeze() {
        if (frozen == null) {
            frozen = new Frozen(addresses(), entryArena.freeze());
        }
        return frozen;
    }

    /** An immutable snapshot of the table. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Frozen(long[] addresses, EntryArena entryArena) {

        /** Returns the entries of a range in order. Without an upper bound, {@code to} is null. */
        Iterator<Map.Entry<byte[], byte[]>> range(byte[] from, byte @Nullable [] to) {
            List<Long> found = new ArrayList<>();
            for (long address : addresses) {
                if (entryArena.isInRange(address, from, to)) {
                    found.add(address);
                }
            }
            found.sort(entryArena::compareKeys);
            return found.stream()
                    .map(address -> Map.entry(entryArena.key(address), entryArena.value(address)))
                    .iterator();
        }
    }

    /** The entries of a table, divided at the middle key. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Halves(PackedHashTable lower, byte[] firstUpperKey, PackedHashTable upper) {}

    /** Copies the entries, of which there must be at least two, to two new tables. */
    Halves split() {
        List<Long> slots = new ArrayList<>(count);
        for (long entry : index) {
            if (isEntry(entry)) {
                slots.add(entry);
            }
        }
        slots.sort((a, b) -> entryArena.compareKeys(a & ADDRESS_MASK, b & ADDRESS_MASK));
        int middle = count / 2;
        return new Halves(
                copyOf(slots.subList(0, middle)),
                entryArena.key(slots.get(middle) & ADDRESS_MASK),
                copyOf(slots.subList(middle, count)));
    }

    /** Returns a new table with the entries of this one and of another, which has none of its keys. */
    PackedHashTable mergedWith(PackedHashTable other) {
        PackedHashTable merged =
                new PackedHashTable(count + other.count, entryArena.liveBytes() + other.entryArena.liveBytes());
        merged.addAll(this);
        merged.addAll(other);
        return merged;
    }

    private PackedHashTable copyOf(List<Long> slots) {
        long bytes = slots.stream()
                .mapToLong(entry -> entryArena.size(entry & ADDRESS_MASK))
                .sum();
        PackedHashTable copy = new PackedHashTable(slots.size(), bytes);
        slots.forEach(entry -> copy.add(entryArena, entry));
        return copy;
    }

    private void addAll(PackedHashTable source) {
        for (long entry : source.index) {
            if (isEntry(entry)) {
                add(source.entryArena, entry);
            }
        }
    }

    /** Copies an entry of another table. The index must have room for it. */
    private void add(EntryArena source, long entry) {
        index[freeSlot(index, entry)] = (entry & ~ADDRESS_MASK) | entryArena.append(source, entry & ADDRESS_MASK);
        usedSlots++;
        count++;
    }

    private long[] addresses() {
        long[] addresses = new long[count];
        int next = 0;
        for (long entry : index) {
            if (isEntry(entry)) {
                addresses[next++] = entry & ADDRESS_MASK;
            }
        }
        return addresses;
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
        compactIfSparse();
    }

    private void compactIfSparse() {
        if (!entryArena.isSparse()) {
            return;
        }
        PackedHashTable fresh = new PackedHashTable(count, entryArena.liveBytes());
        fresh.addAll(this);
        entryArena = fresh.entryArena;
        index = fresh.index;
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

        long hash = key.length;
        int next = 0;
        for (; next + Long.BYTES <= key.length; next += Long.BYTES) {
            hash = mix(hash
                    ^ ((long) EntryArena.readInt(key, next) << Integer.SIZE)
                    ^ EntryArena.readInt(key, next + Integer.BYTES));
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
