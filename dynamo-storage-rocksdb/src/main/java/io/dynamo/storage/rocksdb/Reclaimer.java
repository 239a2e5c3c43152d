package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Reclaims the disk space of deleted records and hints. RocksDB compacts only when new data arrives, so an idle node
 * would never free that space.
 *
 * <p>In a round every 30 seconds, it compacts the database if at least a quarter of it is estimated to be garbage. The
 * estimate is the sum of:
 *
 * <ul>
 *   <li>the bytes of deleted keys and ranges;
 *   <li>the garbage in blob files (RocksDB's separate files for large values), which nothing else removes;
 *   <li>an amount that grows in every round while a deletion awaits compaction. The first item can be far too low: it
 *       assumes that deleted values have the average size, and forgets deleted ranges at a restart. The growing amount
 *       ensures that their space is still freed eventually.
 * </ul>
 *
 * <p>Overwritten values are in none of these until a compaction has met them. So if recent writes may have replaced a
 * quarter of the data, a round first compacts the table files, which copies no blobs.
 */
final class Reclaimer {

    private static final long ROUND_SECONDS = 30;
    private static final int GARBAGE_THRESHOLD_DIVISOR = 4;
    /**
     * The growth of the estimate per round. A database of N bytes is compacted when the estimate reaches N / 4, so this
     * growth alone causes a compaction every N / 100,000 seconds, which averages 100 KB of work per second.
     */
    private static final long GROWTH_PER_ROUND_BYTES = ROUND_SECONDS * 100_000 / GARBAGE_THRESHOLD_DIVISOR;
    /** The key spaces whose garbage is estimated. The others are small, or shrink together with these. */
    private static final Set<KeySpace> WATCHED = EnumSet.of(KeySpace.RECORDS, KeySpace.HINTS);

    /** The default of {@code limits.siblings-bytes}: the most that one write is assumed to replace. */
    private static final long LARGE_RECORD_BYTES = 4L << 20;
    /** The table bytes that each round may rewrite on average to find overwritten values: 1 MB per second. */
    private static final long SEARCH_PER_ROUND_BYTES = ROUND_SECONDS * 1_000_000;
    /** The budget for that search at startup, so that a small database need not wait. */
    private static final long FIRST_SEARCH_BYTES = 512L << 20;

    /**
     * Each search flushes, which creates a blob file. So the pause doubles with each search that finds too little, from
     * the third one on, up to about two hours.
     */
    private static final double FIRST_PAUSE_ROUNDS = 0.25;

    private static final double PAUSE_ROUNDS_MAX = 256;

    /** A collection rounds its steps down to whole blob files, so one may leave some of them. */
    private static final int ERASE_COLLECTIONS_MAX = 4;
    /** RocksDB deletes a replaced file only when the scans that use it have ended. An erase waits 10 s for that. */
    private static final int ERASE_CHECKS_MAX = 100;

    private static final long ERASE_CHECK_MILLIS = 100;

    private final NativeDatabase database;
    private final RocksDbSettings settings;
    private final RocksDB db;
    private final BlobCollector blobs;
    private final ScheduledExecutorService executor;
    private final CompactRangeOptions options = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
            .setCanceled(false);
    // The estimated bytes of deleted ranges, plus the increase per round, since the last compaction.
    private final AtomicLong extraGarbageBytes = new AtomicLong();
    private final AtomicLong searchBudgetBytes = new AtomicLong(FIRST_SEARCH_BYTES);
    // Only rounds use these, and they never overlap.
    private long roundsSinceSearch;
    private double searchPauseRounds = FIRST_PAUSE_ROUNDS;
    private final AtomicLong compactions = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    Reclaimer(NativeDatabase database, RocksDbSettings settings) {
        Path path = settings.path();
        this.settings = settings;
        this.database = database;
        this.db = database.db();
        this.blobs = new BlobCollector(database, path);
        this.executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread created = new Thread(null, task, "dynamo-rocksdb-reclaimer " + path, 0, false);
            created.setDaemon(true);
            return created;
        });
    }

    void start() {
        var unused =
                executor.scheduleWithFixedDelay(this::compactIfDue, ROUND_SECONDS, ROUND_SECONDS, TimeUnit.SECONDS);
    }

    /** Cancels a running compaction or flush, and waits for its end. RocksDB starts no background work afterwards. */
    void stop() {
        options.setCanceled(true);
        db.cancelAllBackgroundWork(/* wait= */ false); // a flush may wait for a compaction that lacks space
        executor.shutdown();
        Uninterruptibles.await(() -> executor.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS));
        options.close();
    }

    /** Counts a range that is about to be deleted. RocksDB counts the deletions of single keys itself. */
    void recordRangeDeletion(KeySpace space, byte[] from, byte[] to) throws RocksDBException {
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
                extraGarbageBytes.addAndGet(Math.max(1, sizes[0] + (long) (share * blobBytes(space))));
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
    void compactIfDue() {
        try {
            long budgetBytes = searchBudgetBytes.addAndGet(SEARCH_PER_ROUND_BYTES);
            boolean isDue = updateEstimateAndCheckDue();
            long tableBytes = tableBytes(KeySpace.RECORDS);
            roundsSinceSearch++;
            if (!isDue && roundsSinceSearch >= searchPauseRounds && tableBytes <= budgetBytes && mayHideGarbage()) {
                searchBudgetBytes.set(Math.min(budgetBytes - tableBytes, FIRST_SEARCH_BYTES));
                compactTables(EnumSet.of(KeySpace.RECORDS));
                isDue = updateEstimateAndCheckDue();
                roundsSinceSearch = 0;
                searchPauseRounds = isDue ? FIRST_PAUSE_ROUNDS : Math.min(PAUSE_ROUNDS_MAX, 2 * searchPauseRounds);
            }
            if (isDue) {
                extraGarbageBytes.set(0);
                compactTables(EnumSet.allOf(KeySpace.class));
                blobs.collect(options, tableBytes(KeySpace.RECORDS));
                compactions.incrementAndGet();
            }
        } catch (RocksDBException e) {
            // Only counted: a damaged file or a full disk also stops writes, so the next commit reports the cause.
            failures.incrementAndGet();
        }
    }

    /** Implements {@link StorageEngine#eraseDeleted}: rewrites the files, and checks that the old ones are gone. */
    void erase(Consumer<@Nullable StorageException> completion) {
        schedule(0, completion, () -> {
            try {
                awaitDeletion(rewriteFiles(), ERASE_CHECKS_MAX, completion);
            } catch (RocksDBException | IOException | RuntimeException e) {
                completion.accept(RocksDbErrors.failed("erasing deleted values", settings.path(), e));
            }
        });
    }

    /** Returns the files that may hold deleted keys or values. All of them are obsolete by now. */
    private List<Path> rewriteFiles() throws RocksDBException, IOException {
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush); // the default column family, which would keep an old log alive
        }
        flushAll();
        List<Path> old = new ArrayList<>(files(".log"));
        old.removeLast(); // the flush has begun this log
        List<Path> oldBlobs = files(".blob");
        old.addAll(files(".sst"));
        db.compactRange(db.getDefaultColumnFamily(), /* begin= */ null, /* end= */ null, options);
        compactTables(EnumSet.allOf(KeySpace.class));
        // Now RocksDB knows the garbage in blob files. Under load there is always new garbage, so the old files decide.
        for (int i = 0; blobs.garbageBytes() > 0 && !Collections.disjoint(oldBlobs, liveFiles()); i++) {
            if (i == ERASE_COLLECTIONS_MAX) {
                old.addAll(oldBlobs);
                break;
            }
            blobs.collect(options, tableBytes(KeySpace.RECORDS));
        }
        // A new manifest begins with the files from before its first change. One more change forgets them.
        db.compactRange(database.handle(KeySpace.META), /* begin= */ null, /* end= */ null, options);
        // An old blob file that is still live has no garbage. A scan may keep the others.
        Set<Path> live = liveFiles();
        oldBlobs.stream().filter(file -> !live.contains(file)).forEach(old::add);
        return old;
    }

    private Set<Path> liveFiles() throws RocksDBException {
        return db.getLiveFiles(/* flushMemtable= */ false).files.stream()
                .map(name -> Path.of(settings.database().toString(), name))
                .collect(Collectors.toSet());
    }

    /** Lists the database's files of one kind, the oldest first. Their names are numbers of at least six digits. */
    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.list(settings.database())) {
            return all.filter(file -> file.toString().endsWith(suffix))
                    .sorted(Comparator.<Path>comparingInt(
                                    file -> file.toString().length())
                            .thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }

    private void awaitDeletion(List<Path> files, int checksLeft, Consumer<@Nullable StorageException> completion) {
        List<Path> left = files.stream().filter(file -> !Files.notExists(file)).toList();
        if (left.isEmpty()) {
            completion.accept(null);
        } else if (checksLeft == 0) {
            completion.accept(new StorageException(
                    left.getFirst() + " may hold deleted values, and is still in use: try again", /* cause= */ null));
        } else {
            schedule(ERASE_CHECK_MILLIS, completion, () -> awaitDeletion(left, checksLeft - 1, completion));
        }
    }

    private void schedule(long delayMillis, Consumer<@Nullable StorageException> ifClosed, Runnable task) {
        try {
            var _ = executor.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            ifClosed.accept(RocksDbErrors.closed(settings.path()));
        }
    }

    private boolean updateEstimateAndCheckDue() throws RocksDBException {
        long bytes = 0;
        double deleted = 0;
        for (KeySpace space : WATCHED) {
            long size = tableBytes(space) + blobBytes(space);
            bytes += size;
            deleted += size * deletedShare(space);
        }
        boolean hasPendingDeletions = deleted > 0 || extraGarbageBytes.get() > 0;
        double estimate = blobs.collectableBytes()
                + (hasPendingDeletions ? deleted + extraGarbageBytes.addAndGet(GROWTH_PER_ROUND_BYTES) : 0);
        return estimate > 0 && estimate * GARBAGE_THRESHOLD_DIVISOR >= bytes;
    }

    private long tableBytes(KeySpace space) throws RocksDBException {
        ColumnFamilyHandle family = database.handle(space);
        return db.getLongProperty(family, "rocksdb.live-sst-files-size")
                + db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
    }

    private long blobBytes(KeySpace space) throws RocksDBException {
        return space == KeySpace.RECORDS ? database.blobBytes() : 0;
    }

    /** Returns the share of entries that are garbage. Each deletion counts twice: its marker, and the old entry. */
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

    private void flushAll() throws RocksDBException {
        List<ColumnFamilyHandle> families =
                Stream.of(KeySpace.values()).map(database::handle).toList();
        // Flush all key spaces, because RocksDB deletes a write-ahead log only when all have flushed their part of it.
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush, families);
        }
    }

    private void compactTables(Set<KeySpace> spaces) throws RocksDBException {
        flushAll();
        for (KeySpace space : spaces) {
            db.compactRange(database.handle(space), /* begin= */ null, /* end= */ null, options);
        }
    }

    /**
     * Returns whether recent writes may have replaced enough data to make a compaction due. RocksDB learns the size of a
     * replaced value only in a compaction, and short values cause none.
     */
    private boolean mayHideGarbage() throws RocksDBException {
        ColumnFamilyHandle records = database.handle(KeySpace.RECORDS);
        long recent = db.getLongProperty(records, "rocksdb.num-entries-active-mem-table")
                - db.getLongProperty(records, "rocksdb.num-deletes-active-mem-table");
        long flushed = 0;
        int lastLevel = db.numberLevels(records) - 1;
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            if (Arrays.equals(file.columnFamilyName(), records.getName())) {
                flushed += file.numEntries();
                recent += file.level() == lastLevel ? 0 : file.numEntries() - file.numDeletions();
            }
        }
        if (recent <= 0 || flushed == 0) {
            return false;
        }
        double tableBytes = tableBytes(KeySpace.RECORDS);
        double blobBytes = database.blobBytes();
        // A few large values among many small ones can be most of the data, so their average size says too little.
        double replaced = recent * tableBytes / flushed
                + Math.min(blobBytes, recent * Math.max(LARGE_RECORD_BYTES, blobBytes / flushed));
        return (replaced + blobs.collectableBytes()) * GARBAGE_THRESHOLD_DIVISOR >= tableBytes + blobBytes;
    }
}
