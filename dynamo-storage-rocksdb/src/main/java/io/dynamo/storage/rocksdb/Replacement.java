package io.dynamo.storage.rocksdb;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a new database beside a damaged one, and puts it in its place. It is written in {@code rebuilding/}, and
 * renaming that to {@code rebuilt/} commits it. After a crash, the next open moves the remaining files.
 *
 * <p>Not thread-safe.
 */
final class Replacement implements StorageEngine.Sink, AutoCloseable {

    private static final String UNFINISHED = "rebuilding";
    private static final String FINISHED = "rebuilt";
    private static final int BATCH_BYTES = 1 << 20;

    private final RocksDbSettings settings;
    private final RocksDbStorageEngine engine;
    private WriteBatch batch = new WriteBatch();
    private long batchBytes;

    /** Starts an empty database, if the disk has room for a copy of the given size. */
    Replacement(RocksDbSettings settings, long bytes) throws IOException {
        long free = Files.getFileStore(settings.path()).getUsableSpace();
        if (free < bytes) {
            throw new IOException("a copy needs " + bytes + " bytes, and the disk has " + free + " free");
        }
        this.settings = settings;
        this.engine = RocksDbStorageEngine.open(settings.at(settings.path().resolve(UNFINISHED)));
    }

    @Override
    public void put(KeySpace space, byte[] key, byte[] value) {
        batch.put(space, key, value);
        batchBytes += key.length + value.length;
        if (batchBytes >= BATCH_BYTES) {
            write(Durability.BUFFERED);
        }
    }

    private void write(Durability durability) {
        CompletableFuture<@Nullable StorageException> written = new CompletableFuture<>();
        engine.write(batch, durability, written::complete);
        batch = new WriteBatch();
        batchBytes = 0;
        StorageException failure = written.join();
        if (failure != null) {
            throw failure;
        }
    }

    /** Syncs and commits the new database, so that {@link #install} replaces the old one with it. */
    void commit(StorageEngine old) throws IOException {
        engine.succeed(old);
        write(Durability.SYNC);
        engine.close();
        Files.move(settings.path().resolve(UNFINISHED), settings.path().resolve(FINISHED));
    }

    /** Deletes the new database unless it is committed. */
    @Override
    public void close() throws IOException {
        try {
            engine.close();
        } finally {
            delete(settings.path().resolve(UNFINISHED));
        }
    }

    /** Puts a committed database in place of the old one, which must be closed. Can be repeated after a crash. */
    static void install(RocksDbSettings settings) throws IOException {
        RocksDbSettings finished = settings.at(settings.path().resolve(FINISHED));
        if (Files.exists(finished.database())) {
            RollbackCheck.syncDirectory(settings.path());
            delete(settings.database());
            Files.move(finished.database(), settings.database());
            RollbackCheck.syncDirectory(settings.path());
        }
        if (Files.exists(finished.sequenceFile())) {
            Files.move(finished.sequenceFile(), settings.sequenceFile(), StandardCopyOption.ATOMIC_MOVE);
            RollbackCheck.syncDirectory(settings.path());
        }
        delete(finished.path());
    }

    /** Deletes an uncommitted database left over from a crash. */
    static void discard(RocksDbSettings settings) throws IOException {
        delete(settings.path().resolve(UNFINISHED));
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
