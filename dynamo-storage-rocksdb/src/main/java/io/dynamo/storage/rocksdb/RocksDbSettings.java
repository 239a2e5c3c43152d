package io.dynamo.storage.rocksdb;

import io.dynamo.spi.PluginConfig;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * The settings under {@code storage.rocksdb}.
 *
 * @param path the engine's directory; created if it is missing
 * @param blockCacheBytes the size of the cache for blocks, indexes and filters, shared by all key spaces
 * @param writeBufferBytes the memory for writes of all key spaces that are not yet in a table file
 * @param openFilesMax the number of table and blob files that are kept open
 * @param queuedBatchesMax the number of batches that may wait for the committer
 * @param queuedBytesMax the number of bytes that may wait for the committer
 * @param nativeDirectory the directory for the unpacked native library; empty for the system's temporary directory
 */
record RocksDbSettings(
        Path path,
        long blockCacheBytes,
        long writeBufferBytes,
        int openFilesMax,
        int queuedBatchesMax,
        long queuedBytesMax,
        String nativeDirectory) {

    static RocksDbSettings read(PluginConfig config) {
        config.declareBuiltIn("storage.rocksdb");
        return new RocksDbSettings(
                path(config),
                config.bytes("block-cache"),
                config.bytes("write-buffer"),
                config.number("advanced.max-open-files"),
                config.number("advanced.max-queued-batches"),
                config.bytes("advanced.max-queued-bytes"),
                config.text("native-directory"));
    }

    private static Path path(PluginConfig config) {
        String text = config.text("path");
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            config.refuse("path", "the path of a directory");
            return Path.of("");
        }
    }

    /** Returns the same settings for another directory. */
    RocksDbSettings at(Path other) {
        return new RocksDbSettings(
                other,
                blockCacheBytes,
                writeBufferBytes,
                openFilesMax,
                queuedBatchesMax,
                queuedBytesMax,
                nativeDirectory);
    }

    /** Returns the directory of RocksDB's own files, which are kept apart from the sequence file. */
    Path database() {
        return path.resolve("db");
    }

    Path sequenceFile() {
        return path.resolve("sequence");
    }
}
