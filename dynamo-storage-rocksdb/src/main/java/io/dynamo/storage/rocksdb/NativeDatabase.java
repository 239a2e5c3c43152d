package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageException;
import io.dynamo.storage.rocksdb.SequenceFile.Reading;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a RocksDB database and owns its native objects, which it releases in reverse order of their creation. */
final class NativeDatabase {

    private static final Logger LOG = LoggerFactory.getLogger(NativeDatabase.class);

    private static final int BLOOM_BITS_PER_KEY = 10;
    /** The key under which {@link #sequenceBase} is stored, in RocksDB's otherwise unused default column family. */
    private static final byte[] SEQUENCE_BASE = "sequence-base".getBytes(StandardCharsets.UTF_8);
    /** The share of the block cache that is reserved for indexes and filters, so data blocks cannot evict them. */
    private static final double INDEX_SHARE = 0.75;
    /** The share of a write buffer for its Bloom filter, which lets most reads skip the buffer. */
    private static final double WRITE_BUFFER_FILTER_SHARE = 0.02;
    /** A write buffer is flushed at this many range deletions, because the first read after each one sorts them all. */
    private static final int RANGE_DELETIONS_MAX = 1_000;
    /** Records of at least this size are stored in blob files, so that compactions do not copy them (ADR 0056). */
    private static final int BLOB_BYTES_MIN = 8 << 10;
    /** About the size of a blob file from a flush. Garbage collection counts files, so they should be of equal size. */
    private static final int BLOB_FILE_BYTES = 16 << 20;
    /** RocksDB's default size of a table file. */
    private static final long TABLE_FILE_BYTES = 64L << 20;
    /** RocksDB's default limit on the input of a compaction. */
    private static final long COMPACTION_BYTES_MAX = 25 * TABLE_FILE_BYTES;
    /** A compaction keeps its input until its output is complete, so it may copy only this fraction of the disk. */
    private static final int DISK_SHARE_DIVISOR = 16;

    private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();
    private final Map<KeySpace, ColumnFamilyHandle> handles = new EnumMap<>(KeySpace.class);
    private final List<ColumnFamilyHandle> openedHandles = new ArrayList<>();
    private final RocksDB db;
    private final Path path;
    // The minute of the last I/O error. Only the first one of each minute is logged.
    private final AtomicLong loggedMinute = new AtomicLong(Long.MIN_VALUE);

    private volatile boolean hasStoppedWaitingForSpace;

    final AtomicLong ioErrors = new AtomicLong();

    /** Completes with the first damage that is found. */
    final CompletableFuture<StorageException> damage = new CompletableFuture<>();

    /** The disk space that one compaction should take at most (ADR 0013). */
    final long compactionSpaceBytes;

    final Cache cache;
    final Statistics statistics;
    final ReadOptions readOptions;
    final WriteOptions syncedWriteOptions;
    final WriteOptions bufferedWriteOptions;

    private NativeDatabase(RocksDbSettings settings, boolean create, long synced) throws RocksDBException {
        path = settings.path();
        long diskBytes = path.toFile().getTotalSpace(); // 0 if unknown
        compactionSpaceBytes = diskBytes > 0 ? diskBytes / DISK_SHARE_DIVISOR : Long.MAX_VALUE;
        try {
            cache = closeOnRelease(new LRUCache(
                    settings.blockCacheBytes(), /* numShardBits= */ -1, /* strictCapacityLimit= */ false, INDEX_SHARE));
            // The argument lists the histograms to disable: all, as each would read the clock twice for every call.
            statistics = closeOnRelease(new Statistics(EnumSet.allOf(HistogramType.class)));
            readOptions = closeOnRelease(new ReadOptions().setVerifyChecksums(true));
            syncedWriteOptions = closeOnRelease(new WriteOptions().setSync(true));
            bufferedWriteOptions = closeOnRelease(new WriteOptions().setSync(false));
            DBOptions options = closeOnRelease(options(settings, create));
            BloomFilter bloom = closeOnRelease(new BloomFilter(BLOOM_BITS_PER_KEY, false));
            List<ColumnFamilyDescriptor> families = new ArrayList<>();
            families.add(new ColumnFamilyDescriptor(
                    RocksDB.DEFAULT_COLUMN_FAMILY, closeOnRelease(familyOptions(settings, KeySpace.META, bloom))));
            for (KeySpace space : KeySpace.values()) {
                byte[] name = nameOf(space).getBytes(StandardCharsets.UTF_8);
                families.add(new ColumnFamilyDescriptor(name, closeOnRelease(familyOptions(settings, space, bloom))));
            }
            db = openDatabase(options, settings.database().toString(), families, synced);
            // RocksDB returns the handles in the order of the descriptors; the first is the default family.
            int next = 1;
            for (KeySpace space : KeySpace.values()) {
                handles.put(space, openedHandles.get(next++));
            }
        } catch (RocksDBException | RuntimeException | Error e) {
            release();
            throw e;
        }
    }

