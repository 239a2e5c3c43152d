package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which files a backup keeps and deletes in its directory. */
class BackupDirectoryTest {
    private final LocalCluster cluster = cluster(1);
    private final DynamoNode node = cluster.node("a");

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void backup_afterAStoreHasLostItsKeys_keepsTheGoodFileOnce() throws IOException {
        Path file = directory.resolve("shop.jsonl.gz");
        fill(node, "orders", 5);
        Backup.of(node).writeTo(file);
        store(node, "orders").delete("4");
        assertThat(Backup.of(node).writeTo(file).keptFile()).isEmpty();

        try (LocalCluster afterLoss = cluster(1)) {
            DynamoNode empty = afterLoss.node("a");
            fill(empty, "sessions", 10);
            Path kept = Backup.of(empty).writeTo(file).keptFile().orElseThrow();
            Backup.of(empty).writeTo(file);

            assertThat(directory.toFile().listFiles()).containsExactlyInAnyOrder(file.toFile(), kept.toFile());
            Restore.from(kept).into(empty);
            assertThat(Contents.of(empty, "orders")).containsOnlyKeys("0", "1", "2", "3");
        }
    }

    @Test
    void backup_deletesThePartialFileOfAKilledBackup_butNotOfARunningOne() throws IOException {
        Path killed = Files.writeString(directory.resolve(".dynamo-backup-1.part"), "x");
        Path running = Files.writeString(directory.resolve(".dynamo-backup-2.part"), "x");
        Path foreign = Files.writeString(directory.resolve(".download.part"), "x");

        try (FileChannel channel = FileChannel.open(running, StandardOpenOption.WRITE)) {
            channel.lock();
            Backup.of(node).writeTo(directory.resolve("shop.jsonl.gz"));
        }

        assertThat(killed).doesNotExist();
        assertThat(running).exists();
        assertThat(foreign).exists();
    }

    private static void fill(DynamoNode node, String name, int keys) {
        IntStream.range(0, keys).forEach(i -> store(node, name).put(Integer.toString(i), bytes("v")));
    }
}
