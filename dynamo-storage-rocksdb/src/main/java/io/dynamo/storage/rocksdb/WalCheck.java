package io.dynamo.storage.rocksdb;

import io.dynamo.spi.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Checks the record headers of RocksDB's write-ahead logs before RocksDB reads them. A flipped bit can give a record a
 * type that is reserved for recycled (reused) log files, and RocksDB 11.8.1 loops forever on such a record. This engine
 * never recycles logs, so such a record means damage. RocksDB's checksums find all other damage.
 */
final class WalCheck {

    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7; // checksum (4), length (2), type (1)
    private static final int LENGTH_OFFSET = 4;
    private static final int TYPE_OFFSET = 6;

    private WalCheck() {}

    /**
     * Checks all log files of a database.
     *
     * @throws StorageException if a file contains a record of a recycled log
     */
    static void run(Path database) throws IOException {
        List<Path> logs;
        try (Stream<Path> files = Files.list(database)) {
            // Manifests have the same format as logs.
            logs = files.filter(file -> file.toString().endsWith(".log")
                            || file.getFileName().toString().startsWith("MANIFEST-"))
                    .sorted()
                    .toList();
        }
        for (Path log : logs) {
            check(log);
        }
    }

    private static void check(Path log) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
            for (long start = 0; ; start += BLOCK_BYTES) {
                block.clear();
                while (block.hasRemaining() && channel.read(block, start + block.position()) > 0) {
                    // Reads until the block is full or the file ends.
                }
                int length = block.position();
                checkBlock(log, block, length, start);
                if (length < BLOCK_BYTES) {
                    return;
                }
            }
        }
    }

    private static void checkBlock(Path log, ByteBuffer block, int length, long start) throws IOException {
        int offset = 0;
        while (offset + HEADER_BYTES <= length) {
            int type = Byte.toUnsignedInt(block.get(offset + TYPE_OFFSET));
            if (isRecycled(type)) {
                throw StorageException.damage(
                        "the record at byte " + (start + offset) + " of " + log + " has type " + type
                                + ", which this engine never writes: the file is damaged",
                        null);
            }
            int end = offset + HEADER_BYTES + Short.toUnsignedInt(block.getShort(offset + LENGTH_OFFSET));
            if (end > length || block.getInt(offset) != checksum(block, offset + TYPE_OFFSET, end)) {
                return; // RocksDB skips the rest of the block too, where any byte might be mistaken for a header
            }
            offset = end;
        }
    }

    /** Returns a checksum in the masked form that RocksDB stores. */
    private static int checksum(ByteBuffer block, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(block.slice(from, to - from));
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    /**
     * Returns whether the record type occurs only in recycled logs: a whole record or a fragment (5 to 8), the
     * timestamp size (11), or information about the previous log (131).
     */
    private static boolean isRecycled(int type) {
        return (type >= 5 && type <= 8) || type == 11 || type == 131;
    }
}
