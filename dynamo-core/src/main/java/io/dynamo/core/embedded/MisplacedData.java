package io.dynamo.core.embedded;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.PluginConfig;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the data that a node would miss, because its path names a directory other than the one that was meant. */
final class MisplacedData {

    static final String PATH = "storage.rocksdb.path";

    private MisplacedData() {}

    /** Returns the problem to report if the configured directory has no data, but another reading of the path has. */
    static Optional<String> find(DynamoConfig config) {
        Setting path = config.settings().get(PATH);
        if (path == null || !config.storageEngine().equals("rocksdb") || hasData(new File(path.text()))) {
            return Optional.empty();
        }
        File directory = new File(path.text()).getAbsoluteFile();
        String problem =
                new PluginConfig("", config.settings()).describe(PATH) + ": " + directory + " has no data, but ";
        return besideFiles(config, path)
                .filter(MisplacedData::hasData)
                .map(other -> problem + other + ", relative to the configuration file, has; set the absolute path of"
                        + " the directory that you mean")
                .findFirst()
                .or(() -> withOuterBlanks(directory)
                        .filter(MisplacedData::hasData)
                        .map(other -> problem + "\"" + other + "\" has; remove the outer blanks from its name")
                        .findFirst());
    }

    /** Resolves a relative path against the loaded file, and against the included file that sets it. */
    private static Stream<File> besideFiles(DynamoConfig config, Setting path) {
        Stream<File> origin = Stream.of(new File(path.origin().replaceFirst(": \\d+$", "")));
        return Stream.concat(config.file().map(Path::toFile).stream(), origin.filter(File::isFile))
                .filter(file -> !new File(path.text()).isAbsolute())
                .map(file -> new File(file.getAbsoluteFile().getParentFile(), path.text()));
    }

    /** Returns the directories whose names differ only in outer blanks, which a setting cannot have. */
    private static Stream<File> withOuterBlanks(File directory) {
        File parent = directory.getParentFile();
        File @Nullable [] siblings = parent == null ? null : parent.listFiles();
        return siblings == null
                ? Stream.empty()
                : Stream.of(siblings).filter(one -> one.getName().strip().equals(directory.getName()));
    }

    /** Looks for the engine's own files, because a mount point or a directory named "data" may hold other things. */
    private static boolean hasData(File directory) {
        return new File(directory, "db/CURRENT").exists() || new File(directory, "sequence").exists();
    }
}
