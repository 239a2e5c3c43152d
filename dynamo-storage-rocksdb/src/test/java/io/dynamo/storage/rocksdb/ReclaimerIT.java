package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that deleted data gives its disk space back without further writes, from table files and from blob files. */
@ParameterizedClass
@ValueSource(ints = {8_000, 10_000})
@Tag("nightly")
class ReclaimerIT {
    private static final long ALL_BYTES = 16_000_000;

    private final int valueBytes;
    private final int keys;

    @TempDir
    private Path directory;

    private RocksDbStorageEngine engine;

    ReclaimerIT(int valueBytes) {
        this.valueBytes = valueBytes;
        this.keys = (int) (ALL_BYTES / valueBytes);
    }

    @BeforeEach
    void fill() {
        open();
        WriteBatch batch = new WriteBatch().put(KeySpace.META, key(0), key(0));
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < keys; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            batch.put(KeySpace.RECORDS, key(i), value);
        }
        write(batch);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void range_ofHalfTheData_isReclaimedInOneRound() throws IOException {
        restart();
        write(new WriteBatch().deleteRange(KeySpace.RECORDS, key(0), key(keys / 2)));

        assertThat(compactionsAfter(1)).isOne();
        assertHalfIsLeft();
        assertThat(compactionsAfter(100)).as("nothing more is deleted").isOne();
    }

    @Test
    void singleKeys_thatAreStillInTheLog_areReclaimedInOneRound() throws IOException {
        WriteBatch batch = new WriteBatch();
        IntStream.range(0, keys / 2).forEach(i -> batch.delete(KeySpace.RECORDS, key(2 * i)));
        write(batch);

        assertThat(compactionsAfter(1)).isOne();
        assertHalfIsLeft();
    }

    @Test
    void range_deletedBeforeARestart_isReclaimedLater() throws IOException {
        restart();
        write(new WriteBatch().deleteRange(KeySpace.RECORDS, key(0), key(keys / 2)));
        restart();

        compactionsAfter(6);

        assertHalfIsLeft();
    }

    @Test
    void oneKey_amongMany_waitsForSomeRounds() {
        restart();
        write(new WriteBatch().delete(KeySpace.RECORDS, key(0)));

        assertThat(compactionsAfter(4)).isZero();
        assertThat(compactionsAfter(100)).isOne();
    }

    /** RocksDB compacts when it has four new files. Each of them keeps one value that is not overwritten. */
    @Test
    void overwrittenValues_areReclaimed() {
        SplittableRandom random = new SplittableRandom(2);
        for (int first = 1; first <= 3; first++) {
            restart();
            WriteBatch batch = new WriteBatch();
            for (int i = first; i < keys / 2; i++) {
                byte[] value = new byte[valueBytes];
                random.nextBytes(value);
                batch.put(KeySpace.RECORDS, key(i), value);
            }
            write(batch);
        }
        restart();

        await().untilAsserted(() -> {
            compactionsAfter(1);
            assertThat(diskBytes()).isBetween(ALL_BYTES, ALL_BYTES * 11 / 10);
        });
    }

    @Test
    void valuesThatShrank_areReclaimedInOneRound() throws IOException {
        restart();
        compactionsAfter(1);
        WriteBatch batch = new WriteBatch();
        IntStream.range(0, keys / 2).forEach(i -> batch.put(KeySpace.RECORDS, key(2 * i), key(i)));
        write(batch);

        compactionsAfter(1);

        assertHalfIsLeft();
    }

    @Test
    void searches_thatFindNoGarbage_createFewFiles() throws IOException {
        restart();
        int before = Engines.files(directory, ".blob").size();
        for (int round = 0; round < 40; round++) {
            WriteBatch batch = new WriteBatch();
            for (int i = 0; i < 30; i++) {
                batch.put(KeySpace.RECORDS, key(keys + 31 * round + i), key(i));
            }
            write(batch.put(KeySpace.RECORDS, key(keys + 31 * round + 30), new byte[10_000]));
            compactionsAfter(1);
        }

        assertThat(Engines.files(directory, ".blob")).hasSizeLessThan(before + 12);
    }

    private void open() {
        engine = RocksDbStorageEngine.open(new RocksDbSettings(directory, 8 << 20, 64 << 20, 32, 100, 64 << 20, ""));
    }

    /** Moves the data from the log to table files. */
    private void restart() {
        close();
        open();
    }

    private void write(WriteBatch batch) {
        Engines.write(engine, batch, Durability.BUFFERED);
    }

    private long compactionsAfter(int rounds) {
        for (int i = 0; i < rounds; i++) {
            engine.reclaimer().compactIfDue();
        }
        assertThat(engine.reclaimer().failures()).isZero();
        return engine.reclaimer().compactions();
    }

    /**
     * Runs no further round. The scrubber, which reads after each restart, keeps obsolete files for some milliseconds.
     */
    private void assertHalfIsLeft() {
        await().untilAsserted(() -> assertThat(diskBytes()).isBetween(ALL_BYTES / 2, ALL_BYTES * 6 / 10));
    }

    private long diskBytes() throws IOException {
        return Engines.files(directory, "").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }
}
