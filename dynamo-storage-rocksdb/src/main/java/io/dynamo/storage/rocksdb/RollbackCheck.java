package io.dynamo.storage.rocksdb;

import io.dynamo.spi.StorageException;
import io.dynamo.storage.rocksdb.SequenceFile.Reading;
import io.dynamo.storage.rocksdb.SequenceFile.State;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/**
 * Detects at open whether the database has lost synced writes (a rollback). The {@link SequenceFile} beside it records
 * how far RocksDB's write-ahead log had been synced, and the recovered log must reach that far. If acknowledged writes
 * are missing, the node must not serve reads until it has copied them from other replicas.
 */
final class RollbackCheck {

    private RollbackCheck() {}

    /** Checks the files before RocksDB opens them, and creates the sequence file of a new engine. */
    static Reading beforeOpen(RocksDbSettings settings) {
        try {
            Files.createDirectories(settings.database());
            DirectoryPermissions.restrict(settings.path());
            Reading reading = SequenceFile.read(settings.sequenceFile());
            boolean databaseExists = !isEmpty(settings.database());
            if (databaseExists && reading.state() == State.MISSING) {
                // Another process may be creating the engine right now, so read the file again.
                reading = SequenceFile.read(settings.sequenceFile());
            }
            if (!databaseExists && reading.state() == State.UNFINISHED) {
                // The database is created after the sequence file is complete, so nothing was ever written here.
                Files.delete(settings.sequenceFile());
                reading = Reading.unusable(State.MISSING);
            }
            if (!databaseExists && reading.state() == State.MISSING) {
                createSequenceFile(settings.path());
                reading = SequenceFile.read(settings.sequenceFile());
            }
            throwIfUntrustworthy(settings, reading);
            WalCheck.run(settings.database());
            return reading;
        } catch (IOException e) {
            throw RocksDbErrors.failed("opening", settings.path(), e);
        }
    }

    /** Creates the sequence file of the engine at a path, and syncs the directories that contain it. */
    private static void createSequenceFile(Path path) throws IOException {
        SequenceFile.create(path.resolve("sequence"), /* sequence= */ 0);
        syncDirectory(path);
        if (path.getParent() != null) {
            syncDirectory(path.getParent());
        }
    }

    /**
     * Compares the sequence file with the log that RocksDB recovered, while RocksDB's lock excludes other processes.
     * Returns a description of the missing writes, or an empty string if there are none.
     */
    static String afterOpen(RocksDbSettings settings, Reading reading, long recoveredSequence) {
        long missing = reading.synced() - recoveredSequence;
        return missing <= 0
                ? ""
                : "the storage at " + settings.path() + " was rolled back: " + missing
                        + " synced changes are missing (the log ends at " + recoveredSequence + ", it had reached "
                        + reading.synced() + ")";
    }

    private static void throwIfUntrustworthy(RocksDbSettings settings, Reading reading) {
        if (reading.state() == State.OTHER_FORMAT) {
            throw new StorageException(
                    "the file 'sequence' in " + settings.path() + " has the format of another version:"
                            + " start the version that wrote it, or use an empty directory",
                    null);
        }
        String problem = null;
        if (reading.state() == State.MISSING || reading.state() == State.UNFINISHED) {
            problem = "its file 'sequence' is missing or incomplete, so the database may have lost writes";
        } else if (reading.state() == State.DAMAGED) {
            problem = "its file 'sequence' is damaged, so the database may have lost writes";
        } else if (reading.last() > 0 && !Files.exists(settings.database().resolve("CURRENT"))) {
            // RocksDB would create a new, empty database in its place.
            problem = "the database is gone or lost its file CURRENT; it had " + reading.last() + " changes";
        }
        if (problem != null) {
            throw StorageException.damage("the storage at " + settings.path() + " cannot be trusted: " + problem, null);
        }
    }

    private static boolean isEmpty(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.findAny().isEmpty();
        }
    }

    static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (java.nio.file.AccessDeniedException e) {
            // Windows cannot open directories, and does not need them to be synced.
            if (!System.getProperty("os.name", "").startsWith("Windows")) {
                throw e;
            }
        }
    }
}
