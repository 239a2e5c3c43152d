package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Watches the system calls of three nodes with {@code strace}. Before a client gets an acknowledgement, W nodes must
 * have written its value to a log file, and finished a sync of that file.
 */
@Tag("nightly")
class SyncBeforeAcknowledgementIT {

    private static final String[] IDS = {"a", "b", "c"};
    private static final int W = 2;
    private static final String STRACE =
            "strace -D -ff --seccomp-bpf -ttt -T -y -s 1000000 -e trace=write,fsync,fdatasync -e status=successful -o trace-";
    private static final Pattern CALL =
            Pattern.compile("(?<began>[\\d.]+) (?<name>\\w+)\\(\\d+<(?<file>[^>]+\\.log)>.* <(?<took>[\\d.]+)>");
    private static final Pattern KEY = Pattern.compile("traced-\\d{7}");

    @TempDir
    private Path directory;

    @Test
    void syncedWrites_whenAcknowledged_areSyncedOnWNodes() throws IOException {
        assertThat(acknowledgedTooEarly(10_000, "sync")).isEmpty();
    }

    /** The control: it shows that the check sees an early acknowledgement. */
    @Test
    void bufferedWrites_whenAcknowledged_areNotSynced() throws IOException {
        assertThat(acknowledgedTooEarly(500, "buffered")).isNotEmpty();
    }

    private List<String> acknowledgedTooEarly(int writes, String durability) throws IOException {
        Map<String, Instant> acknowledged = writeTraced(writes, durability);
        List<Map<String, Instant>> nodes = new ArrayList<>();
        for (String id : IDS) {
            nodes.add(syncedBy(id));
        }
        List<String> early = acknowledged.keySet().stream()
                .filter(key -> nodes.stream()
                                .filter(synced ->
                                        synced.getOrDefault(key, Instant.MAX).isBefore(acknowledged.get(key)))
                                .count()
                        < W)
                .toList();
        System.out.println(durability + ": " + acknowledged.size() + " acknowledged, " + early.size() + " too early");
        return early;
    }

    private Map<String, Instant> writeTraced(int writes, String durability) {
        new Shell(directory).assume(STRACE + "probe true");
        Machines traced = id -> List.of((STRACE + id).split(" "));
        try (Processes cluster =
                new Processes(directory, traced, "stores.carts.durability=" + durability, "request.timeout=10s")) {
            cluster.bootstrap(IDS);
            try (InsertLoad load = new InsertLoad(cluster, "traced-")) {
                load.awaitAcknowledged(writes);
                load.stop();
                Stream.of(IDS).forEach(cluster::stop);
                return load.acknowledged();
            }
        }
    }

    /** Returns when a node first had each key on its disk. Each thread has its own trace; one thread writes and syncs. */
    private Map<String, Instant> syncedBy(String id) throws IOException {
        Map<String, Instant> synced = new HashMap<>();
        try (DirectoryStream<Path> traces = Files.newDirectoryStream(directory, "trace-" + id + ".*")) {
            for (Path trace : traces) {
                read(Files.readAllLines(trace), synced);
            }
        }
        return synced;
    }

    private static void read(List<String> trace, Map<String, Instant> synced) {
        Map<String, List<String>> unsyncedByFile = new HashMap<>();
        trace.stream().map(CALL::matcher).filter(Matcher::matches).forEach(call -> {
            List<String> unsynced = unsyncedByFile.computeIfAbsent(call.group("file"), file -> new ArrayList<>());
            if (call.group("name").equals("write")) {
                KEY.matcher(call.group()).results().map(MatchResult::group).forEach(unsynced::add);
            } else {
                Instant ended = Instant.EPOCH.plusNanos(nanos(call.group("began")) + nanos(call.group("took")));
                unsynced.forEach(key -> synced.putIfAbsent(key, ended));
                unsynced.clear();
            }
        });
    }

    private static long nanos(String seconds) {
        return new BigDecimal(seconds).movePointRight(9).longValueExact();
    }
}
