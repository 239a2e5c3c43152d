package io.dynamo.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Gives each process a wall clock of its own, with libfaketime. Monotonic clocks stay right, as in a real jump. */
final class Clocks implements Machines {

    // The dynamic linker expands $LIB.
    private static final String PRELOAD = "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1";

    private final Shell shell;

    Clocks(Path directory) {
        shell = new Shell(directory);
        shell.assume("test $(env '" + PRELOAD + "' FAKETIME='2007-10-14 00:00:00' date +%Y) = 2007");
    }

    @Override
    public List<String> launcher(String name) {
        return List.of(
                "env",
                PRELOAD,
                "FAKETIME_TIMESTAMP_FILE=clock-" + name,
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // Without this, the timed waits of a JVM return at once.
                "FAKETIME_FORCE_MONOTONIC_FIX=0");
    }

    /** Sets how far the clock of a process is ahead. The process notices within two seconds. */
    void set(String name, Duration ahead) {
        shell.run("echo %+d > clock; mv clock clock-%s".formatted(ahead.toSeconds(), name));
    }
}