    /**
     * Opens the database, and creates it if it has never been written to. Otherwise a missing database or column family
     * is an error.
     *
     * @param reading the content of the {@link SequenceFile}, whose last sequence number is 0 until the first write
     */
    static NativeDatabase open(RocksDbSettings settings, Reading reading) throws RocksDBException {
        return new NativeDatabase(settings, /* create= */ reading.last() == 0, reading.synced());
    }

    /**
     * Opens RocksDB. A power failure can leave the unsynced end of the log partly written, which RocksDB takes for
     * damage. A bad record therefore ends the log, provided that all synced changes come before it (ADR 0013).
     */
    private RocksDB openDatabase(
            DBOptions options, String directory, List<ColumnFamilyDescriptor> families, long synced)
            throws RocksDBException {
        try {
            return RocksDB.open(options, directory, families, openedHandles);
        } catch (RocksDBException e) {
            if (!RocksDbErrors.mayBeTornLog(e)) {
                throw e;
            }
            options.setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
            if (LogReplay.lastSequence(options, directory, families) < synced) {
                throw e;
            }
            LOG.warn("the log in {} ends in an incomplete write, as after a power failure: {}", path, e.getMessage());
            return RocksDB.open(options, directory, families, openedHandles);
        }
    }

    RocksDB db() {
        return db;
    }

    /** Converts the failure of a RocksDB call into an exception, and reports it if it is damage or an I/O error. */
    StorageException recordFailure(String action, Throwable cause) {
        StorageException failure = RocksDbErrors.failed(action, path, cause);
        if (failure.isDamage()) {
            damage.complete(failure);
        } else if (RocksDbErrors.isIoError(cause)) {
            ioErrors.incrementAndGet();
            long minute = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
            if (loggedMinute.getAndSet(minute) != minute) {
                LOG.error("{}", failure.getMessage());
            }
        }
        return failure;
    }

    /** Returns the last sequence number of the damaged database that this one has replaced; 0 if there was none. */
    long sequenceBase() throws RocksDBException {
        byte[] stored = db.get(SEQUENCE_BASE);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    void setSequenceBase(long base) throws RocksDBException {
        db.put(
                syncedWriteOptions,
                SEQUENCE_BASE,
                ByteBuffer.allocate(Long.BYTES).putLong(base).array());
    }

    ColumnFamilyHandle handle(KeySpace space) {
        return Objects.requireNonNull(handles.get(space));
    }

    /** Returns the size of the blob files, their garbage included. Only {@link KeySpace#RECORDS} has any. */
    long blobBytes() throws RocksDBException {
        return db.getLongProperty(handle(KeySpace.RECORDS), "rocksdb.live-blob-file-size");
    }

    /** Returns the number of failed flushes and compactions. RocksDB counts them in its default column family. */
    long backgroundErrors() throws RocksDBException {
        return db.getLongProperty("rocksdb.background-errors");
    }

    /** Ends RocksDB's background work for good, because nothing else releases a write that it has stopped. */
    void stopWaitingForSpace() {
        hasStoppedWaitingForSpace = true;
        db.cancelAllBackgroundWork(/* wait= */ false);
    }

    boolean hasStoppedWaitingForSpace() {
        return hasStoppedWaitingForSpace;
    }

    /** Closes the database, then releases its native objects, even if closing fails. */
    void close() throws RocksDBException {
        db.cancelAllBackgroundWork(/* wait= */ true);
        openedHandles.forEach(ColumnFamilyHandle::close);
        try {
            db.closeE();
        } finally {
            release();
        }
    }

    private DBOptions options(RocksDbSettings settings, boolean create) throws RocksDBException {
        Properties notInTheJavaApi = new Properties();
        // Each log file names its predecessor, so RocksDB refuses to open if one is missing in the middle.
        notInTheJavaApi.setProperty("track_and_verify_wals", "true");
        // A manifest names the first and last key of each file, even a deleted one. So each change starts a new
        // manifest. The Java API cannot turn this on only for an erasure.
        notInTheJavaApi.setProperty("max_manifest_file_size", "1");
        notInTheJavaApi.setProperty("max_manifest_space_amp_pct", "0");
        notInTheJavaApi.setProperty("manifest_preallocation_size", "0");
        DBOptions options = DBOptions.getDBOptionsFromProps(notInTheJavaApi);
        if (options == null) {
            // The node's own version check misses an old RocksDB that is merged into the application's jar.
            throw new RocksDBException("this RocksDB is too old: use org.rocksdb:rocksdbjni 11.8 or newer");
        }
        return options.setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create)
                .setParanoidChecks(true)
                // Refuses a damaged log, but accepts an incomplete last record. SequenceFile detects a truncated log.
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                // Only one thread writes, that of the Committer.
                .setAllowConcurrentMemtableWrite(false)
                .setDbWriteBufferSize(settings.writeBufferBytes())
                .setMaxTotalWalSize(4 * settings.writeBufferBytes())
                .setMaxOpenFiles(settings.openFilesMax())
                .setStatistics(statistics)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(3);
    }

