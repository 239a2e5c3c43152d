package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real processes that have lost acknowledged data. A node must not report lost keys as "not found", and must not
 * start if it cannot tell what is missing.
 */
@Tag("nightly")
class RefusedNodeIT {

    private static final int ADDS = 20;

    private static Processes cluster;
    private final Set<String> items = new TreeSet<>();
    private String cart;

    @BeforeAll
    static void bootstrap(@TempDir Path directory) {
        cluster = new Processes(directory, "request.timeout=5s");
        cluster.bootstrap("a", "b", "c");
    }

    @BeforeEach
    void fillACartAndKillOne(TestInfo test) {
        cluster.awaitReady();
        cart = test.getTestMethod().orElseThrow().getName();
        for (int i = 0; i < ADDS; i++) {
            add("a", "item" + i);
        }
        cluster.kill("b");
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    /** The id stays taken while the killed process may still be alive. */
    @Test
    void wipedNode_rejoins_andRecoversItsData() throws IOException {
        delete(cluster.data("b"));

        assertThat(startAndServeAll()).contains("data was lost");
    }

    @Test
    void truncatedLog_nodeReportsTheLoss_andRecoversItsData() throws IOException {
        Path log = lastLog();
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() / 2);
        }
        assertThat(startAndServeAll()).contains("was rolled back", "synced changes are missing");
    }

    /** Without the sequence file the node cannot tell which writes are missing. */
    @Test
    void missingSequenceFile_nodeDoesNotServeUntilItIsRestored(@TempDir Path elsewhere) throws IOException {
        Path file = cluster.data("b").resolve("sequence");
        Path moved = Files.move(file, elsewhere.resolve("sequence"));

        ChildProcess refused = cluster.launch("b");

        assertThat(refused.exitCode()).as(refused::output).isEqualTo(1);
        assertThat(refused.output()).contains("cannot be trusted").doesNotContain("\tat ");
        Files.move(moved, file);
        startAndServeAll();
    }

    /** The copy alone looks valid: only the other nodes know that it is outdated. */
    @Test
    void restoredDirectory_nodeRecoversTheMissingData(@TempDir Path elsewhere) throws IOException {
        Path copy = elsewhere.resolve("copy");
        copy(cluster.data("b"), copy);
        cluster.start("b");
        add("b", "late");
        cluster.kill("b");
        delete(cluster.data("b"));
        copy(copy, cluster.data("b"));

        assertThat(startAndServeAll()).contains("restored from an old copy");
    }

    private void add(String id, String item) {
        cluster.client(id).add(cart, item);
        items.add(item);
    }

    /** Returns the log of b. */
    private String startAndServeAll() {
        cluster.start("b");
        assertThat(cluster.client("b").get(cart).items()).isEqualTo(items);
        return cluster.process("b").output();
    }

    static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private Path lastLog() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.data("b"))) {
            List<Path> logs = files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
            return logs.get(logs.size() - 1);
        }
    }
}
