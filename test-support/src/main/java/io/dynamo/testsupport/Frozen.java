package io.dynamo.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the files in {@code src/test/resources/frozen}, which has a folder for each release, named by its version or
 * its commit. Every later build must read them, and unlike {@link Golden} files they are never rewritten.
 */
public final class Frozen {
    private static final Path ROOT = Path.of("src", "test", "resources", "frozen");

    private Frozen() {}

    /** Returns the name of the folders that this build writes: the value of {@code -Dfrozen.name}, or its version. */
    public static String name(String version) {
        return System.getProperty("frozen.name", version);
    }

    /** Returns the folder of a release, which need not exist. */
    public static Path folder(String release) {
        return ROOT.resolve(release);
    }

    /** Returns the folders of all releases. */
    public static List<Path> folders() throws IOException {
        try (Stream<Path> folders = Files.list(ROOT)) {
            return folders.filter(Files::isDirectory).sorted().toList();
        }
    }

    /** Returns the bytes that a file of a release contains in hexadecimal digits. */
    public static byte[] bytes(String release, String name) {
        try {
            return HexFormat.of()
                    .parseHex(Files.readString(folder(release).resolve(name + ".hex"))
                            .strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Packs data directories into a new archive, without RocksDB's diagnostic files, which describe the machine. */
    public static void zip(Path directories, Path archive) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
            copy(directories, zip.getPath("/"));
        }
    }

    /** Unpacks data directories. */
    public static void unzip(Path archive, Path directories) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
            copy(zip.getPath("/"), directories);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.getFileName().toString().matches("LOG.*|OPTIONS.*")) {
                    Path target = to.resolve(from.relativize(file).toString());
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
    }
}
