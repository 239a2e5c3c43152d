package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.ContinuousIntegration;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fails system calls with EIO. Each scenario runs in its own process, which preloads {@code io-errors.c}. */
@Tag("nightly")
@Timeout(120)
class IoErrorsIT {

    private static final int KEYS = 300;
    private static final List<String> IDS = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    @Test
    void readErrors_onAllNodes_loseNothing() throws Exception {
        run(Scenario.PASSING);
    }

    @Test
    void readErrors_atOpen_inTheScrubber_andInARebuild_areNotDamage() throws Exception {
        run(Scenario.REBUILD);
    }

    @Test
    void readError_inACompaction_asksForARestart() throws Exception {
        run(Scenario.COMPACTION);
    }

    @Test
    void badSector_isReported_andAnEmptyDirectoryCuresIt() throws Exception {
        assertThat(run(Scenario.BAD_SECTOR)).contains("see \"I/O errors\" in recovering.md");
    }

    @Test
    void failedSync_onAllNodes_asksForARestart() throws Exception {
        run(Scenario.SYNC);
    }

    private String run(Scenario scenario) throws Exception {
        Path source = directory.resolve("io-errors.c");
        Path library = directory.resolve("io-errors.so");
        try (InputStream text = Objects.requireNonNull(getClass().getResourceAsStream("/io-errors.c"))) {
            Files.copy(text, source);
        }
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs LD_PRELOAD and /proc");
        ContinuousIntegration.require("gcc");
        assertThat(Engines.run("gcc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl"))
                .isTrue();
        List<String> command = new ArrayList<>(List.of("env", "LD_PRELOAD=" + library));
        command.addAll(ChildProcess.java(List.of(
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                Scenario.class.getName(),
                scenario.name())));
        try (ChildProcess child = new ChildProcess(directory, command)) {
            assertThat(child.exitCode()).as(child::output).isZero();
            return child.output();
        }
    }

    enum Scenario {
        PASSING,
        REBUILD,
        COMPACTION,
        BAD_SECTOR,
        SYNC;

        private static final Path DATA = Path.of("data").toAbsolutePath();
        private static final Path READ_FAULT = Path.of("pread");
        private static final Path SYNC_FAULT = Path.of("sync");

        public static void main(String[] args) throws IOException {
            Awaitility.setDefaultTimeout(Duration.ofSeconds(20));
            Scenario scenario = valueOf(args[0]);
            if (scenario == REBUILD) {
                scrub();
                rebuild();
                return;
            }
            try (NotesCluster cluster = new NotesCluster(DATA, IDS.size())) {
                cluster.writeEverywhere(KEYS);
                restartAll(cluster); // moves the records from the log into table files
                await().until(() -> cluster.nodes.nodes().stream()
                        .allMatch(node -> node.health().ready()));
                switch (scenario) {
                    case PASSING -> passing(cluster);
                    case COMPACTION -> compaction(cluster);
                    case BAD_SECTOR -> badSector(cluster);
                    default -> sync(cluster);
                }
                cluster.awaitWhole();
                for (String id : IDS) {
                    assertThat(DATA.resolve(id)).isDirectoryNotContaining("glob:**/damaged-*");
                }
            }
        }

        private static void passing(NotesCluster cluster) throws IOException {
            Files.writeString(READ_FAULT, "*.sst");
            int failed = 0;
            for (int i = 0; i < 10 * KEYS; i++) {
                try {
                    assertThat(cluster.through(IDS.get(i % 3))
                                    .get("k" + i % KEYS)
                                    .siblings())
                            .hasSize(1);
                } catch (DynamoException e) {
                    failed++;
                }
            }
            assertThat(failed).isPositive();
            // Background work may have cached the digests before the fault. A listing is never partial.
            assertThat(CompletableFuture.supplyAsync(
                            () -> cluster.through("a").keys().count(), Runnable::run))
                    .satisfiesAnyOf(
                            count -> assertThat(count).isCompletedWithValue((long) KEYS),
                            count -> assertThatThrownBy(count::join).hasCauseInstanceOf(DynamoException.class));
            Files.delete(READ_FAULT);
        }

        private static void compaction(NotesCluster cluster) throws IOException {
            Files.writeString(READ_FAULT, largestTable("c").toString());
            DynamoNode c = cluster.nodes.node("c");
            for (int i = 0; c.health().live(); i++) {
                assertThat(i).as("writes until a compaction fails").isLessThan(3_000);
                cluster.write("a", "new" + i, 4_000, 2);
            }
            assertThat(c.health().problem()).contains("pread", "recovering.md");
            Files.delete(READ_FAULT);
            cluster.nodes.kill("c");
            cluster.nodes.restart("c");
        }

