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
 * Verifies the checksums of RocksDB's table files and blob files (which hold large values), at startup and then daily.
 * Otherwise damage to data that nobody reads would stay hidden until the other replicas are damaged too. The scrubber
 * runs on its own thread, and pauses nine times as long as it works to limit the load on the disk.
 */
final class Scrubber {

    private static final long PASS_INTERVAL_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final int PAUSE_TO_WORK_RATIO = 9;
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

    /** Stops the thread, and waits until it has finished the file that it is reading. */
    void stop() {
        stopped.countDown();
        Uninterruptibles.await(thread::join);
    }

    private void run() {
        try {
            while (!database.damage.isDone()) {
                if (!verifyTables() || !verifyBlobs() || stopped.await(PASS_INTERVAL_NANOS, TimeUnit.NANOSECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Verifies all table files. Returns false if the scrubber was stopped meanwhile. */
    private boolean verifyTables() throws InterruptedException {
        for (String table : tables()) {
            long startNanos = System.nanoTime();
            verify(table);
            if (!pause(startNanos)) {
                return false;
            }
        }
        return true;
    }

    /** Verifies blob files by reading all records, as RocksDB has no such check. Returns false if stopped meanwhile. */
    private boolean verifyBlobs() throws InterruptedException {
        try {
            byte[] next = database.blobBytes() == 0 ? null : new byte[0]; // null: done; empty: from the first key
            while (next != null) {
                long startNanos = System.nanoTime();
                next = readRecords(next, startNanos);
                if (!pause(startNanos)) {
                    return false;
                }
            }
        } catch (RocksDBException e) {
            var unused = database.recordFailure("check of the blob files", e);
        }
        return true;
    }

    /**
     * Reads records for one time slice, because an open iterator keeps obsolete files from being deleted. Returns the
     * key at which to continue, or null after the last record.
     */
    private byte @Nullable [] readRecords(byte[] from, long startNanos) throws RocksDBException {
        try (ReadOptions options = new ReadOptions().setVerifyChecksums(true).setFillCache(false);
                RocksIterator records = database.db().newIterator(database.handle(KeySpace.RECORDS), options)) {
            records.seek(from);
            while (records.isValid()) {
                records.next(); // reads the value, which verifies its checksum
                if (records.isValid() && System.nanoTime() - startNanos > SLICE_NANOS) {
                    return records.key();
                }
            }
            records.status(); // throws if the iteration ended on an error
            return null;
        }
    }

    /** Pauses after work that began at the given time. Returns false if the scrubber was stopped. */
    private boolean pause(long startNanos) throws InterruptedException {
        return !stopped.await(PAUSE_TO_WORK_RATIO * (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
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
                var unused = database.recordFailure("check of the table files", e);
            }
        }
    }
}
