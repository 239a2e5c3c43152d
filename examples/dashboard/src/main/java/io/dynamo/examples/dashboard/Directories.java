package io.dynamo.examples.dashboard;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Creates and deletes the temporary directories of clusters. */
final class Directories {

    private static final List<Path> CREATED = new CopyOnWriteArrayList<>();

    private Directories() {}

    static Path createTemporary() {
        try {
            Path directory = Files.createTempDirectory("dynamo-dashboard-");
            CREATED.add(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory: " + e, e);
        }
    }

    /** Deletes the directories of clusters that have failed to start, or to close in time. */
    static void deleteRemaining() {
        CREATED.forEach(Directories::delete);
    }

    /** Deletes a directory recursively. Missing files are ignored, because several processes may do this at once. */
    static void delete(Path directory) {
        File[] files = directory.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            delete(file.toPath());
        }
        boolean unused = directory.toFile().delete();
    }
}
