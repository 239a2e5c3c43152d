package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Fills the disk, using a small file system. Needs the permission to mount one. */
@Timeout(120)
@Tag("deep")
class DiskFullIT {

    @TempDir
    private Path disk;

    @BeforeEach
    void mount() throws InterruptedException {
        assumeTrue(
                Engines.run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()),
                "this user may not mount a file system");
    }

    @AfterEach
    void unmount() throws InterruptedException {
        var _ = Engines.run("umount", "-l", disk.toString());
    }

    /** Large values outrun the flush, so that RocksDB has stalled the write when the flush fails. */
    @ParameterizedTest
    @CsvSource({"4096, 16", "524288, 12"})
    void diskFull_refusesWrites_servesReads_andLosesNothing(int valueBytes, int freeMebibytes) throws Exception {
        byte[] value = random(valueBytes);
        // After the reopen, a compaction may copy all data. That must not fill the disk again.
        Path ballast = Files.write(disk.resolve("ballast"), new byte[(64 - freeMebibytes) << 20]);
        int written = 0;
        try (StorageEngine engine = Engines.open(disk.resolve("data"), "write-buffer", "4MiB")) {
            StorageException failure = null;
            while (failure == null) {
                try {
                    Engines.write(engine, batch(written, value), Durability.SYNC);
                    written++;
                } catch (StorageException e) {
                    failure = e;
                }
                assertThat(written).as("writes that fit").isLessThan(20_000);
            }
            assertThat(failure).hasMessageContaining("the disk is full").hasMessageContaining("open the engine again");
            assertThatThrownBy(() -> Engines.write(engine, batch(0, value), Durability.SYNC))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("accepts no writes after a failed write")
                    .hasMessageContaining("nothing was written");
            assertThat(engine.statistics()).containsEntry("failed", 1L);
            assertThat(engine.get(KeySpace.RECORDS, bytes("k0"))).isNotNull();
            assertThat(engine.get(KeySpace.RECORDS, bytes("k" + (written - 1)))).isNotNull();
        }
        Files.delete(ballast);
        try (StorageEngine engine = Engines.open(disk.resolve("data"), "write-buffer", "4MiB")) {
            for (int i = 0; i < written; i++) {
                assertThat(engine.get(KeySpace.RECORDS, bytes("k" + i)))
                        .as("acknowledged write %s", i)
                        .isNotNull();
            }
            Engines.write(engine, batch(0, value), Durability.SYNC);
        }
        System.out.println("DiskFullIT: " + written + " acknowledged writes until the disk was full, 0 lost");
    }

    /** After a failed compaction, RocksDB throttles the writes when files pile up, and later stops them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compactionWithoutSpace_failsTheWritesThatItHoldsBack(boolean isStopped) throws Exception {
        var settings = new RocksDbSettings(disk.resolve("data"), 1 << 20, 64 << 20, 32, 100, 1 << 20, "");
        try (RocksDbStorageEngine engine = RocksDbStorageEngine.open(settings)) {
            holdBackWrites(engine.database(), isStopped);
            CompletableFuture<?> writer = CompletableFuture.runAsync(() -> {
                while (true) {
                    Engines.write(engine, batch(0, bytes("v")), Durability.SYNC);
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
            });
            assertThat(writer)
                    .as("without an error, nothing fails")
                    .failsWithin(Duration.ofMillis(1_500))
                    .withThrowableOfType(TimeoutException.class);

            Files.write(disk.resolve("ballast"), new byte[(int) disk.toFile().getUsableSpace() - (1 << 20)]);
            engine.database().db().resumeAllCompactions();

            assertThat(writer)
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("the disk is full");
            assertThat(engine.statistics().get("background.errors")).isPositive();
            assertThat(engine.get(KeySpace.RECORDS, bytes("k0-0"))).isNotNull();
        }
    }

    /** Flushes two overlapping files, at which writes are held back until a compaction has merged them. */
    private static void holdBackWrites(NativeDatabase database, boolean isStopped) throws RocksDBException {
        RocksDB db = database.db();
        ColumnFamilyHandle records = database.handle(KeySpace.RECORDS);
        db.abortAllCompactions();
        db.setOptions(
                records,
                MutableColumnFamilyOptions.builder()
                        .setLevel0FileNumCompactionTrigger(2)
                        .setLevel0SlowdownWritesTrigger(2)
                        .setLevel0StopWritesTrigger(isStopped ? 2 : 36)
                        .build());
        try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true)) {
            for (int file = 0; file < 2; file++) {
                for (int i = 0; i < 500; i++) {
                    db.put(records, bytes("k" + i + "-" + file), random(4_096));
                }
                db.flush(flush, records);
            }
        }
    }

    private static WriteBatch batch(int i, byte[] value) {
        return new WriteBatch().put(KeySpace.RECORDS, bytes("k" + i), value);
    }

    private static byte[] random(int length) {
        byte[] value = new byte[length];
        new Random(length).nextBytes(value);
        return value;
    }
}