        /** Follows "I/O errors" in recovering.md. */
        private static void badSector(NotesCluster cluster) throws IOException {
            Files.writeString(READ_FAULT, largestTable("c").toString());
            assertThat(cluster.lacking("c")).isPositive();
            IDS.forEach(id -> cluster.assertReads(id, 2));
            cluster.assertReads("c", 1);
            for (int i = 0; i < KEYS; i += 10) {
                cluster.write("a", "k" + i, 400, 2);
            }
            assertThat(((EmbeddedNode) cluster.nodes.node("c")).storageStats().get("io.errors"))
                    .isPositive();

            cluster.nodes.kill("c");
            Files.move(DATA.resolve("c"), Path.of("bad-disk"));
            Files.delete(READ_FAULT);
            cluster.nodes.restart("c");
        }

        private static void sync(NotesCluster cluster) throws IOException {
            // The three places that sync: a commit, the sequence file, and a flush.
            for (String files : List.of("*.log", "*/sequence", "*.sst")) {
                Files.writeString(SYNC_FAULT, files);
                await().pollInterval(Duration.ofMillis(1)).until(() -> {
                    try {
                        cluster.write("a", "other" + System.nanoTime(), 7_000, 3);
                    } catch (DynamoException expected) {
                        // The health checks below show that the fault has hit.
                    }
                    return cluster.nodes.nodes().stream()
                            .anyMatch(node -> !node.health().live());
                });
                Files.delete(SYNC_FAULT);
                for (DynamoNode node : cluster.nodes.nodes()) {
                    await().until(() -> !node.health().live() || isWritable(node));
                }
                restartAll(cluster);
            }
        }

        private static boolean isWritable(DynamoNode node) {
            return Objects.equals(((EmbeddedNode) node).storageStats().get("failed"), 0L);
        }

        private static void scrub() throws IOException {
            Path path = Path.of("scrubbed").toAbsolutePath();
            byte[] key = Engines.bytes("k");
            byte[] blob = new byte[10_000];
            try (StorageEngine engine = Engines.open(path)) {
                Engines.write(engine, new WriteBatch().put(KeySpace.RECORDS, key, blob), Durability.SYNC);
            }
            Engines.open(path).close();
            Files.writeString(READ_FAULT, "*.blob");
            CompletableFuture<StorageException> damage = new CompletableFuture<>();
            try (StorageEngine engine = Engines.open(path)) {
                engine.onDamage(damage::complete);
                await().until(() -> engine.statistics().getOrDefault("io.errors", 0L) > 0);
                Files.delete(READ_FAULT);
                assertThat(engine.get(KeySpace.RECORDS, key)).isEqualTo(blob);
            }
            assertThat(damage).isNotDone();
        }

        private static void rebuild() throws IOException {
            byte[] key = Engines.bytes("k");
            try (StorageEngine engine = Engines.open(DATA)) {
                Engines.write(engine, new WriteBatch().put(KeySpace.RECORDS, key, key), Durability.SYNC);
            }
            for (int open = 0; open < 2; open++) { // first with the record in the log, and then in a table file
                Files.writeString(READ_FAULT, "*.sst");
                assertThatThrownBy(() -> {
                            try (StorageEngine engine = Engines.open(DATA)) {
                                engine.get(KeySpace.RECORDS, key);
                            }
                        })
                        .isInstanceOfSatisfying(
                                StorageException.class,
                                e -> assertThat(e.isDamage()).as(e.getMessage()).isFalse());
                Files.delete(READ_FAULT);
                Engines.open(DATA).close();
            }
            try (StorageEngine engine = Engines.open(DATA)) {
                Files.writeString(READ_FAULT, "*.sst");
                assertThat(rebuild(engine, key, () -> engine.get(KeySpace.RECORDS, key)))
                        .as("a failure while the old database is read")
                        .isNotNull();
                assertThat(DATA).isDirectoryNotContaining("glob:**/damaged-*");
                assertThat(rebuild(engine, key, () -> {}))
                        .as("a failure while the new database is opened")
                        .isNotNull();
                Files.delete(READ_FAULT);
                assertThat(rebuild(engine, key, () -> engine.get(KeySpace.RECORDS, key)))
                        .isNull();
                assertThat(engine.get(KeySpace.RECORDS, key)).isEqualTo(key);
            }
        }

        private static @Nullable StorageException rebuild(StorageEngine engine, byte[] key, Runnable read) {
            CompletableFuture<@Nullable StorageException> done = new CompletableFuture<>();
            engine.rebuild(
                    sink -> {
                        read.run();
                        sink.put(KeySpace.RECORDS, key, key);
                    },
                    done::complete);
            return done.join();
        }

        private static void restartAll(NotesCluster cluster) {
            IDS.forEach(cluster.nodes::kill);
            IDS.forEach(cluster.nodes::restart);
        }

        private static Path largestTable(String id) throws IOException {
            return Collections.max(
                    Engines.files(DATA.resolve(id), ".sst"),
                    Comparator.comparingLong(file -> file.toFile().length()));
        }
    }
}
