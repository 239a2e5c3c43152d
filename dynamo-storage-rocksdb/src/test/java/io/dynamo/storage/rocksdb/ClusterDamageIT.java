package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.StorageFailedException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Damages the files of nodes in a cluster: the damage is reported, never served, and repaired. */
class ClusterDamageIT {

    private static final int KEYS = 100;

    @TempDir
    private Path directory;

    @Test
    @Tag("deep")
    void localCluster_reopenedWithoutItsFirstDirectory_isTheSameCluster(@TempDir Path elsewhere) throws IOException {
        String token;
        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            token = cluster.through("a").get("k").context().toToken();
        }
        Files.move(directory.resolve("a"), elsewhere.resolve("a"));

        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            cluster.through("a").put("k", new byte[1], Context.fromToken(token), Option.w(3));
        }
    }

    @Test
    @Tag("deep")
    void flippedBit_isReportedWhileAMemberIsDown_andRepairedWhenItReturns() throws IOException {
        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            cluster.writeEverywhere(KEYS);
            cluster.nodes.kill("b");
            stopAndFlipBit(cluster, "c");
            DynamoNode c = cluster.nodes.restart("c");

            // No request has touched the block.
            await().untilAsserted(() -> assertThat(c.health().problem())
                    .contains("its storage is damaged", ".sst", "as soon as all members are connected"));
            assertThat(cluster.lacking("c")).isPositive();

            cluster.nodes.restart("b");
            cluster.awaitWhole();
        }
    }

    @Test
    @Tag("deep")
    void flippedBit_inABlobFile_isRepaired() throws IOException {
        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            for (int i = 0; i < 10; i++) {
                cluster.write("a", "k" + i, 20_000, 3);
            }
            moveLogToTables(cluster, "c");
            Path blobs = Engines.files(directory.resolve("c"), ".blob").get(0);
            Engines.flipBit(blobs, Files.size(blobs) / 2);

            cluster.nodes.restart("c");

            cluster.awaitWhole();
        }
    }

    @Test
    @Tag("nightly")
    void everyNodeDamagedElsewhere_nothingIsLost() throws IOException {
        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            cluster.writeEverywhere(KEYS);
            List<String> ids = List.of("a", "b", "c");
            ids.forEach(id -> moveLogToTables(cluster, id));
            for (int i = 0; i < ids.size(); i++) {
                Path table = largestTable(ids.get(i));
                Engines.flipBit(table, Files.size(table) * (i + 1) / 4);
            }
            ids.forEach(cluster.nodes::restart);

            cluster.awaitWhole();
        }
    }

    @Test
    @Tag("nightly")
    void onlyCopyDamaged_isReported_andStaysAnError() throws IOException {
        try (NotesCluster cluster = new NotesCluster(directory, 1)) {
            cluster.writeEverywhere(KEYS);
            stopAndFlipBit(cluster, "a");
            cluster.nodes.restart("a");

            await().untilAsserted(
                            () -> assertThat(cluster.nodes.node("a").health().problem())
                                    .contains("its storage is damaged", "no other copy"));
            assertThat(cluster.nodes.node("a").health().ready()).isFalse();
            assertThatThrownBy(() -> cluster.assertReads("a", 1)).isInstanceOf(DynamoException.class);
        }
    }

    @Test
    @Tag("nightly")
    void damageDuringAJoin_doesNotBlockIt() throws IOException {
        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            cluster.writeEverywhere(KEYS);
            moveLogToTables(cluster, "c");
            cluster.nodes.restart("c");
            Path table = largestTable("c");
            Engines.flipBit(table, Files.size(table) / 2);

            cluster.nodes.add();
            // The join may copy from a and b only. These reads make c find the damage while it runs.
            var unused = cluster.lacking("c");

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.nodes.nodes().stream()
                            .allMatch(node -> node.health().ready()));
            cluster.assertReads("d", 3);
        }
    }

    /** After each fault, node c is read with R = 1, so that no other replica hides a wrong or an old answer. */
    @Test
    @Tag("nightly")
    @Timeout(3_600)
    void randomFaults_noWrongRead_andEveryRecordComesBack() throws IOException {
        long seed = Long.getLong("dynamo.seed", System.nanoTime());
        System.out.println("ClusterDamageIT: replay with -Ddynamo.seed=" + seed);
        Random random = new Random(seed);
        Map<String, Integer> outcomes = new TreeMap<>();
        long reads = 0;
        try (NotesCluster cluster = new NotesCluster(directory, 3)) {
            cluster.writeEverywhere(KEYS);
            for (int fault = Integer.getInteger("dynamo.faults", 50); fault > 0; fault--) {
                cluster.writeEverywhere(1 + random.nextInt(KEYS / 4));
                cluster.nodes.kill("c");
                if (Engines.files(directory.resolve("c"), ".sst").isEmpty()) {
                    moveLogToTables(cluster, "c");
                }
                String kind = damage(random);
                outcomes.merge(kind + (restartOrReplace(cluster) ? ": started" : ": refused"), 1, Integer::sum);
                reads += cluster.assertReads("c", 1);
                cluster.awaitWhole();
            }
        }
        System.out.println("ClusterDamageIT: " + reads + " reads, 0 wrong, 0 lost; " + outcomes);
    }

    /** Returns whether c has started on its directory. If not, does what the error says. */
    private boolean restartOrReplace(NotesCluster cluster) throws IOException {
        try {
            cluster.nodes.restart("c");
            return true;
        } catch (StorageFailedException refused) {
            assertThat(refused).hasMessageContaining("move the data directory away");
            Files.move(
                    directory.resolve("c"),
                    Files.createTempDirectory(directory, "refused").resolve("c"));
            cluster.nodes.restart("c");
            return false;
        }
    }

    /** Damages a random file of c, half of the time in its largest table, and returns the kinds of file and fault. */
    private String damage(Random random) throws IOException {
        List<Path> files = new ArrayList<>(Engines.files(directory.resolve("c"), ""));
        files.removeIf(file -> file.toFile().length() == 0 || !name(file).matches("sst|log|MANIFEST|CURRENT"));
        files.add(directory.resolve("c/sequence"));
        Path file = random.nextBoolean() ? largestTable("c") : files.get(random.nextInt(files.size()));
        long at = random.nextLong(Files.size(file));
        String fault = List.of("flipped", "flipped", "flipped", "zeroed", "zeroed", "cut", "deleted")
                .get(random.nextInt(7));
        System.out.println("ClusterDamageIT: " + file + " " + fault + " at " + at + " of " + Files.size(file));
        switch (fault) {
            case "flipped" -> Engines.flipBit(file, at);
            case "zeroed" -> zeroSector(file, at);
            case "cut" -> Engines.cut(file, at);
            default -> Files.delete(file);
        }
        return name(file) + " " + fault;
    }

    private static String name(Path file) {
        return file.getFileName().toString().replaceAll("[^a-zA-Z]", "");
    }

    private static void zeroSector(Path file, long at) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at - at % 512);
            open.write(new byte[(int) Math.min(512, open.length() - open.getFilePointer())]);
        }
    }

    private void stopAndFlipBit(NotesCluster cluster, String id) throws IOException {
        moveLogToTables(cluster, id);
        Path table = largestTable(id);
        Engines.flipBit(table, Files.size(table) / 2);
    }

    /** Stops a node and opens its engine once, as RocksDB writes the recovered log to table files. */
    private void moveLogToTables(NotesCluster cluster, String id) {
        cluster.nodes.kill(id);
        Engines.open(directory.resolve(id)).close();
    }

    private Path largestTable(String id) throws IOException {
        return Collections.max(
                Engines.files(directory.resolve(id), ".sst"),
                Comparator.comparingLong(file -> file.toFile().length()));
    }
}
