package io.dynamo.storage.rocksdb;

import io.dynamo.spi.internal.Hashes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Records the last sequence number (RocksDB's count of changes) of the write-ahead log, in a small file beside the
 * database. If the log is later truncated, the next open notices it. RocksDB alone would accept such a log.
 *
 * <p>The file has two slots that are overwritten in turn, each with a checksum and in its own disk sector. A power
 * failure during a write leaves the other slot intact, and a write needs no new disk space. The file is written after
 * the commit that it describes, so it is never ahead of the database.
 */
final class SequenceFile implements AutoCloseable {

    private static final long MAGIC = 0x44594e4153455131L; // "DYNASEQ1", whose last byte is the format
    private static final int SLOT_DISTANCE = 4096;
    private static final int SLOT_BYTES = 40; // five longs: magic, generation, synced, last, checksum
    private static final int CHECKED_BYTES = SLOT_BYTES - Long.BYTES;
    private static final int FILE_BYTES = 2 * SLOT_DISTANCE;

    // Not a FileChannel, because an interrupt of the thread that closes the engine would close the channel.
    private final RandomAccessFile file;
    private long generation; // counts the writes; the slot with the higher generation is the newer one
    private boolean unsynced;

    private SequenceFile(RandomAccessFile file, long generation) {
        this.file = file;
        this.generation = generation;
    }

    enum State {
        /** There is no file. */
        MISSING,
        /** The file is shorter than it should be, because its creation was interrupted. */
        UNFINISHED,
        /** Both slots are damaged. */
        DAMAGED,
        /** Both slots have the magic number of another version. */
        OTHER_FORMAT,
        /** At least one slot is valid. */
        GOOD
    }

    /**
     * The content of the file.
     *
     * @param state the condition of the file; the other values are valid only if it is {@code GOOD}
     * @param generation the number of writes to the file
     * @param synced the last sequence number that was synced to disk. If the log ends before it, writes are missing
     * @param last the last sequence number that was written, synced or not. It may lag about a second behind the
     *     database, and is 0 if nothing was ever written
     */
    record Reading(State state, long generation, long synced, long last) {
        static Reading unusable(State state) {
            return new Reading(state, 0, 0, 0);
        }
    }

    static Reading read(Path path) throws IOException {
        byte[] content;
        try {
            content = Files.readAllBytes(path);
        } catch (NoSuchFileException e) {
            return Reading.unusable(State.MISSING);
        }
        if (content.length < FILE_BYTES) {
            return Reading.unusable(State.UNFINISHED);
        }
        long magic = ByteBuffer.wrap(content).getLong(0);
        // Another format differs only in the last byte of the magic. If just one slot differs, that is damage instead.
        boolean isOfAnotherFormat = magic != MAGIC && magic >>> Byte.SIZE == MAGIC >>> Byte.SIZE;
        if (isOfAnotherFormat && magic == ByteBuffer.wrap(content).getLong(SLOT_DISTANCE)) {
            return Reading.unusable(State.OTHER_FORMAT);
        }
        Reading first = decodeSlot(ByteBuffer.wrap(content, 0, SLOT_BYTES).slice());
        Reading second =
                decodeSlot(ByteBuffer.wrap(content, SLOT_DISTANCE, SLOT_BYTES).slice());
        return first.generation() > second.generation() ? first : second; // a damaged slot has generation 0
    }

    /** Creates the file for a new database. Fails if it exists. */
    static void create(Path path, long sequence) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer content = ByteBuffer.allocate(FILE_BYTES);
            content.put(0, encode(/* generation= */ 1, sequence, sequence));
            content.put(SLOT_DISTANCE, encode(/* generation= */ 2, sequence, sequence));
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        }
    }

    static SequenceFile open(Path path, Reading reading) throws IOException {
        return new SequenceFile(new RandomAccessFile(path.toFile(), "rw"), reading.generation());
    }

    /**
     * Overwrites the older slot. The change survives a process crash at once, but survives a power failure only after
     * {@link #sync}.
     */
    synchronized void write(long synced, long last) throws IOException {
        generation++;
        file.seek((generation + 1) % 2 * SLOT_DISTANCE); // odd generations use the first slot
        file.write(encode(generation, synced, last));
        unsynced = true;
    }

    synchronized void sync() throws IOException {
        if (unsynced) {
            file.getFD().sync();
            unsynced = false;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }

    private static byte[] encode(long generation, long synced, long last) {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES)
                .putLong(MAGIC)
                .putLong(generation)
                .putLong(synced)
                .putLong(last);
        return slot.putLong(Hashes.crc32c(slot.array(), 0, CHECKED_BYTES)).array();
    }

    private static Reading decodeSlot(ByteBuffer slot) {
        byte[] bytes = new byte[SLOT_BYTES];
        slot.get(bytes);
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        boolean good =
                fields.getLong() == MAGIC && fields.getLong(CHECKED_BYTES) == Hashes.crc32c(bytes, 0, CHECKED_BYTES);
        return good
                ? new Reading(State.GOOD, fields.getLong(), fields.getLong(), fields.getLong())
                : Reading.unusable(State.DAMAGED);
    }
}
