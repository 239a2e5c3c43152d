package io.dynamo.storage.rocksdb;

import io.dynamo.spi.KeySpace;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.TickerType;

/** Reads RocksDB's statistics and names them for the node's metrics. */
final class RocksDbStatistics {

    private static final List<TickerType> TICKERS = List.of(
            TickerType.BLOCK_CACHE_HIT,
            TickerType.BLOCK_CACHE_MISS,
            TickerType.BLOOM_FILTER_USEFUL,
            TickerType.MEMTABLE_HIT,
            TickerType.MEMTABLE_MISS,
            TickerType.BYTES_READ,
            TickerType.BYTES_WRITTEN,
            TickerType.WAL_FILE_BYTES,
            TickerType.WAL_FILE_SYNCED,
            TickerType.FLUSH_WRITE_BYTES,
            TickerType.COMPACT_READ_BYTES,
            TickerType.COMPACT_WRITE_BYTES,
            TickerType.STALL_MICROS);

    private static final List<String> SUMMED_PROPERTIES = List.of(
            "cur-size-all-mem-tables",
            "estimate-table-readers-mem",
            "estimate-pending-compaction-bytes",
            "live-sst-files-size",
            "live-blob-file-size",
            "live-blob-file-garbage-size");

    private RocksDbStatistics() {}

    static void read(NativeDatabase database, Map<String, Long> stats) {
        for (TickerType ticker : TICKERS) {
            stats.put(
                    ticker.name().toLowerCase(Locale.ROOT).replace('_', '.'),
                    database.statistics.getTickerCount(ticker));
        }
        for (String name : SUMMED_PROPERTIES) {
            long sum = 0;
            for (KeySpace space : KeySpace.values()) {
                sum += property(database, space, name);
            }
            stats.put(name.replace('-', '.'), sum);
        }
        stats.put("entries.estimated", property(database, KeySpace.RECORDS, "estimate-num-keys"));
        stats.put(
                "bytes",
                Stream.of("live.sst.files.size", "live.blob.file.size", "cur.size.all.mem.tables")
                        .mapToLong(name -> stats.getOrDefault(name, 0L))
                        .sum());
        stats.put("background.errors", orUnknown(database::backgroundErrors));
        stats.put("io.errors", database.ioErrors.get());
        stats.put("block.cache.bytes", database.cache.getUsage());
        stats.put("sequence", database.db().getLatestSequenceNumber());
    }

    private static long property(NativeDatabase database, KeySpace space, String name) {
        return orUnknown(() -> database.db().getLongProperty(database.handle(space), "rocksdb." + name));
    }

    /** Returns -1 for a figure that cannot be read: collecting metrics must never fail. */
    private static long orUnknown(Figure figure) {
        try {
            return figure.read();
        } catch (RocksDBException e) {
            return -1;
        }
    }

    @FunctionalInterface
    private interface Figure {
        long read() throws RocksDBException;
    }
}
