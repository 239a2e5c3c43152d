package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores five RocksDB processes from volume snapshots, as recovering.md describes. */
@Tag("nightly")
class SnapshotRestoreIT {

    private static final String[] IDS = {"a", "b", "c", "d", "e"};
    private static final List<String> KEPT = keys("kept-", 100);
    private static final List<String> DELETED = keys("deleted-", 24);

    @TempDir
    Path directory;

    @Test
    void snapshotsFromBeforeAndAfterAPurge_keepAllUnchangedKeys() throws IOException {
        Clocks clocks = new Clocks(directory);
        Stream.of(IDS).forEach(id -> clocks.set(id, Duration.ZERO));
        try (Processes cluster = new Processes(
                directory,
                clocks,
                "request.timeout=5s",
                "cluster.partitions=8",
                "quorum.w=3",
                "tombstones.purge-interval=1s",
                "message.lifetime=5s",
                "anti-entropy.interval=2s")) {
            cluster.bootstrap(IDS);
            cluster.awaitReady();
            Stream.concat(KEPT.stream(), DELETED.stream())
                    .forEach(key -> cluster.client("a").add(key, "book"));
            Stream.of("a", "b", "c", "d").forEach(id -> takeSnapshot(cluster, id));
            deleteAndPurge(cluster.client("e"), clocks);
            takeSnapshot(cluster, "e");
            cluster.kill(IDS);
            for (String id : IDS) {
                Files.move(cluster.data(id), directory.resolve("lost-" + id));
                Files.move(snapshot(id), cluster.data(id));
            }

            cluster.launch("e", "storage.accept-snapshot=true");
            ChildProcess refused = cluster.launch("a");
            refused.awaitOutput("or set storage.accept-snapshot = true");
            refused.stop();

            Stream.of("a", "b", "c", "d").forEach(id -> cluster.launch(id, "storage.accept-snapshot=true"));
            Stream.of(IDS).forEach(cluster::awaitServing);
            cluster.awaitReady();
            assertThat(cluster.process("a").output()).contains("storage.accept-snapshot is set");

            cluster.stop("a");
            cluster.start("a");
            cluster.awaitReady();
            assertThat(KEPT)
                    .allSatisfy(key ->
                            assertThat(cluster.client("a").get(key).items()).containsExactly("book"));
        }
    }

    /** Freezes the process during the copy, because a volume snapshot is atomic. */
    private void takeSnapshot(Processes cluster, String id) {
        cluster.process(id).signal("STOP");
        RefusedNodeIT.copy(cluster.data(id), snapshot(id));
        cluster.process(id).signal("CONT");
    }

    private Path snapshot(String id) {
        return directory.resolve("snapshot-" + id);
    }

    /** Advances the clocks instead of waiting until the tombstones are due. */
    private static void deleteAndPurge(NodeClient client, Clocks clocks) {
        DELETED.forEach(client::delete);
        Stream.of(IDS).forEach(id -> clocks.set(id, Duration.ofMinutes(2)));
        int emptyBytes = contextBytes(client, "never written");
        patiently("the purge").until(() -> DELETED.stream().allMatch(key -> contextBytes(client, key) == emptyBytes));
    }

    private static int contextBytes(NodeClient client, String key) {
        return client.get(key).seen().getContext().size();
    }

    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}
