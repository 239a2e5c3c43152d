package io.dynamo.core.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Stores the entries of a hash table packed in a few byte arrays, the chunks. An entry is {@code [key length, 4
 * bytes][value length, 4 bytes][key][value]}, aligned to 16 bytes. Its address is the chunk's number, followed by 12
 * bits for its offset in units of 16 bytes. A large value is not copied: in its place, the entry holds an index into a
 * list of the original arrays.
 *
 * <p>Entries are appended, and released space is not reused: {@link PackedHashTable} copies the live entries to a new
 * arena instead. If memory runs out during a call, the previous content stays intact.
 */
final class EntryArena {

    /** The size of an address. No address is 0 or 1, which the hash table uses to mark free and removed slots. */
    static final int ADDRESS_BITS = 36;

    /** Values of at least this size are not copied. */
    static final int LARGE_VALUE_BYTES = 4 << 10;

    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int UNIT = 16;
    private static final int UNITS_BITS = 12;
    private static final int CHUNK_BYTES_MIN = 256;
    private static final int CHUNK_BYTES_MAX = UNIT << UNITS_BITS;

    private final long expectedBytes;
    // Chunk 0 is never used, so that no address is 0 or 1.
    private byte[][] chunks;
    private int lastChunk;
    private int endOffset;
    private byte[] @Nullable [] largeValues;
    private int largeCount;
    private long liveBytes;
    private long wastedBytes;
    // A snapshot from freeze() may still read the entries before this address, so they must not be overwritten.
    private long frozenBefore;

    /** Creates an arena whose first chunks have room for entries of the expected total size. */
    EntryArena(long expectedBytes) {
        this(new byte[2][], new byte[0][], expectedBytes);
    }

    private EntryArena(byte[][] chunks, byte[] @Nullable [] large, long expectedBytes) {
        this.chunks = chunks;
        this.largeValues = large;
        this.expectedBytes = expectedBytes;
    }

    /** Returns a read-only snapshot, safe for any thread. */
    EntryArena freeze() {
        frozenBefore = ((long) lastChunk << UNITS_BITS) + endOffset / UNIT;
        return new EntryArena(chunks.clone(), largeValues.clone(), 0);
    }

    /** Returns whether so much space is wasted that the arena should be compacted. */
    boolean isSparse() {
        return wastedBytes > liveBytes / 4 + CHUNK_BYTES_MIN;
    }

    /** Returns the total {@linkplain #size(long) size} of the entries that are not released. */
    long liveBytes() {
        return liveBytes;
    }

    /** Returns the size of the arrays. */
    long bytes() {
        long bytes = 0;
        for (int chunk = 1; chunk <= lastChunk; chunk++) {
            bytes += chunks[chunk].length;
        }
        for (byte[] value : largeValues) {
            bytes += value == null ? 0 : value.length;
        }
        return bytes;
    }

    // ---- reading

    boolean hasKey(long address, byte[] key) {
        byte[] chunk = chunk(address);
        int offset = offset(address);
        int start = offset + HEADER_BYTES;
        return readInt(chunk, offset) == key.length
                && Arrays.equals(chunk, start, start + key.length, key, 0, key.length);
    }

    /** Returns whether the key of an entry is in a range. Without an upper bound, {@code to} is null. */
    boolean isInRange(long address, byte[] from, byte @Nullable [] to) {
        return compare(address, from) >= 0 && (to == null || compare(address, to) < 0);
    }

    private int compare(long address, byte[] key) {
        return Arrays.compareUnsigned(
                chunk(address), offset(address) + HEADER_BYTES, valueStart(address), key, 0, key.length);
    }

    /** Compares the keys of two entries. */
    int compareKeys(long first, long second) {
        return Arrays.compareUnsigned(
                chunk(first),
                offset(first) + HEADER_BYTES,
                valueStart(first),
                chunk(second),
                offset(second) + HEADER_BYTES,
                valueStart(second));
    }

    /** Returns the space that an entry takes in its chunk. */
    int size(long address) {
        return size(keyLength(address), valueLength(address));
    }

    /** Returns a copy of the key. */
    byte[] key(long address) {
        return Arrays.copyOfRange(chunk(address), offset(address) + HEADER_BYTES, valueStart(address));
    }

