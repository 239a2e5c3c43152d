package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens logs whose unsynced end was only partly written, as after a power failure. */
@Timeout(240)
class TornLogIT {

    private static final int SYNCED = 10;
    private static final int BUFFERED = 30;
    private static final int PAGE = 4096;
    private static final byte RECYCLED_TYPE = 5;

    @TempDir
    private Path temporary;

    private Path crashed;
    private int syncedBytes;

    @BeforeEach
    void writeSyncedAndThenBuffered() throws IOException {
        Path running = temporary.resolve("running");
        try (StorageEngine engine = Engines.open(running)) {
            for (int i = 0; i < SYNCED + BUFFERED; i++) {
                put(engine, KeySpace.RECORDS, i, i < SYNCED ? Durability.SYNC : Durability.BUFFERED);
                syncedBytes = i < SYNCED ? (int) Files.size(Engines.lastLog(running)) : syncedBytes;
            }
            crashed = Engines.copy(running, temporary.resolve("crashed"));
        }
    }

    @Test
    void holeAfterTheLastSync_endsTheLog() throws IOException {
        int page = (syncedBytes / PAGE + 2) * PAGE;
        overwrite(Engines.lastLog(crashed), page, new byte[PAGE]);
        assertOpensWithAllSyncedWrites(crashed);
    }

    @Test
    void unacknowledgedWrite_ofWhichOnlyTheFirstPageWasWritten_endsTheLog() throws IOException {
        overwrite(Engines.lastLog(crashed), syncedBytes + 100, new byte[BUFFERED * PAGE]);
        assertOpensWithAllSyncedWrites(crashed);
    }

    @Test
    void damageInTheLastSyncedWrite_isRefused_andTheLogIsKept() throws IOException {
        Path log = Engines.lastLog(crashed);
        Engines.flipBit(log, syncedBytes - 1);
        assertRefused(crashed);
        Engines.flipBit(log, syncedBytes - 1);
        assertOpensWithAllSyncedWrites(crashed);
    }

    @Test
    @Tag("nightly")
    void randomTears_afterTheLastSyncOpen_andEarlierOnesAreNeverSilent() throws IOException {
        long seed = Long.getLong("dynamo.seed", System.nanoTime());
        System.out.println("TornLogIT: replay with -Ddynamo.seed=" + seed);
        Random random = new Random(seed);
        int length = (int) Files.size(Engines.lastLog(crashed));
        for (int i = 0; i < Integer.getInteger("dynamo.tears", 150); i++) {
            Path torn = Engines.copy(crashed, temporary.resolve("torn" + i));
            int at = random.nextInt(length);
            byte[] content = new byte[random.nextBoolean() ? length : 512 * (1 + random.nextInt(80))];
            boolean isGarbage = random.nextInt(3) == 0;
            if (isGarbage) {
                random.nextBytes(content);
            }
            overwrite(Engines.lastLog(torn), at, content);
            try {
                if (at >= syncedBytes) {
                    assertOpensWithAllSyncedWrites(torn);
                } else {
                    try (StorageEngine engine = Engines.open(torn)) {
                        assertThat(engine.detectedRollback()).as("at %s", at).isPresent();
                    }
                }
            } catch (StorageException e) {
                // RocksDB would hang on garbage that looks like the header of a recycled record.
                boolean isRecycled = isGarbage && String.valueOf(e.getMessage()).contains("never writes");
                assertThat(at < syncedBytes || isRecycled)
                        .as("at %s: %s", at, e)
                        .isTrue();
            }
        }
    }

    @Test
    @Tag("deep")
    void olderLog_thatAFlushHasOvertaken_isRefusedIfDamagedOrDeleted() throws IOException {
        Path running = temporary.resolve("several");
        try (StorageEngine engine = Engines.open(running, "write-buffer", "1MiB")) {
            put(engine, KeySpace.META, 0, Durability.SYNC);
            for (int i = 0; Engines.files(running, ".sst").isEmpty(); i++) {
                put(engine, KeySpace.RECORDS, i, Durability.BUFFERED);
            }
        }
        // Restore a sequence file in which only the first write is synced. The table file is then ahead of it.
        Files.delete(running.resolve("sequence"));
        SequenceFile.create(running.resolve("sequence"), 1);
        assertThat(Engines.files(running, ".log")).hasSizeGreaterThan(1);

        Path flipped = Engines.copy(running, temporary.resolve("flipped"));
        Engines.flipBit(Engines.files(flipped, ".log").get(0), 1_000);
        assertRefused(flipped);
        Files.delete(Engines.files(running, ".log").get(0));
        assertRefused(running);
    }

