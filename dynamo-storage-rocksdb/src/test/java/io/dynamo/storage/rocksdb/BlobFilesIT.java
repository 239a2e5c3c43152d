package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

/** Tests that large records, which are kept in blob files, are counted, checked and limited like all others. */
@Tag("deep")
class BlobFilesIT {

    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 10_000;

    @TempDir
    private Path directory;

    @Test
    void bytes_includeTheBlobFiles() throws IOException {
        Path blobs = fill();

        try (StorageEngine engine = Engines.open(directory)) {
            assertThat(engine.statistics().get("bytes")).isGreaterThan(Files.size(blobs));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "cut", "deleted"})
    void damage_isFoundWithoutARead_andFailsTheRead(String fault) throws IOException {
        Path blobs = fill();
        long inLastValue = Files.size(blobs) - VALUE_BYTES / 2;
        switch (fault) {
            case "flipped" -> Engines.flipBit(blobs, inLastValue);
            case "cut" -> Engines.cut(blobs, inLastValue);
            default -> Files.delete(blobs);
        }

        try (StorageEngine engine = Engines.open(directory)) {
            CompletableFuture<StorageException> damage = new CompletableFuture<>();
            engine.onDamage(damage::complete);

            assertThat(damage).succeedsWithin(Duration.ofSeconds(20));
            assertThatThrownBy(() -> engine.get(KeySpace.RECORDS, key(KEYS - 1)))
                    .hasMessageContaining("a file is damaged");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void openFiles_withMoreBlobFilesThanAllowed_stayLimited() throws IOException, RocksDBException {
        NativeLibrary.load("");
        RocksDbSettings settings = new RocksDbSettings(directory, 1 << 20, 1 << 20, 32, 1, 1 << 20, "");
        NativeDatabase database = NativeDatabase.open(settings, RollbackCheck.beforeOpen(settings));
        try (FlushOptions flush = new FlushOptions()) {
            for (int i = 0; i < KEYS; i++) {
                database.db().put(database.handle(KeySpace.RECORDS), key(i), value(i));
                database.db().flush(flush, database.handle(KeySpace.RECORDS));
                assertThat(database.db().get(database.handle(KeySpace.RECORDS), key(i)))
                        .isEqualTo(value(i));
            }

            assertThat(Engines.files(directory, ".blob")).hasSize(KEYS);
            // Each of the 64 shards of RocksDB's cache of open files keeps at least one.
            assertThat(openBlobFiles()).isBetween(1, 64);
        } finally {
            database.close();
        }
    }

    private int openBlobFiles() throws IOException {
        int open = 0;
        for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
            open += descriptor.getCanonicalPath().endsWith(".blob") ? 1 : 0;
        }
        return open;
    }

    /** Writes the records, and returns their blob file. */
    private Path fill() throws IOException {
        try (StorageEngine engine = Engines.open(directory)) {
            for (int i = 0; i < KEYS; i++) {
                Engines.write(engine, new WriteBatch().put(KeySpace.RECORDS, key(i), value(i)), Durability.BUFFERED);
            }
        }
        // Recovery at the second open turns the log into files.
        Engines.open(directory).close();
        return Engines.files(directory, ".blob").get(0);
    }

    private static byte[] key(int i) {
        return bytes("key" + (1_000 + i));
    }

    private static byte[] value(int i) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(i).nextBytes(value);
        return value;
    }
}
