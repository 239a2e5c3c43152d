package io.dynamo.core.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Stores the entries of a hash table packed in a few byte arrays. An entry is
 * {@code [key length, 4 bytes][value length, 4 bytes][key][value]}, aligned to 16 bytes. Its address has
 * {@value #ADDRESS_BITS} bits. A large value is not copied: its entry refers to the original array.
 *
 * <p>If memory runs out during a call, the previous content stays intact.
 */
final class EntryArena {

    /** The size of an address. The addresses 0 and 1 are never used. */
    static final int ADDRESS_BITS = 36;

    /** Values of at least this size are not copied. */
    static final int LARGE = 4 << 10;

    private static final int HEADER = 2 * Integer.BYTES;
    private static final int UNIT = 16;
    private static final int UNITS_BITS = 12;
    private static final int CHUNK_BYTES_MIN = 256;
    private static final int CHUNK_BYTES_MAX = UNIT << UNITS_BITS;

    // Chunk 0 is never used, so that no address is 0 or 1.
    private byte[][] chunks;
    private int last;
    private int end;
    private byte[] @Nullable [] large;
    private int largeCount;
    private long live;
    private long wasted;
    // A frozen copy may still read the entries before this address.
    private long frozenBefore;

    EntryArena() {
        this(new byte[2][], new byte[0][]);
    }

    private EntryArena(byte[][] chunks, byte[] @Nullable [] large) {
        this.chunks = chunks;
        this.large = large;
    }

    /** Returns a read-only snapshot, safe for any thread. */
    EntryArena freeze() {
        frozenBefore = ((long) last << UNITS_BITS) + end / UNIT;
        return new EntryArena(chunks.clone(), large.clone());
    }

    /** Returns whether so much space is wasted that the arena should be compacted. */
    boolean isSparse() {
        return wasted > live / 4 + CHUNK_BYTES_MIN;
    }

    /** Returns the size of the arrays. */
    long bytes() {
        long bytes = 0;
        for (int chunk = 1; chunk <= last; chunk++) {
            bytes += chunks[chunk].length;
        }
        for (byte[] value : large) {
            bytes += value == null ? 0 : value.length;
        }
        return bytes;
    }

    // ---- reading

    boolean holds(long address, byte[] key) {
        byte[] chunk = chunk(address);
        int offset = offset(address);
        int start = offset + HEADER;
        return readInt(chunk, offset) == key.length
                && Arrays.equals(chunk, start, start + key.length, key, 0, key.length);
    }

    /** Compares the key of an entry with another key. */
    int compare(long address, byte[] key) {
        return Arrays.compareUnsigned(
                chunk(address), offset(address) + HEADER, valueStart(address), key, 0, key.length);
    }

    /** Returns a copy of the key. */
    byte[] key(long address) {
        return Arrays.copyOfRange(chunk(address), offset(address) + HEADER, valueStart(address));
    }

    /** Returns a copy of the value, or the value itself if it is large. */
    byte[] value(long address) {
        int length = valueLength(address);
        if (length >= LARGE) {
            return largeValue(address);
        }
        int start = valueStart(address);
        return Arrays.copyOfRange(chunk(address), start, start + length);
    }

    int valueLength(long address) {
        return readInt(chunk(address), offset(address) + Integer.BYTES);
    }

    private int keyLength(long address) {
        return readInt(chunk(address), offset(address));
    }

    private int valueStart(long address) {
        return offset(address) + HEADER + keyLength(address);
    }

    private byte[] largeValue(long address) {
        byte[] value = large[readInt(chunk(address), valueStart(address))];
        if (value == null) {
            throw new IllegalStateException("a large value is missing although its entry exists");
        }
        return value;
    }

    private byte[] chunk(long address) {
        return chunks[(int) (address >>> UNITS_BITS)];
    }

    private static int offset(long address) {
        return ((int) address & (1 << UNITS_BITS) - 1) * UNIT;
    }

    private static int readInt(byte[] chunk, int offset) {
        // A ByteBuffer would be allocated on each look-up, and Lincheck cannot follow a VarHandle into an array of
        // bytes.
        return chunk[offset] << 24
                | (chunk[offset + 1] & 0xff) << 16
                | (chunk[offset + 2] & 0xff) << 8
                | (chunk[offset + 3] & 0xff);
    }

    // ---- writing

    /** Adds an entry; returns its address. */
    long append(byte[] key, byte[] value) {
        int place = value.length < LARGE ? 0 : keep(value);
        long address = allocate(size(key.length, value.length));
        ByteBuffer chunk = ByteBuffer.wrap(chunk(address)).position(offset(address));
        chunk.putInt(key.length).putInt(value.length).put(key);
        if (value.length < LARGE) {
            chunk.put(value);
        } else {
            chunk.putInt(place);
        }
        return address;
    }

    /** Copies an entry from another arena; returns its new address. */
    long append(EntryArena source, long address) {
        int valueLength = source.valueLength(address);
        int place = valueLength < LARGE ? 0 : keep(source.largeValue(address));
        int size = size(source.keyLength(address), valueLength);
        long copy = allocate(size);
        System.arraycopy(source.chunk(address), offset(address), chunk(copy), offset(copy), size);
        if (valueLength >= LARGE) {
            ByteBuffer.wrap(chunk(copy)).putInt(valueStart(copy), place);
        }
        return copy;
    }

    /** Overwrites a value in place. Returns false if the size differs or a snapshot may still read the old value. */
    boolean replace(long address, byte[] value) {
        int keyLength = keyLength(address);
        int before = valueLength(address);
        if (address < frozenBefore
                || Math.max(before, value.length) >= LARGE
                || size(keyLength, before) != size(keyLength, value.length)) {
            return false;
        }
        ByteBuffer chunk = ByteBuffer.wrap(chunk(address));
        chunk.putInt(offset(address) + Integer.BYTES, value.length);
        chunk.position(valueStart(address)).put(value);
        return true;
    }

    /** Marks the space of an entry as wasted. */
    void release(long address) {
        int valueLength = valueLength(address);
        if (valueLength >= LARGE) {
            large[readInt(chunk(address), valueStart(address))] = null;
        }
        int size = size(keyLength(address), valueLength);
        live -= size;
        wasted += size;
    }

    private int keep(byte[] value) {
        if (largeCount == large.length) {
            large = Arrays.copyOf(large, 2 * largeCount + 2);
        }
        large[largeCount] = value;
        return largeCount++;
    }

    private static int size(int keyLength, int valueLength) {
        int bytes = HEADER + keyLength + (valueLength < LARGE ? valueLength : Integer.BYTES);
        return bytes + UNIT - 1 & -UNIT;
    }

    /** Allocates space after the last entry, or in a new chunk. */
    private long allocate(int size) {
        if (last == 0 || end + size > chunks[last].length) {
            if (last + 1 == chunks.length) {
                chunks = Arrays.copyOf(chunks, 2 * chunks.length);
            }
            // Start small: there may be thousands of tables.
            long fitting = Math.min(CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, live / 4));
            chunks[last + 1] = new byte[(int) Math.max(size, fitting)];
            last++;
            end = 0;
        }
        long address = ((long) last << UNITS_BITS) + end / UNIT;
        end += size;
        live += size;
        return address;
    }
}
