package io.dynamo.storage.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of all table files, at the start and then once a day. Otherwise damage to data that nobody
 * reads would stay hidden until the other copies are damaged too. Has its own thread, which works a tenth of the time.
 */
final class Scrubber {

    private static final long PASS_EVERY_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final int REST_PER_WORK = 9;

    private final Path directory;
    private final NativeDatabase database;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);

    Scrubber(RocksDbSettings settings, NativeDatabase database) {
        this.directory = settings.database();
        this.database = database;
        thread = new Thread(this::run, "dynamo-rocksdb-scrubber " + settings.path());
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
                for (String table : tables()) {
                    long startNanos = System.nanoTime();
                    verify(table);
                    if (stopped.await(REST_PER_WORK * (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS)) {
                        return;
                    }
                }
                if (stopped.await(PASS_EVERY_NANOS, TimeUnit.NANOSECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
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
