package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes on RocksDB and gRPC share one core, and purge 100,000 keys without failing a request. */
@Tag("nightly")
class PurgeOnOneCoreIT {

    private static final int KEYS = 100_000;
    private static final Path TASKSET = Path.of("/usr/bin/taskset");

    enum Backlog {
        MASS_EXPIRY,
        BULK_DELETE,
        ABSENT_MEMBER
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(900)
    void backlog_isPurged_andNoRequestFails(Backlog backlog, @TempDir Path directory) throws Exception {
        assumeTrue(Files.isExecutable(TASKSET), "needs taskset");
        List<String> command = new ArrayList<>(List.of(TASKSET.toString(), "-c", firstAllowedCore()));
        command.addAll(ChildProcess.java(List.of(
                "-Xmx2g",
                "-XX:ActiveProcessorCount=2",
                "-cp",
                System.getProperty("java.class.path"),
                PurgeOnOneCoreIT.class.getName(),
                backlog.name(),
                Integer.toString(FreePorts.inARow(3)))));

        try (ChildProcess cluster = new ChildProcess(directory, command)) {
            assertThat(cluster.exitCode(Duration.ofMinutes(14)))
                    .as(cluster::output)
                    .isZero();
            System.out.println(cluster.output());
        }
    }

    private static String firstAllowedCore() throws Exception {
        return Files.readString(Path.of("/proc/self/status")).replaceAll("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
    }

    public static void main(String[] args) throws InterruptedException {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.rocksdb.path", "data")
                .with("transport.type", "grpc")
                .with("transport.grpc.port", args[1]);
        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            create(Backlog.valueOf(args[0]), cluster);
            writeUntilPurged(cluster.node("a"), args[0]);
        }
    }

    private static void create(Backlog backlog, LocalCluster cluster) throws InterruptedException {
        Store<byte[]> sessions = cluster.node("a").store("sessions", Codec.bytes(), Reconciler.siblings());
        byte[] value = new byte[600];
        new SplittableRandom(1).nextBytes(value);
        Stream<Map.Entry<String, byte[]>> entries = IntStream.range(0, KEYS).mapToObj(i -> Map.entry("s" + i, value));
        if (backlog == Backlog.BULK_DELETE) {
            sessions.putAll(entries);
            for (int first = 0; first < KEYS; first += 100) {
                IntStream.range(first, first + 100)
                        .mapToObj(i -> sessions.async().delete("s" + i).toCompletableFuture())
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            return;
        }
        Instant expiry = Instant.now().plusSeconds(60);
        sessions.putAll(entries, Option.expiresAt(expiry));
        if (backlog == Backlog.ABSENT_MEMBER) {
            cluster.kill("c");
            // All tombstones are due when the member returns, and it has yet to expire its own values.
            Thread.sleep(Duration.between(Instant.now(), expiry.plusSeconds(70)).toMillis());
            cluster.restart("c");
        }
    }

    private static void writeUntilPurged(DynamoNode node, String name) throws InterruptedException {
        Store<String> notes = node.store("notes", Codec.utf8(), Reconciler.lastWriteWins());
        long start = System.nanoTime();
        long slowestNanos = 0;
        int puts = 0;
        // Throws at the first failed put.
        for (; puts % 50 != 0 || hasMoreRecordsThan(node, 100); puts++) {
            long before = System.nanoTime();
            notes.put("note-" + puts % 100, "text");
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - before);
            Thread.sleep(100);
        }
        System.out.printf(
                "%s: purged after %d s; the slowest of %d puts took %d ms%n",
                name, (System.nanoTime() - start) / 1_000_000_000, puts, slowestNanos / 1_000_000);
    }

    private static boolean hasMoreRecordsThan(DynamoNode node, int count) {
        try (StorageEngine.Scan scan =
                ((EmbeddedNode) node).core().services().engine().scan(KeySpace.RECORDS, new byte[0], null)) {
            for (int skipped = 0; skipped < count && scan.hasNext(); skipped++) {
                scan.next();
            }
            return scan.hasNext();
        }
    }
}
