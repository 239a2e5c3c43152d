package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.nio.file.Path;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Iterates over a range of keys, on a snapshot taken at its creation. */
final class RocksDbScan implements StorageEngine.Scan {

    private final NativeCallGuard nativeCallGuard;
    private final Path path;
    private final NativeDatabase database;
    // Shared with the engine, which releases the scans that are still open when it closes.
    private final Set<RocksDbScan> open;
    private final @Nullable Slice upperBound;
    private final ReadOptions options;
    private final RocksIterator iterator;
    private final boolean isEmptyRange;
    private boolean released;

    /** Creates the scan. The caller has entered the {@link NativeCallGuard}, which keeps the database from closing. */
    RocksDbScan(
            NativeCallGuard nativeCallGuard,
            Path path,
            Set<RocksDbScan> open,
            NativeDatabase database,
            KeySpace space,
            byte[] from,
            byte @Nullable [] to) {
        this.nativeCallGuard = nativeCallGuard;
        this.path = path;
        this.database = database;
        this.open = open;
        // RocksDB would treat an empty upper bound as no bound, but here it means an empty range.
        isEmptyRange = to != null && to.length == 0;
        upperBound = to == null || isEmptyRange ? null : new Slice(to);
        options = new ReadOptions().setVerifyChecksums(true);
        if (upperBound != null) {
            options.setIterateUpperBound(upperBound);
        }
        iterator = database.db().newIterator(database.handle(space), options);
        iterator.seek(from);
        open.add(this);
    }

    @Override
    public boolean hasNext() {
        enterGuardOrThrow();
        try {
            return isValid();
        } finally {
            nativeCallGuard.exit();
        }
    }

    @Override
    public Map.Entry<byte[], byte[]> next() {
        enterGuardOrThrow();
        try {
            if (!isValid()) {
                throw new NoSuchElementException();
            }
            Map.Entry<byte[], byte[]> entry = Map.entry(iterator.key(), iterator.value());
            iterator.next();
            return entry;
        } finally {
            nativeCallGuard.exit();
        }
    }

    @Override
    public void close() {
        if (nativeCallGuard.enter()) {
            try {
                release();
            } finally {
                nativeCallGuard.exit();
            }
        }
        // If the guard refuses, the engine is closing and releases this scan itself.
    }

    /** Releases the native objects. Called under the guard, or by the engine when no native call is running. */
    void release() {
        if (open.remove(this)) {
            released = true;
            iterator.close();
            options.close();
            if (upperBound != null) {
                upperBound.close();
            }
        }
    }

    private void enterGuardOrThrow() {
        if (!nativeCallGuard.enter()) {
            throw RocksDbErrors.closed(path);
        }
    }

    private boolean isValid() {
        if (released || isEmptyRange) {
            return false;
        }
        if (iterator.isValid()) {
            return true;
        }
        try {
            // An invalid iterator means the end of the range or an unreadable block. The status distinguishes them.
            iterator.status();
        } catch (RocksDBException e) {
            throw database.recordFailure("scan", e);
        }
        return false;
    }
}
