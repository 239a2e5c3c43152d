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
 * Loads RocksDB's native library, once for each process. RocksDB itself unpacks it into a new file at every start, and
 * a killed process leaves 17 MB on the disk. This class unpacks it to a fixed place for each version, which the next
 * start reuses.
 */
final class NativeLibrary {

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private NativeLibrary() {}

    /**
     * Loads the library unless it is loaded already.
     *
     * <p>Never calls {@code RocksDB.loadLibrary()}: if that fails once, each later call waits forever.
     *
     * @param setting the directory for the unpacked library; empty for the system's temporary directory
     * @throws StorageException if the library cannot be loaded; the next call tries again
     */
    static synchronized void load(String setting) {
        String given = System.getenv("ROCKSDB_SHAREDLIB_DIR");
        String directory = setting.isEmpty() && given != null ? given : setting;
        Path unpacked = unpack(directory);
        try {
            if (unpacked != null) {
                RocksDB.loadLibrary(List.of(unpacked.toString()));
                return;
            }
        } catch (UnsatisfiedLinkError e) {
            if (!directory.isEmpty()) {
                throw refused(unpacked, e);
            }
            // Another class loader may have loaded this file: a copy of it can be loaded.
        }
        loadCopy();
    }

    private static void loadCopy() {
        Path place = null;
        try {
            place = Files.createTempDirectory("dynamo-rocksdbjni-");
            Path library = place.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
            copy(Environment.getJniLibraryFileName("rocksdb"), place, library);
            RocksDB.loadLibrary(List.of(place.toString()));
        } catch (IOException | UnsatisfiedLinkError e) {
            throw refused(place, e);
        } finally {
            delete(place);
        }
    }

    /** Deletes a copy. The library stays loaded. */
    private static void delete(@Nullable Path place) {
        if (place == null) {
            return;
        }
        try (Stream<Path> files = Files.list(place)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(place);
        } catch (IOException e) {
            // Windows locks a loaded library: the JVM deletes it on exit if it can.
            place.toFile().deleteOnExit();
        }
    }

    private static StorageException refused(@Nullable Path place, Throwable cause) {
        return new StorageException(
                "the RocksDB library cannot be loaded from " + place
                        + ": set storage.rocksdb.native-directory to a directory whose file"
                        + " system allows execution (it is not mounted noexec): "
                        + cause.getMessage(),
                cause);
    }

    /** Returns the directory that contains the unpacked library, or null if there is no safe place for it. */
    private static @Nullable Path unpack(String directory) {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try {
            Long checksum = checksum(RocksDB.class.getResourceAsStream("/" + name));
            if (checksum == null) {
                return null;
            }
            Path place = place(directory, Long.toHexString(checksum));
            if (place == null) {
                return null;
            }
            // RocksDB.loadLibrary(paths) looks for the name with "jni" twice.
            Path library = place.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
            if (!checksum.equals(Files.exists(library) ? checksum(Files.newInputStream(library)) : null)) {
                copy(name, place, library);
            }
            return place;
        } catch (IOException | OverlappingFileLockException e) {
            // OverlappingFileLockException: another class loader of this process is unpacking right now.
            if (directory.isEmpty()) {
                return null;
            }
            throw new StorageException(
                    "storage.rocksdb.native-directory = " + directory + " cannot be used, choose another: " + e, e);
        }
    }

    private static @Nullable Path place(String directory, String version) throws IOException {
        String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9]", "_");
        Path parent = Path.of(directory.isEmpty() ? System.getProperty("java.io.tmpdir", ".") : directory);
        Path place =
                parent.toAbsolutePath().resolve(("dynamo-rocksdbjni-" + user + "-" + version).toLowerCase(Locale.ROOT));
        if (!Files.getFileStore(Files.createDirectories(parent)).supportsFileAttributeView("posix")) {
            return Files.createDirectories(place);
        }
        if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
            try {
                Files.createDirectory(place, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
            } catch (IOException e) {
                // Another node may have created it just now; the check below decides.
                if (!Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
                    throw e;
                }
            }
        }
        return isPrivate(place) ? place : null;
    }

    /**
     * Returns whether only the current user can write to the directory. Other users can write to the temporary
     * directory and could plant a library there.
     */
    private static boolean isPrivate(Path place) throws IOException {
        if (!Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        Path probe = Files.createTempFile(place, "owner", ".part");
        try {
            Set<PosixFilePermission> granted =
                    EnumSet.copyOf(Files.getPosixFilePermissions(place, LinkOption.NOFOLLOW_LINKS));
            granted.removeAll(OWNER_ONLY);
            return granted.isEmpty()
                    && Files.getOwner(place, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(probe));
        } finally {
            Files.delete(probe);
        }
    }

    private static void copy(String name, Path place, Path library) throws IOException {
        // The same name for every process, so that the next one overwrites a file that a killed process left
        // incomplete.
        Path part = place.resolve(name + ".part");
        try (FileChannel lock =
                        FileChannel.open(place.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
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
