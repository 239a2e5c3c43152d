package io.dynamo.backup;

import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Restore.Effect.CREATED;
import static io.dynamo.backup.Restore.Effect.EQUAL;
import static io.dynamo.backup.Restore.Effect.REPLACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore brings back the elements of a list in their order, each once. */
class RestoreListsTest {
    record Task(@Id int id, @Sum int votes) {}

    record Board(List<String> log, List<Task> tasks) {}

    private static final Board SAVED =
            new Board(List.of("b", "a", "b"), List.of(new Task(3, 5), new Task(1, 1), new Task(2, 2)));

    private final LocalCluster cluster = cluster(1);
    private final DynamoNode node = cluster.node("a");
    private final Records<Board> boards = Records.open(node, "boards", new Board(List.of(), List.of()));
    private Path file;

    @BeforeEach
    void backUp(@TempDir Path directory) throws IOException {
        file = directory.resolve("backup");
        boards.put("k", SAVED);
        Backup.of(node).writeTo(file);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void deletedRecord_restoredTwice_hasItsLists() {
        boards.delete("k");

        restoreTwice(CREATED);

        assertThat(boards.get("k")).contains(SAVED);
    }

    @Test
    void overwrite_undoesInsertsMovesEditsAndRemovals_butKeepsAConcurrentUpdate() {
        boards.put("k", new Board(List.of("a", "bad"), List.of(new Task(2, 90), new Task(9, 9), new Task(3, 5))));

        WithoutTurn.update(node, "boards", "k", new Board(List.of(), List.of()), board -> {
            restoreTwice(REPLACED);
            assertThat(boards.get("k")).contains(SAVED);
            board.log.add("new");
            board.tasks.set(0, new Task(2, 91));
            return board;
        });

        assertThat(boards.get("k"))
                .contains(new Board(
                        List.of("b", "a", "b", "new"), List.of(new Task(3, 5), new Task(1, 1), new Task(2, 3))));
    }

    @Test
    void overwrite_losesToAConcurrentDelete() {
        Document saved = document();
        boards.put("k", new Board(SAVED.log, SAVED.tasks.subList(0, 2)));
        long millis = System.currentTimeMillis();

        Document merged = Document.RECONCILER.merge(
                new DocumentRestore().change(document(), saved).stamp(new WriteId(millis, 1)),
                document().clear().stamp(new WriteId(millis, 2)));

        assertThat(merged.exists()).isFalse();
    }

    private void restoreTwice(Restore.Effect first) {
        Restore restore = Restore.from(file).store("boards").overwrite().fullSpeed();
        for (Restore.Effect effect : List.of(first, EQUAL)) {
            assertThat(assertDoesNotThrow(() -> restore.into(node)).keys()).isEqualTo(Map.of(effect, 1L));
        }
    }

    private Document document() {
        return node.store("boards", Document.CODEC, Document.RECONCILER)
                .get("k")
                .value()
                .orElseThrow();
    }
}
