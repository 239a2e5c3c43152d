package io.dynamo.core.versioning;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the primitives of this package's binary formats: variable-length numbers and length-prefixed bytes.
 */
final class Bytes {

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Bytes() {}

    /** Returns the size of a varint: 7 bits per byte, lowest first, with the top bit set in all bytes but the last. */
    static int sizeOfVarint(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    /** Writes into a growing array, or only counts bytes so that the array can be allocated in its final size. */
    static final class Writer {
        private byte @Nullable [] bytes; // null if this writer only counts
        private int size;

        Writer(int capacity) {
            bytes = new byte[capacity];
        }

        /** Writes into an existing array, starting at an offset, and continues in a copy once that is full. */
        Writer(byte[] into, int from) {
            bytes = into;
            size = from;
        }

        private Writer() {}

        /** Returns a writer that stores nothing and only updates {@link #size()}. */
        static Writer counting() {
            return new Writer();
        }

        Writer u8(int value) {
            byte[] to = ensureRoom(1);
            if (to != null) {
                to[size] = (byte) value;
            }
            size++;
            return this;
        }

        Writer u64(long value) {
            byte[] to = ensureRoom(Long.BYTES);
            if (to != null) {
                LONG.set(to, size, value);
            }
            size += Long.BYTES;
            return this;
        }

        Writer varint(long value) {
            int length = sizeOfVarint(value);
            byte[] to = ensureRoom(length);
            if (to != null) {
                long rest = value;
                for (int i = 0; i < length - 1; i++) {
                    to[size + i] = (byte) ((rest & 0x7f) | 0x80);
                    rest >>>= 7;
                }
                to[size + length - 1] = (byte) rest;
            }
            size += length;
            return this;
        }

        /** Writes a signed number so that small magnitudes are short. */
        Writer zigzag(long value) {
            return varint(value << 1 ^ value >> 63);
        }

        Writer raw(Slice source) {
            byte[] to = ensureRoom(source.length());
            if (to != null) {
                System.arraycopy(source.array(), source.from(), to, size, source.length());
            }
            size += source.length();
            return this;
        }

        /** Discards the bytes written, and keeps the array. */
        void clear() {
            size = 0;
        }

        int size() {
            return size;
        }

        byte[] toArray() {
            return toSlice().bytes();
        }

        /** Returns the bytes written, without copying them. */
        Slice toSlice() {
            byte[] all = ensureRoom(0);
            if (all == null) {
                throw new IllegalStateException("a counting writer has no bytes");
            }
            return new Slice(all, 0, size);
        }

        /** Returns the array with room for more bytes; null for a counting writer. */
        private byte @Nullable [] ensureRoom(int more) {
            byte[] current = bytes;
            if (current != null && current.length - size < more) {
                current = Arrays.copyOf(current, Math.max(current.length * 2, size + more));
                bytes = current;
            }
            return current;
        }
    }

    /** Reads what a {@link Writer} has written, and rejects anything else. */
    static final class Reader {
        private final byte[] bytes;
        private final int end;
        private int at;

        Reader(byte[] bytes, int from, int to) {
            this.bytes = bytes;
            this.at = from;
            this.end = to;
        }

        int u8() {
            requireBytes(1);
            return bytes[at++] & 0xff;
        }

        long u64() {
            requireBytes(Long.BYTES);
            at += Long.BYTES;
            return (long) LONG.get(bytes, at - Long.BYTES);
        }

        long varint() {
            if (at < end && bytes[at] >= 0) {
                return bytes[at++];
            }
            long value = 0;
            for (int shift = 0; shift < 64; shift += 7) {
                int next = u8();
                value |= (long) (next & 0x7f) << shift;
                if ((next & 0x80) == 0) {
                    if (next == 0 && shift > 0) {
                        throw malformed("a number in more bytes than it needs");
                    }
                    if (shift == 63 && next > 1) {
                        throw malformed("a number over 64 bits");
                    }
                    return value;
                }
            }
            throw malformed("a number over 64 bits");
        }

        long zigzag() {
            long bits = varint();
            return bits >>> 1 ^ -(bits & 1);
        }

        /** Reads a number of items, and checks that the input can hold that many of {@code bytesEach} bytes. */
        int count(int bytesEach) {
            long count = varint();
            if (count < 0 || count > (end - at) / bytesEach) {
                throw malformed("a count of " + Long.toUnsignedString(count) + " in " + (end - at) + " bytes");
            }
            return (int) count;
        }

        Slice slice(int length) {
            requireBytes(length);
            at += length;
            return new Slice(bytes, at - length, length);
        }

        /** Checks that all input has been read. */
        void end() {
            if (at != end) {
                throw malformed((end - at) + " bytes too many");
            }
        }

        private void requireBytes(int length) {
            if (length < 0 || end - at < length) {
                throw malformed("cut short");
            }
        }

        IllegalArgumentException malformed(@Nullable String problem) {
            return new IllegalArgumentException("malformed at byte " + at + ": " + problem);
        }
    }
}
