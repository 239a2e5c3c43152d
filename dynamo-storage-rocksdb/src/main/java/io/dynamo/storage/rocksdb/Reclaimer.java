package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Reclaims the disk space of deleted records and hints. RocksDB compacts only when new data arrives, so a quiet node
 * would keep it for ever.
 *
 * <p>A round compacts the database if a quarter of it is estimated to be deleted. The estimate misses a few large
 * values among many small ones, and ranges that were deleted before a restart. So it is raised in each round in which a
 * deletion is pending. Overwritten records in blob files count as deleted, and nothing else removes them.
 */
final class Reclaimer {

    private static final long ROUND_SECONDS = 30;
    private static final int GARBAGE_SHARE = 4;
    /** Causes at most 100 KB of compaction a second. */
    private static final long RISE_BYTES = ROUND_SECONDS * 100_000 / GARBAGE_SHARE;
    /** The other key spaces are small, or shrink with these. */
    private static final Set<KeySpace> WATCHED = EnumSet.of(KeySpace.RECORDS, KeySpace.HINTS);

    /** One compaction copies about this much of the blob files, as no other compaction can run meanwhile. */
    private static final long BLOB_STEP_BYTES = 256L << 20;

    private final NativeDatabase database;
    private final RocksDB db;
    private final ScheduledExecutorService thread;
    private final CompactRangeOptions options = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
            .setCanceled(false);
    // The estimated bytes of deleted ranges, plus the increase per round, since the last compaction.
    private final AtomicLong garbage = new AtomicLong();
    private final AtomicLong compactions = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    Reclaimer(NativeDatabase database, Path path) {
        this.database = database;
        this.db = database.db();
        this.thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread created = new Thread(null, task, "dynamo-rocksdb-reclaimer " + path, 0, false);
            created.setDaemon(true);
            return created;
        });
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(this::round, ROUND_SECONDS, ROUND_SECONDS, TimeUnit.SECONDS);
    }

    /** Cancels a running compaction, and waits for its end. */
    void stop() {
        options.setCanceled(true);
        thread.shutdown();
        Uninterruptibles.await(() -> thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS));
        options.close();
    }

    /** Counts a range that is about to be deleted. RocksDB counts the deletions of single keys itself. */
    void deleting(KeySpace space, byte[] from, byte[] to) throws RocksDBException {
        if (WATCHED.contains(space)) {
            try (Slice start = new Slice(from);
                    Slice limit = new Slice(to)) {
                long[] sizes = db.getApproximateSizes(
                        database.handle(space),
                        List.of(new Range(start, limit)),
                        SizeApproximationFlag.INCLUDE_FILES,
                        SizeApproximationFlag.INCLUDE_MEMTABLES);
                // RocksDB's estimate excludes blobs. Assume that they are distributed like their keys.
                double share = Math.min(1, (double) sizes[0] / Math.max(1, tableBytes(space)));
                garbage.addAndGet(Math.max(1, sizes[0] + (long) (share * blobBytes(space))));
            }
        }
    }

    long compactions() {
        return compactions.get();
    }

    long failures() {
        return failures.get();
    }

    /** Compacts the database if that is worth its cost. */
    void round() {
        try {
            if (isDue()) {
                garbage.set(0);
                compact();
                compactions.incrementAndGet();
            }
        } catch (RocksDBException e) {
            // A damaged file or a full disk also stops RocksDB's writes, and the next commit reports the cause.
            failures.incrementAndGet();
        }
    }

    private boolean isDue() throws RocksDBException {
        long bytes = 0;
        double deleted = 0;
        for (KeySpace space : WATCHED) {
            long size = tableBytes(space) + blobBytes(space);
            bytes += size;
            deleted += size * deletedShare(space);
        }
        boolean isWaiting = deleted > 0 || garbage.get() > 0;
        double estimate = blobGarbageBytes() + (isWaiting ? deleted + garbage.addAndGet(RISE_BYTES) : 0);
        return estimate > 0 && estimate * GARBAGE_SHARE >= bytes;
    }

    private long tableBytes(KeySpace space) throws RocksDBException {
        ColumnFamilyHandle family = database.handle(space);
        return db.getLongProperty(family, "rocksdb.live-sst-files-size")
                + db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
    }

    private long blobBytes(KeySpace space) throws RocksDBException {
        return space == KeySpace.RECORDS ? database.blobBytes() : 0;
    }

    /** Returns the share of the entries that are deletions, or are hidden by one. */
    private double deletedShare(KeySpace space) throws RocksDBException {
        ColumnFamilyHandle family = database.handle(space);
        long entries = db.getLongProperty(family, "rocksdb.num-entries-active-mem-table");
        long deletions = db.getLongProperty(family, "rocksdb.num-deletes-active-mem-table");
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            if (Arrays.equals(file.columnFamilyName(), family.getName())) {
                entries += file.numEntries();
                deletions += file.numDeletions();
            }
        }
        return Math.min(1, 2.0 * deletions / Math.max(1, entries));
    }

    private void compact() throws RocksDBException {
        List<ColumnFamilyHandle> families =
                Stream.of(KeySpace.values()).map(database::handle).toList();
        // A log file is deleted only when all key spaces have flushed their part of it.
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush, families);
        }
        for (ColumnFamilyHandle family : families) {
            db.compactRange(family, null, null, options);
        }
        collectBlobs();
    }

    /** Copies the live blobs to new files, the oldest first, if the compaction has left garbage among them. */
    private void collectBlobs() throws RocksDBException {
        if (blobGarbageBytes() == 0) {
            return;
        }
        ColumnFamilyHandle records = database.handle(KeySpace.RECORDS);
        // Each step also rewrites all table files, which must not become most of the work.
        long steps = 1 + database.blobBytes() / Math.max(BLOB_STEP_BYTES, tableBytes(KeySpace.RECORDS));
        try {
            db.setOptions(
                    records,
                    MutableColumnFamilyOptions.builder()
                            .setEnableBlobGarbageCollection(true)
                            .setBlobGarbageCollectionAgeCutoff(1.0 / steps)
                            .build());
            for (long step = 0; step < steps; step++) {
                db.compactRange(records, null, null, options);
            }
        } finally {
            db.setOptions(
                    records,
                    MutableColumnFamilyOptions.builder()
                            .setEnableBlobGarbageCollection(false)
                            .build());
        }
    }

    private long blobGarbageBytes() throws RocksDBException {
        return db.getLongProperty(database.handle(KeySpace.RECORDS), "rocksdb.live-blob-file-garbage-size");
    }
}
