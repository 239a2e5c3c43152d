package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.admin.StoreView;
import io.dynamo.json.Counters;
import io.dynamo.testsupport.Frozen;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the backups of other releases. */
class BackupFormatTest {
    private static final byte NEWER_FORMAT = 99;

    private final LocalCluster cluster = cluster(1);
    private final DynamoNode node = cluster.node("a");

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void backup_ofTheFirstRelease_isRestored() throws IOException {
        String until = " until 2999-01-02T03:04:05.678Z";
        String text = new String("two\nlines é😀".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);

        Restore.Summary restored =
                Restore.from(Frozen.folder("0.1.0").resolve("backup-1.jsonl")).into(node);

        assertThat(restored.keys()).isEqualTo(Map.of(Restore.Effect.CREATED, 5L));
        assertThat(node.admin().stores())
                .extracting(StoreView::name)
                .containsExactlyInAnyOrder("empty", "files", "lww-flags");
        assertThat(Contents.of(node, "lww-flags")).isEqualTo(Map.of("dark", Set.of("on" + until)));
        assertThat(Contents.of(node, "files"))
                .isEqualTo(Map.of(
                        "{a}text\n\"é😀", Set.of(text),
                        "binary", Set.of("\0ÿÃ"),
                        "not UTF-8", Set.of("café"),
                        "siblings", Set.of("one" + until, "two" + until)));
    }

    @Test
    void documents_ofAnUnknownFormat_areRefusedBeforeTheFirstWrite() throws IOException {
        Path file = backUpWithANewerCounter("likes");

        assertThatIOException()
                .isThrownBy(() -> Restore.from(file).into(node))
                .withMessageContainingAll("store likes", "key newer", "format 99", "the release that wrote it");
        assertThatIOException().isThrownBy(() -> Restore.from(file).dryRun(node));
        assertThat(node.admin().stores()).isEmpty();
    }

    @Test
    void documents_ofAnUnknownFormat_doNotKeepOtherStoresFromBeingRestored() throws IOException {
        Restore.from(backUpWithANewerCounter("likes")).store("files").into(node);

        assertThat(Contents.of(node, "files")).isEqualTo(Map.of("text", Set.of("plain")));
    }

    @Test
    void documents_ofAnUnknownFormat_areRestoredWithoutVerification() throws IOException {
        Restore.from(backUpWithANewerCounter("likes")).withoutVerification().into(node);

        assertThat(store(node, "likes").get("newer").value().orElseThrow()[2]).isEqualTo(NEWER_FORMAT);
    }

    /** One in 65,536 encrypted or compressed values begins like a document. */
    @Test
    void binaryValue_thatBeginsLikeADocument_isRestored() throws IOException {
        assertThat(Restore.from(backUpWithANewerCounter("files")).into(node).problems())
                .isEmpty();

        assertThat(Contents.of(node, "files")).containsOnlyKeys("text", "newer");
    }

    /** Backs up the counters "likes", the bytes "files", and a counter of a newer format in one of these stores. */
    private Path backUpWithANewerCounter(String name) throws IOException {
        Path file = directory.resolve("backup");
        try (LocalCluster source = cluster(1)) {
            DynamoNode from = source.node("a");
            Counters.open(from, "likes").add("post", 5);
            store(from, "files").put("text", bytes("plain"));
            byte[] newer =
                    store(from, "likes").get("post").value().orElseThrow().clone();
            newer[2] = NEWER_FORMAT;
            store(from, name).put("newer", newer);
            Backup.of(from).writeTo(file);
        }
        return file;
    }
}