    private static String nameOf(KeySpace space) {
        return space.name().toLowerCase(Locale.ROOT);
    }

    private ColumnFamilyOptions familyOptions(RocksDbSettings settings, KeySpace space, BloomFilter bloom) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                // The newest format that RocksDB 10.1 can read. If the application's jar bundles that old version, the
                // node may not notice, and the old version must then not mistake the files for damage (ADR 0071).
                .setFormatVersion(6)
                .setBlockCache(cache)
                .setChecksumType(ChecksumType.kXXH3)
                // Keeps indexes and filters in the block cache, so that the cache's size limits them too.
                .setCacheIndexAndFilterBlocks(true)
                // Splits them into blocks of 4 KiB, so that a cache miss costs the same in a file of any size.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
        try {
            // -1 disables a flag on index blocks that RocksDB 10.1 mistakes for damage, even in format 6.
            table.setUniformCvThreshold(-1);
        } catch (NoSuchMethodError e) {
            // An older RocksDB has no such flag.
        }
        ColumnFamilyOptions options = new ColumnFamilyOptions();
        if (space == KeySpace.RECORDS || space == KeySpace.WRITE_IDS) { // frequent lookups by key: use Bloom filters
            table.setFilterPolicy(bloom);
            options.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(WRITE_BUFFER_FILTER_SHARE);
        }
        if (space == KeySpace.RECORDS) {
            // The Reclaimer collects blob garbage. RocksDB's collector would copy the oldest blobs in every compaction.
            options.setEnableBlobFiles(true)
                    .setBlobGarbageCollectionAgeCutoff(1.0 / BlobCollector.INITIAL_STEPS)
                    .setMinBlobSize(BLOB_BYTES_MIN)
                    .setBlobFileSize(Math.min(BLOB_FILE_BYTES, compactionSpaceBytes / 16))
                    .setBlobCompressionType(CompressionType.LZ4_COMPRESSION);
        }
        // A compaction takes whole files, and one from level 0 takes the whole base level, so both must fit too.
        long fileBytes = Math.min(TABLE_FILE_BYTES, compactionSpaceBytes / 8);
        return options.setTableFormatConfig(table)
                .setTargetFileSizeBase(fileBytes)
                .setMaxBytesForLevelBase(4 * fileBytes)
                .setMaxCompactionBytes(Math.min(COMPACTION_BYTES_MAX, compactionSpaceBytes))
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMemtableMaxRangeDeletions(RANGE_DELETIONS_MAX)
                .setWriteBufferSize(settings.writeBufferBytes() / (space == KeySpace.RECORDS ? 2 : 4));
    }

    private <T extends AbstractNativeReference> T closeOnRelease(T reference) {
        owned.push(reference);
        return reference;
    }

    private void release() {
        owned.forEach(AbstractNativeReference::close);
        owned.clear();
    }
}
