package io.dynamo.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes the same records unreadable on all replicas, and gets them back with the procedure of recovering.md. */
@Tag("nightly")
class UndoRepairIT {
    private static final List<String> IDS = List.of("a", "b", "c");

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final Map<String, String> expected = new TreeMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void printLog() {
        System.setErr(standardError);
        standardError.print(log.toString(UTF_8));
    }

    @Test
    void damageOnAllReplicas_losesKeys_andTheKeptDatabasesBringThemBack() throws Exception {
        System.setErr(new PrintStream(log, true, UTF_8));
        Path backup = directory.resolve("backup");
        writeTableFiles();
        for (String id : IDS) {
            toggleDamage(directory.resolve(id));
        }

        try (LocalCluster cluster = open(false)) {
            await().atMost(Duration.ofSeconds(30)).untilAsserted(this::assertKeptDirectoriesAreLogged);
            assertThat(contents(cluster)).hasSizeLessThan(expected.size());
            notes(cluster).put("created", "later");
            notes(cluster).put("k0", "later");
            notes(cluster).delete("k1");
        }
        log.reset();
        try (LocalCluster cluster = open(false)) {
            assertKeptDirectoriesAreLogged();
            Backup.of(cluster.node("a")).writeTo(backup);
        }
        for (String id : IDS) {
            toggleDamage(kept(id));
            runDocumentedCommands(id);
        }

        try (LocalCluster cluster = open(true)) {
            assertThat(contents(cluster)).isEqualTo(expected);
            Restore.from(backup).into(cluster.node("a"));
            expected.put("created", "later");
            assertThat(contents(cluster)).isEqualTo(expected);
            Restore.from(backup).allStores().overwrite().into(cluster.node("a"));
            expected.put("k0", "later");
        }
        try (LocalCluster cluster = open(false)) {
            assertThat(contents(cluster)).isEqualTo(expected);
        }
    }

    private void writeTableFiles() {
        long seed = Long.getLong("dynamo.seed", System.nanoTime());
        System.out.println("replay with -Ddynamo.seed=" + seed);
        Random random = new Random(seed);
        for (int i = random.nextInt(200, 600); i >= 0; i--) {
            expected.put("k" + i, new BigInteger(random.nextInt(1_000, 8_000), random).toString(32));
        }
        try (LocalCluster cluster = open(false)) {
            expected.forEach((key, value) -> notes(cluster).put(key, value, Option.w(3)));
        }
        // A start moves the log into table files.
        open(false).close();
    }

    private void assertKeptDirectoriesAreLogged() {
        IDS.forEach(id -> assertThat(log.toString(UTF_8)).contains(kept(id) + " (", " MiB)"));
    }

    private void runDocumentedCommands(String id) throws Exception {
        String commands = Files.readString(Path.of("../../docs/recovering.md"))
                .replaceFirst("(?s).*undo-repair.sh -->\\s*```sh\\s*(.*?)\\s*```.*", "$1");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", commands)
                .directory(directory.resolve(id).toFile());
        shell.environment().put("KEPT", kept(id).getFileName().toString());
        assertThat(shell.start().waitFor()).isZero();
    }

    private Path kept(String id) {
        File[] kept = directory.resolve(id).toFile().listFiles((parent, name) -> name.startsWith("damaged-"));
        assertThat(kept).hasSize(1);
        return kept[0].toPath();
    }

    /** Inverts the first half of the largest table file, so that a second call removes the damage. */
    private static void toggleDamage(Path data) throws IOException {
        Path table = Stream.of(data.resolve("db").toFile().listFiles((parent, name) -> name.endsWith(".sst")))
                .max(Comparator.comparingLong(File::length))
                .orElseThrow()
                .toPath();
        byte[] bytes = Files.readAllBytes(table);
        for (int i = 0; i < bytes.length / 2; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        Files.write(table, bytes);
    }

    private LocalCluster open(boolean acceptsSnapshot) {
        return DynamoNode.local(
                IDS.size(),
                DynamoConfig.empty()
                        .with("cluster.partitions", 16)
                        .with("request.timeout", "10s")
                        .with("storage.accept-snapshot", String.valueOf(acceptsSnapshot))
                        .with("storage.rocksdb.path", directory));
    }

    private static Map<String, String> contents(LocalCluster cluster) {
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        cluster.nodes().stream().allMatch(node -> node.health().ready()));
        return notes(cluster)
                .scan("")
                .collect(Collectors.toMap(
                        entry -> entry.key(), entry -> entry.read().value().orElseThrow()));
    }

    private static Store<String> notes(LocalCluster cluster) {
        return cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
    }
}
