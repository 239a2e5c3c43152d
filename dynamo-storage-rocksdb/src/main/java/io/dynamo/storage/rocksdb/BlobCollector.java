package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import java.nio.file.Path;
import java.util.Properties;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the garbage in blob files by copying their live blobs to new files. Each step is a compaction that copies the
 * oldest files, up to a fraction of all that RocksDB calls the <em>age cutoff</em>.
 *
 * <p>An open database takes a new cutoff only as text. RocksDB's Java API writes it with a decimal point, and its native
 * code parses it in the locale of the process. With a decimal comma, only two cutoffs are therefore available: the one
 * that the database was opened with, and 1, from which there is no way back.
 *
 * <p>Not thread-safe.
 */
final class BlobCollector {
    /** The database is opened with a cutoff of one in this many files, so a step copies at most that share of a disk. */
    static final int INITIAL_STEPS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(BlobCollector.class);

    /** The blob bytes to copy per compaction. The amount is limited because that compaction blocks all others. */
    private static final long STEP_BYTES = 256L << 20;

    private final NativeDatabase database;
    private final RocksDB db;
    private final ColumnFamilyHandle records;
    private final Path path;
    private boolean hasInitialCutoff = true;
    // The garbage that the last collection left for lack of space. Counting it would cause a compaction in every round.
    private long uncollectableBytes;

    BlobCollector(NativeDatabase database, Path path) {
        this.database = database;
        this.db = database.db();
        this.records = database.handle(KeySpace.RECORDS);
        this.path = path;
    }

    /** Returns the garbage that is worth another collection. */
    long collectableBytes() throws RocksDBException {
        return Math.max(0, garbageBytes() - uncollectableBytes);
    }

    long garbageBytes() throws RocksDBException {
        return db.getLongProperty(records, "rocksdb.live-blob-file-garbage-size");
    }

    /** Frees the garbage that compactions have found. */
    void collect(CompactRangeOptions options, long tableBytes) throws RocksDBException {
        uncollectableBytes = 0;
        if (garbageBytes() == 0) {
            return;
        }
        if (parsesDecimalPoint()) {
            // A step also rewrites all table files, so it copies at least about as many blob bytes as they have.
            long stepBytes = Math.min(Math.max(STEP_BYTES, tableBytes), database.compactionSpaceBytes);
            copyInSteps(options, 1 + database.blobBytes() / stepBytes);
            return;
        }
        // RocksDB rounds a step down to whole files: it may copy only half of its share, or nothing if files are few.
        for (int step = 0; step < 2 * INITIAL_STEPS && canUseInitialCutoff() && garbageBytes() > 0; step++) {
            copy(options, 1);
        }
        if (garbageBytes() > 0 && !canUseInitialCutoff()) {
            copyAllIfItFits(options);
        }
    }

    private boolean canUseInitialCutoff() throws RocksDBException {
        return hasInitialCutoff && db.getLongProperty(records, "rocksdb.num-blob-files") >= INITIAL_STEPS;
    }

    private void copyAllIfItFits(CompactRangeOptions options) throws RocksDBException {
        long liveBytes = database.blobBytes() - garbageBytes();
        if (liveBytes <= path.toFile().getUsableSpace() / 2) {
            copyInSteps(options, 1);
        } else {
            uncollectableBytes = garbageBytes();
            LOG.warn(
                    "{} has too little free space to reclaim large values under a locale with a decimal comma:"
                            + " restart the node, preferably with LC_NUMERIC=C",
                    path);
        }
    }

    private void copyInSteps(CompactRangeOptions options, long steps) throws RocksDBException {
        hasInitialCutoff = false;
        db.setOptions(
                records,
                MutableColumnFamilyOptions.builder()
                        .setBlobGarbageCollectionAgeCutoff(1.0 / steps)
                        .build());
        copy(options, steps);
    }

    private void copy(CompactRangeOptions options, long steps) throws RocksDBException {
        setCollecting(true);
        try {
            for (long step = 0; step < steps; step++) {
                db.compactRange(records, /* begin= */ null, /* end= */ null, options);
            }
        } finally {
            setCollecting(false);
        }
    }

    private void setCollecting(boolean isOn) throws RocksDBException {
        db.setOptions(
                records,
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(isOn)
                        .build());
    }

    private static boolean parsesDecimalPoint() {
        Properties half = new Properties();
        half.setProperty("blob_garbage_collection_age_cutoff", "0.5");
        try (ColumnFamilyOptions parsed = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(half)) {
            return parsed != null && parsed.blobGarbageCollectionAgeCutoff() > 0;
        }
    }
}
