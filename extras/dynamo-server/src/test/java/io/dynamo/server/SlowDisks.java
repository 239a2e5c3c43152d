package io.dynamo.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Delays the syncs of a process, with a preloaded library. Needs Linux and {@code gcc}. */
final class SlowDisks implements Machines {

    private static final Path SOURCE =
            Path.of("src", "test", "resources", "slow-sync.c").toAbsolutePath();

    private final Shell shell;

    SlowDisks(Path directory) {
        shell = new Shell(directory);
        shell.assume("test $(uname) = Linux; gcc --version");
        shell.run("gcc -shared -fPIC -o slow-sync.so '" + SOURCE + "' -ldl");
    }

    @Override
    public List<String> launcher(String name) {
        return List.of("env", "LD_PRELOAD=./slow-sync.so", "SYNC_TIME_FILE=sync-" + name);
    }

    /** Sets how long the syncs of a process take, including those that have begun. */
    void setSyncTime(String name, Duration time) {
        shell.run("echo %d > sync; mv sync sync-%s".formatted(time.toMillis(), name));
    }
}
