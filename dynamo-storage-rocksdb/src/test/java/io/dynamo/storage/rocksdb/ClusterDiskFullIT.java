package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.api.DynamoException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the disks of a cluster, using small file systems. Needs the permission to mount them. */
@Tag("nightly")
class ClusterDiskFullIT {

    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int VALUE_BYTES = 4_096;
    private static final int WRITES = 600;

    @TempDir
    private Path directory;

    private int keys;

    @BeforeEach
    void mount() throws Exception {
        for (String node : NODES) {
            Path disk = Files.createDirectory(directory.resolve(node));
            assumeTrue(
                    Engines.run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()),
                    "this user may not mount a file system");
        }
    }

    @AfterEach
    void unmount() throws InterruptedException {
        for (String node : NODES) {
            Engines.run("umount", "-l", directory.resolve(node).toString());
        }
    }

    @Test
    void oneDiskFull_allServed_thenAllFull_writesRefused_nothingLost() throws IOException {
        try (NotesCluster cluster = new NotesCluster(directory, NODES.size())) {
            fill("c");
            for (int i = 0; i < WRITES; i++) {
                write(cluster);
            }
            assertThat(cluster.nodes.node("c").health().problem()).contains("the disk is full");
            NODES.forEach(node -> cluster.assertReads(node, 2));

            fill("a");
            fill("b");
            int refused = 0;
            long slowestNanos = 0;
            for (int i = 0; i < WRITES; i++) {
                long startNanos = System.nanoTime();
                try {
                    write(cluster);
                } catch (DynamoException e) {
                    refused++;
                    slowestNanos = Math.max(slowestNanos, System.nanoTime() - startNanos);
                }
            }
            assertThat(refused).isPositive();
            NODES.forEach(node -> cluster.assertReads(node, 2));

            for (String node : NODES) {
                Files.delete(directory.resolve(node).resolve("ballast"));
                cluster.nodes.kill(node);
                cluster.nodes.restart(node);
            }
            write(cluster);
            int acknowledged = cluster.assertReads("c", 3);
            cluster.awaitWhole();
            System.out.println("ClusterDiskFullIT: " + acknowledged + " acknowledged, 0 lost; " + refused
                    + " refused, the slowest after " + slowestNanos / 1_000_000 + " ms");
        }
    }

    private void write(NotesCluster cluster) {
        keys++;
        cluster.write(NODES.get(keys % NODES.size()), "k" + keys, VALUE_BYTES, 2);
    }

    private void fill(String node) throws IOException {
        Path disk = directory.resolve(node);
        assertThatThrownBy(() -> Files.write(disk.resolve("ballast"), new byte[64 << 20]))
                .isInstanceOf(IOException.class);
    }
}
