package io.dynamo.backup;

import static io.dynamo.backup.Contents.cluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.Codec;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.json.Counters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports plain values into a store that an application uses for records. */
@Tag("deep")
class RestoreIntoRecordsTest {
    @Test
    void emptyStoreOfCarts_isProtected(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("lines"), """
                {"format":"dynamo-backup","version":1,"stores":{"carts":"siblings"}}
                {"store":"carts","key":"k","values":[{"text":"8"}]}
                """);
        try (LocalCluster cluster = cluster(1)) {
            cluster.node("a").store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Restore.from(file).withoutVerification().into(cluster.node("a")))
                    .withMessageContaining("store carts holds records");
        }
    }

    @Test
    void ownBackup_ofAStoreThatWasOpenedForRecordsByMistake_isRefusedWithTheRemedy(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("backup");
        try (LocalCluster cluster = cluster(1)) {
            cluster.node("a")
                    .store("notes", Codec.utf8(), Reconciler.siblings())
                    .put("k", "v");
            Backup.of(cluster.node("a")).writeTo(file);
        }
        try (LocalCluster cluster = cluster(1)) {
            Counters.open(cluster.node("a"), "notes");

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Restore.from(file).into(cluster.node("a")))
                    .withMessageContaining("drop it first");
        }
    }

    @Test
    void emptyStore_isProtectedThroughAnotherNode_andAfterARestart(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("lines"), """
                {"format":"dynamo-backup","version":1,"stores":{"likes":"siblings"}}
                {"store":"likes","key":"k","values":[{"text":"8"}]}
                """);
        try (LocalCluster cluster = cluster(2)) {
            Counters.open(cluster.node("a"), "likes");
            cluster.kill("a");
            cluster.restart("a");

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Restore.from(file).withoutVerification().into(cluster.node("b")))
                    .withMessageContaining("store likes holds records");
            assertThat(Contents.of(cluster.node("b"), "likes")).isEmpty();
        }
    }
}
