package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that compaction fits on a disk that has no room for a second copy of the data. */
@Tag("nightly")
class SmallDiskIT {
    private static final int DISK_BYTES = 128 << 20;
    private static final int PARTITIONS = 64;
    private static final int STORES = 3;

    private final SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest
    @ValueSource(ints = {4_000, 40_000})
    void droppedStore_onADiskThatIs70PercentFull_isReclaimed(int valueBytes, @TempDir Path disk) throws Exception {
        assumeTrue(
                Engines.run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk.toString()),
                "needs permission to mount a file system");
        try (RocksDbStorageEngine engine = RocksDbStorageEngine.open(
                new RocksDbSettings(disk.resolve("data"), 8 << 20, 1 << 20, 1_000, 100, 64 << 20, ""))) {
            for (int i = 0; i < DISK_BYTES * 0.7 / valueBytes; i++) {
                put(engine, i % STORES, valueBytes);
            }
            WriteBatch drop = new WriteBatch();
            for (byte partition = 0; partition < PARTITIONS; partition++) {
                drop.deleteRange(KeySpace.RECORDS, new byte[] {partition, 0}, new byte[] {partition, 1});
            }
            Engines.write(engine, drop, Durability.SYNC);

            for (int round = 0; round < 50; round++) {
                engine.reclaimer().compactIfDue();
                put(engine, 1, valueBytes);
            }

            assertThat(engine.reclaimer().failures()).isZero();
            long liveBytes = DISK_BYTES * 7L / 10 * (STORES - 1) / STORES;
            assertThat(DISK_BYTES - engine.freeBytes())
                    .as("less than a quarter is garbage")
                    .isLessThan(liveBytes * 4 / 3);
        } finally {
            var unused = Engines.run("umount", disk.toString());
        }
    }

    @Test
    void erasure_onAFullDisk_namesTheDisk(@TempDir Path disk) throws Exception {
        assumeTrue(
                Engines.run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk.toString()),
                "needs permission to mount a file system");
        try (RocksDbStorageEngine engine = RocksDbStorageEngine.open(
                new RocksDbSettings(disk.resolve("data"), 8 << 20, 1 << 20, 1_000, 100, 64 << 20, ""))) {
            for (int i = 0; i < 2_000; i++) {
                put(engine, 0, 4_000);
            }
            // A compaction that still ran would free the room that the next line counts as used.
            assertThat(erase(engine)).isNull();
            Files.write(disk.resolve("other"), new byte[(int) disk.toFile().getUsableSpace() - (2 << 20)]);

            assertThat(erase(engine)).hasMessageContainingAll(disk.toString(), "the disk is", "full");
        } finally {
            var _ = Engines.run("umount", disk.toString());
        }
    }

    private static @Nullable StorageException erase(RocksDbStorageEngine engine) {
        CompletableFuture<@Nullable StorageException> failure = new CompletableFuture<>();
        engine.eraseDeleted(failure::complete);
        return failure.join();
    }

    private void put(RocksDbStorageEngine engine, int store, int valueBytes) {
        byte[] key = new byte[16];
        random.nextBytes(key);
        key[0] = (byte) random.nextInt(PARTITIONS);
        key[1] = (byte) store;
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        Engines.write(engine, new WriteBatch().put(KeySpace.RECORDS, key, value), Durability.BUFFERED);
    }
}
