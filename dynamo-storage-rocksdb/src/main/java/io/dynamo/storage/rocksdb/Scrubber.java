package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of all table files and blobs, at the start and then once a day. Otherwise damage to data that
 * nobody reads would stay hidden until the other copies are damaged too. Has its own thread, which works a tenth of the time.
 */
final class Scrubber {

    private static final long PASS_EVERY_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final int REST_PER_WORK = 9;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Path directory;
    private final NativeDatabase database;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);

    Scrubber(RocksDbSettings settings, NativeDatabase database) {
        this.directory = settings.database();
        this.database = database;
        thread = new Thread(null, this::run, "dynamo-rocksdb-scrubber " + settings.path(), 0, false);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Ends the thread, after the file that it is reading. */
    void stop() {
        stopped.countDown();
        Uninterruptibles.await(thread::join);
    }

    private void run() {
        try {
            while (!database.damage.isDone()) {
                if (!verifyTables() || !verifyBlobs() || stopped.await(PASS_EVERY_NANOS, TimeUnit.NANOSECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if the scrubber was stopped meanwhile. */
    private boolean verifyTables() throws InterruptedException {
        for (String table : tables()) {
            long startNanos = System.nanoTime();
            verify(table);
            if (!rest(startNanos)) {
                return false;
            }
        }
        return true;
    }

    /** Reads all records, as RocksDB cannot verify a blob file by itself. Returns false if the scrubber was stopped. */
    private boolean verifyBlobs() throws InterruptedException {
        try {
            byte[] next = database.blobBytes() == 0 ? null : new byte[0];
            while (next != null) {
                long startNanos = System.nanoTime();
                next = readRecords(next, startNanos);
                if (!rest(startNanos)) {
                    return false;
                }
            }
        } catch (RocksDBException e) {
            var unused = database.failed("check of the blob files", e);
        }
        return true;
    }

    /** Reads only briefly, as an iterator pins obsolete files. Returns the key to continue at; null at the end. */
    private byte @Nullable [] readRecords(byte[] from, long startNanos) throws RocksDBException {
        try (ReadOptions options = new ReadOptions().setVerifyChecksums(true).setFillCache(false);
                RocksIterator records = database.db().newIterator(database.handle(KeySpace.RECORDS), options)) {
            records.seek(from);
            while (records.isValid()) {
                records.next();
                if (records.isValid() && System.nanoTime() - startNanos > SLICE_NANOS) {
                    return records.key();
                }
            }
            records.status();
            return null;
        }
    }

    /** Pauses after work that began at the given time. Returns false if the scrubber was stopped. */
    private boolean rest(long startNanos) throws InterruptedException {
        return !stopped.await(REST_PER_WORK * (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
    }

    private List<String> tables() {
        return database.db().getLiveFilesMetaData().stream()
                .map(LiveFileMetaData::fileName)
                .toList();
    }

    private void verify(String table) {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(directory + table);
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            // A compaction may have deleted the file meanwhile.
            if (tables().contains(table)) {
                var unused = database.failed("check of the table files", e);
            }
        }
    }
}