    /** Returns a copy of the value, or the value itself if it is large. */
    byte[] value(long address) {
        int length = valueLength(address);
        if (length >= LARGE_VALUE_BYTES) {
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
        return offset(address) + HEADER_BYTES + keyLength(address);
    }

    private byte[] largeValue(long address) {
        byte[] value = largeValues[readInt(chunk(address), valueStart(address))];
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

    static int readInt(byte[] chunk, int offset) {
        // Decoded by hand: a ByteBuffer would be allocated on each look-up, and Lincheck, which tests this class for
        // races, cannot analyze a VarHandle over a byte array.
        return chunk[offset] << 24
                | (chunk[offset + 1] & 0xff) << 16
                | (chunk[offset + 2] & 0xff) << 8
                | (chunk[offset + 3] & 0xff);
    }

    // ---- writing

    private static void writeInt(byte[] chunk, int offset, int value) {
        chunk[offset] = (byte) (value >>> 24);
        chunk[offset + 1] = (byte) (value >>> 16);
        chunk[offset + 2] = (byte) (value >>> 8);
        chunk[offset + 3] = (byte) value;
    }

    /** Adds an entry; returns its address. */
    long append(byte[] key, byte[] value) {
        int largeIndex = value.length < LARGE_VALUE_BYTES ? 0 : addLargeValue(value);
        long address = allocate(size(key.length, value.length));
        byte[] chunk = chunk(address);
        writeInt(chunk, offset(address), key.length);
        System.arraycopy(key, 0, chunk, offset(address) + HEADER_BYTES, key.length);
        writeInt(chunk, offset(address) + Integer.BYTES, value.length);
        if (value.length < LARGE_VALUE_BYTES) {
            System.arraycopy(value, 0, chunk, valueStart(address), value.length);
        } else {
            writeInt(chunk, valueStart(address), largeIndex);
        }
        return address;
    }

    /** Copies an entry from another arena; returns its new address. */
    long append(EntryArena source, long address) {
        int valueLength = source.valueLength(address);
        int largeIndex = valueLength < LARGE_VALUE_BYTES ? 0 : addLargeValue(source.largeValue(address));
        int size = source.size(address);
        long copy = allocate(size);
        System.arraycopy(source.chunk(address), offset(address), chunk(copy), offset(copy), size);
        if (valueLength >= LARGE_VALUE_BYTES) {
            writeInt(chunk(copy), valueStart(copy), largeIndex);
        }
        return copy;
    }

    /** Overwrites a value in place. Returns false if the size differs or a snapshot may still read the old value. */
    boolean replace(long address, byte[] value) {
        int keyLength = keyLength(address);
        int before = valueLength(address);
        if (address < frozenBefore
                || Math.max(before, value.length) >= LARGE_VALUE_BYTES
                || size(keyLength, before) != size(keyLength, value.length)) {
            return false;
        }
        writeInt(chunk(address), offset(address) + Integer.BYTES, value.length);
        System.arraycopy(value, 0, chunk(address), valueStart(address), value.length);
        return true;
    }

    /** Marks the space of an entry as wasted. */
    void release(long address) {
        int valueLength = valueLength(address);
        if (valueLength >= LARGE_VALUE_BYTES) {
            largeValues[readInt(chunk(address), valueStart(address))] = null;
        }
        int size = size(address);
        liveBytes -= size;
        wastedBytes += size;
    }

    private int addLargeValue(byte[] value) {
        if (largeCount == largeValues.length) {
            largeValues = Arrays.copyOf(largeValues, 2 * largeCount + 2);
        }
        largeValues[largeCount] = value;
        return largeCount++;
    }

    private static int size(int keyLength, int valueLength) {
        int bytes = HEADER_BYTES + keyLength + (valueLength < LARGE_VALUE_BYTES ? valueLength : Integer.BYTES);
        // Rounds up to a multiple of UNIT.
        return bytes + UNIT - 1 & -UNIT;
    }

    /** Allocates space after the last entry, or in a new chunk. */
    private long allocate(int size) {
        if (lastChunk == 0 || endOffset + size > chunks[lastChunk].length) {
            if (lastChunk + 1 == chunks.length) {
                chunks = Arrays.copyOf(chunks, 2 * chunks.length);
            }
            // Chunks start small and grow with the live data, because there may be thousands of tables.
            long missingBytes = expectedBytes - liveBytes - wastedBytes;
            long preferredBytes = Math.min(
                    CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, missingBytes > 0 ? missingBytes : liveBytes / 4));
            chunks[lastChunk + 1] = new byte[(int) Math.max(size, preferredBytes)];
            lastChunk++;
            endOffset = 0;
        }
        long address = ((long) lastChunk << UNITS_BITS) + endOffset / UNIT;
        endOffset += size;
        liveBytes += size;
        return address;
    }
}
