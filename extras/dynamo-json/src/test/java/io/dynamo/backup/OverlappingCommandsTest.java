package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Store;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreView;
import io.dynamo.api.document.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup or restore that another command has disturbed must not report success. */
@Tag("deep")
class OverlappingCommandsTest {
    private final LocalCluster cluster = cluster(1);
    private final DynamoNode node = cluster.node("a");
    private Path file;

    @BeforeEach
    void fill(@TempDir Path directory) {
        file = directory.resolve("backup");
        store(node, "first").put("k", bytes("1"));
        store(node, "second").put("k", bytes("2"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void dropDuringABackup_failsIt(String store) {
        Backup backup = Backup.of(node).onProgress(dropOnce(store, "saving first"));

        assertThatThrownBy(() -> backup.writeTo(file)).hasMessageContaining("store " + store + " was dropped");
        assertThat(file).doesNotExist();
        assertThat(node.admin().stores()).extracting(StoreView::name).doesNotContain(store);
    }

    @Test
    void dropDuringARestore_failsIt_butNotTheNextOne() throws IOException {
        Backup.of(node).writeTo(file);
        Restore restore = Restore.from(file).store("first").as("copy").onProgress(dropOnce("copy", "restoring"));

        assertThatThrownBy(() -> restore.into(node)).hasMessageContaining("store copy was dropped");
        assertThat(restore.into(node).keys()).containsOnlyKeys(Restore.Effect.CREATED);
    }

    @Test
    void countThatTwoRestoresHaveAdded_isNoticed_andTheNextRestoreRepairsIt() throws IOException {
        Store<Document> views = node.store("views", Document.CODEC, Document.RECONCILER);
        Document saved = views.update("k", old -> Optional.of(Document.EMPTY.add("/count", 10)))
                .orElseThrow();
        Backup.of(node).writeTo(file);
        views.update("k", old -> old.map(found -> found.add("/count", 1_000)));
        Restore restore = Restore.from(file).store("views").overwrite().fullSpeed();
        DocumentRestore slower = new DocumentRestore();

        WithoutTurn.documents(node, "views").update("k", old -> {
            assertDoesNotThrow(() -> restore.into(node));
            return old.map(damaged -> slower.change(damaged, saved));
        });

        assertThat(slower.isPreservedIn(views.get("k").value().orElseThrow())).isFalse();
        assertThat(restore.into(node).problems()).isEmpty();
        assertThat(views.get("k").value().orElseThrow().sum("/count")).isEqualTo(10);
    }

    private Consumer<Progress> dropOnce(String store, String doing) {
        AtomicBoolean isDropped = new AtomicBoolean();
        return progress -> {
            if (progress.step().equals(doing) && !isDropped.getAndSet(true)) {
                node.admin()
                        .change(StoreDrop.of(store).forced())
                        .toCompletableFuture()
                        .join();
            }
        };
    }
}
