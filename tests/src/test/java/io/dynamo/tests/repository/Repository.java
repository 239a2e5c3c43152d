package io.dynamo.tests.repository;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lists the files of this checkout, without those that a build or a tool has made. */
final class Repository {
    private static final Set<String> SKIPPED =
            Set.of("target", ".git", ".idea", ".vscode", "node_modules", "data", ".cifuzz-corpus");

    private final Path root;

    private Repository(Path root) {
        this.root = root;
    }

    /** Finds the root above the working directory of the test. */
    static Repository find() {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.isRegularFile(at.resolve(".mvn/jvm.config"))) {
                return new Repository(at);
            }
        }
        throw new IllegalStateException(
                "no .mvn/jvm.config above " + Path.of("").toAbsolutePath());
    }

    /** Returns the hand-written files, sorted by name. */
    List<Path> files() {
        List<Path> found = new ArrayList<>();
        addFiles(root, found);
        return found.stream().sorted().toList();
    }

    /** Returns the path of a file relative to the root, with forward slashes. */
    String name(Path file) {
        return root.relativize(file).toString().replace('\\', '/');
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(file.toString(), e);
        }
    }

    private void addFiles(Path directory, List<Path> into) {
        try (var entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (!Files.isDirectory(entry)) {
                    into.add(entry);
                } else if (!SKIPPED.contains(entry.getFileName().toString())) {
                    addFiles(entry, into);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
