package io.dynamo.storage.rocksdb;

import io.dynamo.spi.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library, once per process. RocksDB's own loader unpacks it into a new file at every start, so
 * each killed process leaves 17 MB on the disk. This class unpacks it into a fixed directory per user and version,
 * which the next start reuses. If that directory is not safe to use, it loads a temporary copy instead.
 */
final class NativeLibrary {

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private NativeLibrary() {}

    /**
     * Loads the library unless it is loaded already.
     *
     * <p>Avoids {@code RocksDB.loadLibrary()} without arguments: if that fails once, each later call waits forever.
     *
     * @param configured the directory for the unpacked library; if empty, {@code ROCKSDB_SHAREDLIB_DIR} or else the
     *     system's temporary directory
     * @throws StorageException if the library cannot be loaded; the next call tries again
     */
    static synchronized void load(String configured) {
        String fromEnvironment = System.getenv("ROCKSDB_SHAREDLIB_DIR");
        String directory = configured.isEmpty() && fromEnvironment != null ? fromEnvironment : configured;
        Path unpacked = unpack(directory);
        try {
            if (unpacked != null) {
                RocksDB.loadLibrary(List.of(unpacked.toString()));
                return;
            }
        } catch (UnsatisfiedLinkError e) {
            if (!directory.isEmpty()) {
                throw loadFailure(unpacked, e);
            }
            // Another class loader may have loaded this file. The JVM loads a file only once, so try a copy.
        }
        loadCopy();
    }

    private static void loadCopy() {
        Path libraryDir = null;
        try {
            libraryDir = Files.createTempDirectory("dynamo-rocksdbjni-");
            Path library = libraryDir.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
            extract(Environment.getJniLibraryFileName("rocksdb"), libraryDir, library);
            RocksDB.loadLibrary(List.of(libraryDir.toString()));
        } catch (IOException | UnsatisfiedLinkError e) {
            throw loadFailure(libraryDir, e);
        } finally {
            delete(libraryDir);
        }
    }

    /** Deletes the directory of a temporary copy. The library stays loaded. */
    private static void delete(@Nullable Path libraryDir) {
        if (libraryDir == null) {
            return;
        }
        try (Stream<Path> files = Files.list(libraryDir)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(libraryDir);
        } catch (IOException e) {
            // Windows locks a loaded library: the JVM deletes it on exit if it can.
            libraryDir.toFile().deleteOnExit();
        }
    }

    private static StorageException loadFailure(@Nullable Path libraryDir, Throwable cause) {
        return new StorageException(
                "the RocksDB library cannot be loaded: " + cause.getMessage()
                        + ". If a system library such as libstdc++ is missing, install it. If " + libraryDir
                        + " is mounted noexec, set storage.rocksdb.native-directory to a directory that is not",
                cause);
    }

    /** Unpacks the library unless an intact copy exists. Returns its directory, or null to use a temporary copy. */
    private static @Nullable Path unpack(String directory) {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try {
            Long checksum = checksum(RocksDB.class.getResourceAsStream("/" + name));
            if (checksum == null) {
                return null;
            }
            Path libraryDir = createLibraryDirectory(directory, Long.toHexString(checksum));
            if (libraryDir == null) {
                return null;
            }
            // RocksDB.loadLibrary(paths) expects "jni" twice in the file name, as in librocksdbjnijni-linux64.so.
            Path library = libraryDir.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
            if (!checksum.equals(Files.exists(library) ? checksum(Files.newInputStream(library)) : null)) {
                extract(name, libraryDir, library);
            }
            return libraryDir;
        } catch (IOException | OverlappingFileLockException e) {
            // OverlappingFileLockException: another class loader of this process is unpacking right now.
            if (directory.isEmpty()) {
                return null;
            }
            throw new StorageException(
                    "storage.rocksdb.native-directory = " + directory + " cannot be used, choose another: " + e, e);
        }
    }

    /** Creates the directory for a version of the library. Returns null if other users have access to it. */
    private static @Nullable Path createLibraryDirectory(String directory, String version) throws IOException {
        String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9]", "_");
        Path parent = Path.of(directory.isEmpty() ? System.getProperty("java.io.tmpdir", ".") : directory);
        Path libraryDir =
                parent.toAbsolutePath().resolve(("dynamo-rocksdbjni-" + user + "-" + version).toLowerCase(Locale.ROOT));
        if (!Files.getFileStore(Files.createDirectories(parent)).supportsFileAttributeView("posix")) {
            return Files.createDirectories(libraryDir);
        }
        if (!Files.exists(libraryDir, LinkOption.NOFOLLOW_LINKS)) {
            try {
                Files.createDirectory(libraryDir, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
            } catch (IOException e) {
                // Another node may have created it just now; the check below decides.
                if (!Files.isDirectory(libraryDir, LinkOption.NOFOLLOW_LINKS)) {
                    throw e;
                }
            }
        }
        return isPrivate(libraryDir) ? libraryDir : null;
    }

    /**
     * Returns whether only the current user can write to the directory. Other users can write to the temporary
     * directory and could plant a library there.
     */
    private static boolean isPrivate(Path libraryDir) throws IOException {
        if (!Files.isDirectory(libraryDir, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        Path probe = Files.createTempFile(libraryDir, "owner", ".part"); // its owner is the current user
        try {
            Set<PosixFilePermission> granted =
                    EnumSet.copyOf(Files.getPosixFilePermissions(libraryDir, LinkOption.NOFOLLOW_LINKS));
            granted.removeAll(OWNER_ONLY);
            return granted.isEmpty()
                    && Files.getOwner(libraryDir, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(probe));
        } finally {
            Files.delete(probe);
        }
    }

    /** Copies the library from the jar, atomically and under a file lock that excludes other processes. */
    private static void extract(String name, Path libraryDir, Path library) throws IOException {
        // Every process uses the same temporary name, so an incomplete file left by a killed process is overwritten.
        Path part = libraryDir.resolve(name + ".part");
        try (FileChannel lock = FileChannel.open(
                        libraryDir.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                InputStream in = RocksDB.class.getResourceAsStream("/" + name)) {
            lock.lock();
            if (in != null) {
                Files.copy(in, part, StandardCopyOption.REPLACE_EXISTING);
                Files.move(part, library, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static @Nullable Long checksum(@Nullable InputStream in) throws IOException {
        if (in == null) {
            return null;
        }
        try (CheckedInputStream checked = new CheckedInputStream(in, new CRC32C())) {
            checked.transferTo(OutputStream.nullOutputStream());
            return checked.getChecksum().getValue();
        }
    }
}
