package io.dynamo.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * Holds a backup until it is complete, in a hidden file that only its owner may read. The writer locks the file, so one
 * without a lock was left by a process that has been killed.
 */
record PartialFile(Path path, FileChannel channel) implements Closeable {
    private static final String PREFIX = ".dynamo-backup-";
    private static final String SUFFIX = ".part";
    // A process must not probe its own files, because closing any channel of a file releases its locks on that file.
    private static final String OWN_PREFIX = PREFIX + UUID.randomUUID() + "-";

    /** Deletes the abandoned files in a directory, and creates a new one. */
    static PartialFile create(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*" + SUFFIX)) {
            files.forEach(PartialFile::deleteIfAbandoned);
        } catch (AccessDeniedException ignored) {
            // A directory may accept files without allowing to list them.
        }
        Path path = Files.createTempFile(directory, OWN_PREFIX, SUFFIX);
        path.toFile().deleteOnExit();
        FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE);
        tryLock(channel);
        return new PartialFile(path, channel);
    }

    private static void deleteIfAbandoned(Path file) {
        if (String.valueOf(file.getFileName()).startsWith(OWN_PREFIX) || !Files.isRegularFile(file)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (tryLock(channel)) {
                Files.delete(file);
            }
        } catch (IOException ignored) {
            // The file belongs to another user, or is already gone. Neither is a reason to take no backup.
        }
    }

    /** Locks a file until its channel is closed. Returns false if it is locked, or its file system has no locks. */
    private static boolean tryLock(FileChannel channel) {
        try {
            return channel.tryLock() != null;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
    }

    /** Deletes the file, unless it has been moved. */
    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(path);
        }
    }
}