    /** RocksDB itself notices that a flush is ahead of the log only while the flush has left a table file. */
    @Test
    @Tag("deep")
    void olderLog_damagedBeforeTheLastSync_isRefused_evenIfALaterFlushHasLeftNoFile() throws IOException {
        Path running = temporary.resolve("emptied");
        Path flipped;
        try (StorageEngine engine = Engines.open(running, "write-buffer", "1MiB")) {
            for (int i = 0; i < SYNCED; i++) {
                put(engine, KeySpace.RECORDS, i, Durability.SYNC);
            }
            // Each new log starts a flush of the hints. The fourth leads to a compaction, which leaves nothing.
            for (int flush = 1; flush <= 4; flush++) {
                for (int i = 0; Engines.files(running, ".log").size() <= flush; i++) {
                    byte[] hint = bytes("h" + i % 50);
                    WriteBatch delivered =
                            new WriteBatch().put(KeySpace.HINTS, hint, value()).delete(KeySpace.HINTS, hint);
                    Engines.write(engine, delivered, Durability.BUFFERED);
                }
                int tables = flush % 4;
                await().until(() -> Engines.files(running, ".sst").size() == tables);
            }
            flipped = Engines.copy(running, temporary.resolve("flipped"));
        }
        Engines.flipBit(Engines.files(flipped, ".log").get(0), syncedBytes / 2);

        assertRefused(flipped);
    }

    @Test
    @Tag("deep")
    void olderLog_tornBeforeItsFlush_endsTheLog() throws IOException {
        Path zeroed = threeUnflushedLogs();
        Path cut = Engines.copy(zeroed, temporary.resolve("cut"));
        overwrite(Engines.files(zeroed, ".log").get(0), 20 * PAGE, new byte[PAGE]);
        assertOpensWithAllSyncedWrites(zeroed);
        Engines.cut(Engines.files(cut, ".log").get(0), 20 * PAGE);
        assertOpensWithAllSyncedWrites(cut);
    }

    /** Guards the words by which {@link RocksDbErrors#mayBeTornLog} recognizes a missing log. */
    @Test
    @Tag("deep")
    void missingLog_isRefused_evenIfTheSequenceFileLags() throws IOException {
        Path whole = threeUnflushedLogs();
        Files.delete(whole.resolve("sequence"));
        SequenceFile.create(whole.resolve("sequence"), 0);
        for (int missing = 0; missing < 2; missing++) {
            Path holed = Engines.copy(whole, temporary.resolve("holed" + missing));
            Files.delete(Engines.files(holed, ".log").get(missing));
            assertRefused(holed);
        }
    }

    /** Returns a directory whose synced writes are followed by buffered ones, in logs that no flush has reached. */
    private Path threeUnflushedLogs() throws IOException {
        Path running = temporary.resolve("three-running");
        try (StorageEngine engine = Engines.open(running, "write-buffer", "1MiB")) {
            for (int i = 0; i < SYNCED; i++) {
                put(engine, KeySpace.RECORDS, i, Durability.SYNC);
            }
            Path unflushed = Engines.copy(running, temporary.resolve("three"));
            Files.delete(Engines.lastLog(unflushed));
            for (int i = SYNCED; Engines.files(unflushed, ".log").size() < 3; i++) {
                Path log = Engines.lastLog(running);
                Path link = unflushed.resolve(running.relativize(log));
                if (Files.notExists(link)) {
                    Files.createLink(link, log); // outlives the flush, which deletes the log
                }
                put(engine, KeySpace.RECORDS, i, Durability.BUFFERED);
            }
            return unflushed;
        }
    }

    private static void assertRefused(Path path) {
        assertThatThrownBy(() -> Engines.open(path).close())
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.isDamage()).isTrue());
    }

    /** Also checks that the surviving writes have no gap, and that a second start keeps a later write. */
    private void assertOpensWithAllSyncedWrites(Path path) throws IOException {
        Path again = path.resolveSibling(path.getFileName() + "-again");
        try (StorageEngine engine = Engines.open(path)) {
            assertThat(engine.detectedRollback()).isEmpty();
            assertThat(engine.durableSequence()).isGreaterThanOrEqualTo(SYNCED);
            for (int i = 0; i < engine.durableSequence(); i++) {
                assertThat(engine.get(KeySpace.RECORDS, bytes("k" + i))).isEqualTo(value());
            }
            put(engine, KeySpace.META, 0, Durability.SYNC);
            Engines.copy(path, again);
        }
        try (StorageEngine engine = Engines.open(again)) {
            assertThat(engine.detectedRollback()).isEmpty();
            assertThat(engine.get(KeySpace.META, bytes("k0"))).isEqualTo(value());
        }
    }

    private static void put(StorageEngine engine, KeySpace space, int key, Durability durability) {
        Engines.write(engine, new WriteBatch().put(space, bytes("k" + key), value()), durability);
    }

    /** Returns a value that {@link WalCheck} would refuse if it took any part of it for a header. */
    private static byte[] value() {
        byte[] value = new byte[3_000];
        Arrays.fill(value, RECYCLED_TYPE);
        return value;
    }

    private static void overwrite(Path log, int at, byte[] content) throws IOException {
        byte[] all = Files.readAllBytes(log);
        System.arraycopy(content, 0, all, at, Math.min(content.length, all.length - at));
        Files.write(log, all);
    }
}
