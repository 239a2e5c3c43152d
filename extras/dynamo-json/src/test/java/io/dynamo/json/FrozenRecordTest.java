package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import io.dynamo.json.RecordFormatTest.Board;
import io.dynamo.json.RecordFormatTest.Task;
import io.dynamo.testsupport.Frozen;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Decodes the record of {@link RecordFormatTest} as the first release has stored it. */
class FrozenRecordTest {
    private static final Board EMPTY = new Board(null, Set.of(), Map.of(), List.of(), List.of(), null);
    private static final List<Task> TASKS = List.of(new Task(2, 0), new Task(1, 1));

    private final Document frozen = Document.CODEC.decode(Frozen.bytes("0.1.0", "record"));
    private final Writers writers = new Writers();

    @Test
    void recordOfEveryShape_isRead() {
        assertThat(writers.read(frozen, EMPTY))
                .isEqualTo(
                        new Board("a", Set.of("x/y"), Map.of("pen", 5L), List.of("b", "c", "b"), TASKS, List.of(1, 2)));
    }

    @Test
    void recordOfEveryShape_mergesConcurrentChanges() {
        writers.millis += 60_000; // after the frozen writes

        Document merged = writers.race(
                frozen,
                EMPTY,
                board -> {
                    board.stock().merge("pen", 10L, Long::sum);
                    board.log().remove("c");
                },
                board -> {
                    board.stock().merge("pen", 100L, Long::sum);
                    board.log().add("d");
                    board.tags().clear();
                });

        assertThat(writers.read(merged, EMPTY))
                .isEqualTo(new Board("a", Set.of(), Map.of("pen", 115L), List.of("b", "b", "d"), TASKS, List.of(1, 2)));
    }
}
