package io.dynamo.storage.rocksdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Finds how far the write-ahead log can be replayed, without changing any file. RocksDB's latest sequence number does
 * not show that, because it also counts later changes that a flush has saved for a single column family.
 */
final class LogReplay extends AbstractWalFilter {

    private long lastSequence;

    /** Returns the number of the last change before the first bad record. */
    static long lastSequence(DBOptions options, String directory, List<ColumnFamilyDescriptor> families)
            throws RocksDBException {
        try (LogReplay replay = new LogReplay();
                DBOptions observed = new DBOptions(options).setWalFilter(replay);
                RocksDB trial = RocksDB.openReadOnly(observed, directory, families, new ArrayList<>())) {
            return replay.lastSequence > 0 ? replay.lastSequence : trial.getLatestSequenceNumber();
        }
    }

    @Override
    public LogRecordFoundResult logRecordFound(long log, String file, WriteBatch batch, WriteBatch replacement) {
        try {
            // A batch begins with the number of its first change.
            lastSequence =
                    ByteBuffer.wrap(batch.data()).order(ByteOrder.LITTLE_ENDIAN).getLong() + batch.count() - 1;
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
        return LogRecordFoundResult.CONTINUE_UNCHANGED;
    }

    @Override
    public void columnFamilyLogNumberMap(Map<Integer, Long> logs, Map<String, Integer> ids) {}

    @Override
    public String name() {
        return "replay";
    }
}
