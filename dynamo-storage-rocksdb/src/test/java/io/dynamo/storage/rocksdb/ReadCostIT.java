package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.KeySpace;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests that the work of a read grows neither with the number of keys nor with the age of the database. */
@Tag("deep")
class ReadCostIT {

    private static final long MIB = 1L << 20;

    @TempDir
    private Path directory;

    private NativeDatabase database;
    private RocksDB db;
    private ColumnFamilyHandle records;

    @BeforeEach
    void open() throws RocksDBException {
        NativeLibrary.load("");
        RocksDbSettings settings = new RocksDbSettings(directory, MIB, 64 * MIB, 32, 1, MIB, "");
        database = NativeDatabase.open(settings, RollbackCheck.beforeOpen(settings));
        db = database.db();
        records = database.handle(KeySpace.RECORDS);
    }

    @AfterEach
    void close() throws RocksDBException {
        database.close();
    }

    /** Long keys that differ only at their end make the index of the one file larger than the whole cache. */
    @Test
    void get_withMoreIndexThanCache_readsAFewBlocks() throws RocksDBException {
        int keys = 20_000;
        try (org.rocksdb.WriteBatch batch = new org.rocksdb.WriteBatch()) {
            for (int i = 0; i < keys; i++) {
                batch.put(records, key(i), new byte[1_000]);
            }
            db.write(database.bufferedWriteOptions, batch);
        }
        db.compactRange(records);
        // The index of a file that was just flushed stays pinned.
        close();
        open();

        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        PerfContext counters = db.getPerfContext();
        counters.reset();
        for (int i = 0; i < 200; i++) {
            assertThat(db.get(records, key(i * 97))).isNotNull();
        }

        assertThat(counters.getBlockReadByte() / 200).isBetween(100L, 3 * 4_096L);
    }

    @Test
    void rangeDeletions_thatNeverFillTheWriteBuffer_areFlushed() throws RocksDBException {
        for (int i = 0; i < 2_500; i++) {
            db.deleteRange(records, bytes("a"), bytes("b" + i));
        }

        assertThat(db.getLongProperty(records, "rocksdb.num-entries-active-mem-table"))
                .isLessThan(1_000);
    }

    private static byte[] key(int i) {
        byte[] key = new byte[400];
        new Random(i / 8).nextBytes(key);
        key[key.length - 1] = (byte) i;
        return key;
    }
}
