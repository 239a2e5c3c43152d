package io.dynamo.storage.rocksdb;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps writes from waiting for space on a full disk. RocksDB stalls writes while its flushes or compactions are
 * behind: it first throttles them, and then stops them. If that work fails for lack of space, the stall lasts until
 * somebody frees some, and the engine could neither report the full disk nor close.
 */
final class WriteStallMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(WriteStallMonitor.class);
    private static final long INTERVAL_MILLIS = 500;

    private final NativeDatabase database;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);

    // RocksDB may have recovered from the errors before a stall, so those do not count.
    private long errorsBeforeStall;
    private boolean hasFailedInStall;

    WriteStallMonitor(NativeDatabase database, Path path) {
        this.database = database;
        thread = new Thread(null, this::run, "dynamo-rocksdb-monitor " + path, 0, false);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    void stop() {
        stopped.countDown();
        Uninterruptibles.await(thread::join);
    }

    private void run() {
        try {
            while (!stopped.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                check();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Gives up if background work has failed during a stall, and the stall lasts until the next check. */
    private void check() {
        RocksDB db = database.db();
        try {
            // Read first, so that the error of a stall that begins right now is not taken for an earlier one.
            long errors = database.backgroundErrors();
            if (db.getLongProperty("rocksdb.is-write-stopped") == 0
                    && db.getLongProperty("rocksdb.actual-delayed-write-rate") == 0) {
                errorsBeforeStall = errors;
            } else if (hasFailedInStall) {
                database.stopWaitingForSpace();
            }
            hasFailedInStall = errors > errorsBeforeStall;
        } catch (RocksDBException e) {
            LOG.debug("could not check for a write stall", e);
        }
    }
}
