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

/**
 * Checks the record headers of RocksDB's log files before RocksDB reads them. A single flipped bit can turn a record
 * into one of a recycled log, on which RocksDB 11.8.1 loops forever. This engine never recycles logs, so such a record
 * means damage. RocksDB's checksums find all other damage.
 */
final class WalCheck {

    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 6;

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
        int at = 0;
        while (at + HEADER_BYTES <= length) {
            int type = Byte.toUnsignedInt(block.get(at + TYPE_AT));
            if (isRecycled(type)) {
                throw StorageException.damage(
                        "the record at byte " + (start + at) + " of " + log + " has type " + type
                                + ", which this engine never writes: the file is damaged",
                        null);
            }
            at += HEADER_BYTES + Short.toUnsignedInt(block.getShort(at + LENGTH_AT));
        }
    }

    /**
     * Returns whether the type belongs to recycled logs: a full, first, middle or last part (5 to 8), the size of
     * timestamps (11), or facts about the previous log (131).
     */
    private static boolean isRecycled(int type) {
        return (type >= 5 && type <= 8) || type == 11 || type == 131;
    }
}
