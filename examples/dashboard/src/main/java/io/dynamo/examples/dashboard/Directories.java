package io.dynamo.examples.dashboard;

import java.io.File;
import java.nio.file.Path;

/** Deletes directories. */
final class Directories {

    private Directories() {}

    /** Deletes a directory recursively. Missing files are ignored, because several processes may do this at once. */
    static void delete(Path directory) {
        File[] files = directory.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            delete(file.toPath());
        }
        boolean unused = directory.toFile().delete();
    }
}
