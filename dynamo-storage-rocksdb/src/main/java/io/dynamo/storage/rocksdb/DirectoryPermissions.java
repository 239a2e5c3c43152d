package io.dynamo.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a data directory to other users. RocksDB creates its files as open as the umask allows, so their directories
 * must keep other users out.
 *
 * <p>The group keeps its access to a directory with the setgid bit, which marks it as shared on purpose. Kubernetes sets
 * that bit on a volume with an {@code fsGroup}.
 */
final class DirectoryPermissions {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryPermissions.class);

    private static final Pattern WITH_DATA = Pattern.compile("db|rebuilding|rebuilt|replaced|damaged-.*");
    private static final List<String> WITHOUT_DATA = List.of("locks", "sequence", "lost+found");

    private static final String MODE = "unix:mode";
    private static final int ALL_BITS = 07777;
    private static final int SETGID = 02000;
    private static final int GROUP = 070;
    private static final int OTHERS = 07;

    private DirectoryPermissions() {}

    /** Closes the engine's subdirectories, and the directory itself unless it has other content, as /tmp does. */
    static void restrict(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return; // On Windows, a directory inherits the access control list of its parent.
        }
        List<String> names;
        try (Stream<Path> entries = Files.list(directory)) {
            names = entries.map(entry -> String.valueOf(entry.getFileName())).toList();
        }
        boolean isDedicated =
                names.stream().allMatch(WITH_DATA.asMatchPredicate().or(WITHOUT_DATA::contains));
        boolean isClosed = isDedicated && close(directory);
        for (String name : names) {
            if (WITH_DATA.matcher(name).matches() && !close(directory.resolve(name)) && !isClosed) {
                LOG.warn(
                        "other users may be able to read {}, and this process cannot change its permissions: make the"
                                + " node's user its owner, or restrict it with chmod or mount options",
                        directory.resolve(name));
            }
        }
    }

    /** Returns false if the directory stays open, because another user owns it or the file system has fixed modes. */
    private static boolean close(Path directory) {
        try {
            int mode = (int) Files.getAttribute(directory, MODE) & ALL_BITS;
            int unwanted = (mode & SETGID) == 0 ? GROUP | OTHERS : OTHERS;
            if ((mode & unwanted) != 0) {
                Files.setAttribute(directory, MODE, mode & ~unwanted);
            }
            return ((int) Files.getAttribute(directory, MODE) & unwanted) == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
