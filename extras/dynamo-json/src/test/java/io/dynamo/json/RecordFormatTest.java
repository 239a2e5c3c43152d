package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.testsupport.Golden;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares the paths and values of a record with a golden file; {@code -Dgolden.write=true} writes it anew. */
class RecordFormatTest {

    record Task(@Id int id, @Sum int votes) {}

    record Board(
            String name,
            Set<String> tags,
            @Sum Map<String, Long> stock,
            List<String> log,
            List<Task> tasks,
            @Whole List<Integer> ranks) {}

    @Test
    void recordOfEveryShape_matchesItsGoldenBytes() {
        Writers writers = new Writers();
        Board empty = new Board(null, Set.of(), Map.of(), List.of(), List.of(), null);
        List<Task> tasks = List.of(new Task(1, 1), new Task(2, 0));
        Board full = new Board("a", Set.of("x/y"), Map.of("pen", 2L), List.of("b", "b"), tasks, List.of(1, 2));

        Document changed = writers.change(writers.put(Document.EMPTY, empty, full), empty, board -> {
            board.stock.merge("pen", 3L, Long::sum);
            board.log.add(1, "c");
            board.tasks.add(board.tasks.remove(0));
        });

        Golden.check("record", Document.CODEC.encode(changed));
    }
}
