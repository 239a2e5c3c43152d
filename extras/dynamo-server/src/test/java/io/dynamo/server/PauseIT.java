package io.dynamo.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Freezes processes with SIGSTOP, as a long garbage collection or a suspended machine does. The other nodes keep
 * writing. After each pause, every node finds every acknowledged write.
 */
@Tag("nightly")
class PauseIT {

    private static final String[] IDS = {"a", "b", "c", "d", "e"};

    /** They lie on both sides of each limit: request timeout, write id retention, keepalive and message lifetime. */
    private static final List<Integer> MILLIS = List.of(500, 2_000, 7_000, 12_000, 25_000, 70_000);

    private static final List<List<String>> PAUSED = List.of(List.of("a"), List.of("b", "c"), List.of(IDS));

    @Test
    void fiveProcesses_oneTwoOrAllPaused_loseNothing(@TempDir Path directory) throws InterruptedException {
        try (Processes cluster = new Processes(directory, "request.timeout=5s");
                CartLoad load = new CartLoad(cluster, "paused", Duration.ofMillis(500))) {
            cluster.bootstrap(IDS);
            Stream.of(IDS).forEach(load::through);
            load.awaitMoreThrough(IDS);
            for (int millis : MILLIS) {
                for (List<String> paused : PAUSED) {
                    load.excuse(paused);
                    paused.forEach(id -> cluster.process(id).signal("STOP"));
                    TimeUnit.MILLISECONDS.sleep(millis);
                    load.awaitMoreThrough(
                            Stream.of(IDS).filter(id -> !paused.contains(id)).toArray(String[]::new));
                    paused.forEach(id -> cluster.process(id).signal("CONT"));
                    load.awaitNothingIsLost(paused + " for " + millis + " ms");
                    load.awaitMoreThrough(IDS);
                }
            }
            load.assertRefusedAtMost(0.01);
        }
    }
}
