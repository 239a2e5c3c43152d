package io.dynamo.internal.store;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The position between two pages of a scan. For parallel scans, the partitions are divided into {@code slices} equal
 * ranges, and each scan covers the range numbered {@code slice}. An ordinary scan has a single slice.
 *
 * @param finished the number of partitions of the slice that have been read completely
 * @param window the number of partitions that the scan may read ahead
 * @param after the last key visited in the following partition; empty if none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScanPosition(int slice, int slices, int finished, int window, byte[] after) {
    /** The version of the encoding, which is shared: tokens pass between nodes, and a backup builds its own. */
    private static final byte FORMAT = 1;

    private static final int HEADER_BYTES = 1 + 4 * Character.BYTES;
    /** Fits the highest {@code limits.key}: stored keys may be longer than the current limit. */
    private static final int BYTES_MAX = HEADER_BYTES + (32 << 10);

    public static ScanPosition startOf(int slice, int slices) {
        return new ScanPosition(slice, slices, 0, 0, new byte[0]);
    }

    /** Parses and validates a position in a scan of the given number of partitions. */
    public static ScanPosition parse(byte[] bytes, int partitions) {
        if (bytes.length >= HEADER_BYTES && bytes.length <= BYTES_MAX && bytes[0] == FORMAT) {
            ByteBuffer in = ByteBuffer.wrap(bytes).position(1);
            ScanPosition position = new ScanPosition(
                    in.getChar(),
                    in.getChar(),
                    in.getChar(),
                    in.getChar(),
                    Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
            if (position.slice < position.slices && position.finished < Math.max(1, position.size(partitions))) {
                return position;
            }
        }
        throw new IllegalArgumentException(
                "page (" + bytes.length + " bytes) is not valid; allowed: empty, or next_page of the previous page"
                        + ", from a node or client of this version, whose page tokens have the format " + FORMAT);
    }

    /** Returns the number of partitions before the slice. */
    public int offset(int partitions) {
        return (int) ((long) slice * partitions / slices);
    }

    /** Returns the number of partitions in the slice, which may be 0. */
    public int size(int partitions) {
        return (int) ((slice + 1L) * partitions / slices) - offset(partitions);
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(HEADER_BYTES + after.length)
                .put(FORMAT)
                .putChar((char) slice)
                .putChar((char) slices)
                .putChar((char) finished)
                .putChar((char) window)
                .put(after)
                .array();
    }
}
