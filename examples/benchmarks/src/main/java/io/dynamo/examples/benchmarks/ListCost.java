package io.dynamo.examples.benchmarks;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/**
 * Compares an append to a list of 1,000 elements with an add to a set or map of that size, on one node in memory. The four
 * kinds of updates take turns, so that a busy machine slows them equally.
 */
public final class ListCost {
    private static final int ELEMENTS = 1_000;
    private static final int ROUNDS = 500;

    record Task(@Id String id, String text, @Sum int votes) {}

    /** A task in a map, whose key is the id. */
    record Details(String text, @Sum int votes) {}

    record Board(Set<String> set, List<String> list, Map<String, Details> map, List<Task> tasks) {}

    /** One kind of collection, which is the only content of its key. */
    private record Workload(String key, BiConsumer<Board, String> add, BiConsumer<Board, String> remove) {}

    private static final List<Workload> WORKLOADS = List.of(
            new Workload("Set<String>", (board, id) -> board.set.add(id), (board, id) -> board.set.remove(id)),
            new Workload("List<String>", (board, id) -> board.list.add(id), (board, id) -> board.list.remove(id)),
            new Workload(
                    "Map<String, Details>",
                    (board, id) -> board.map.put(id, new Details("task " + id, 1)),
                    (board, id) -> board.map.remove(id)),
            new Workload(
                    "List<Task>",
                    (board, id) -> board.tasks.add(new Task(id, "task " + id, 1)),
                    (board, id) -> board.tasks.remove(ELEMENTS)));

    private ListCost() {}

    /**
     * Prints the median times and their ratios.
     *
     * @param args none
     */
    public static void main(String[] args) {
        DynamoConfig config = DynamoConfig.empty().with("storage.engine", "memory");
        try (DynamoNode node = DynamoNode.open(config)) {
            Records<Board> boards = Records.open(node, "boards", new Board(Set.of(), List.of(), Map.of(), List.of()));
            SplittableRandom random = new SplittableRandom(1);
            long[][] nanos = new long[WORKLOADS.size()][ROUNDS];
            // The negative rounds fill the collections, and compile the code.
            for (int round = -ELEMENTS; round < ROUNDS; round++) {
                String id = Long.toString(random.nextLong(1_000_000_000L, 10_000_000_000L));
                for (int i = 0; i < nanos.length; i++) {
                    Workload workload = WORKLOADS.get(i);
                    long start = System.nanoTime();
                    update(boards, workload.key, workload.add, id);
                    if (round >= 0) {
                        nanos[i][round] = System.nanoTime() - start;
                        update(boards, workload.key, workload.remove, id);
                    }
                }
            }
            for (int i = 0; i < nanos.length; i += 2) {
                double add = medianMillis(nanos[i]);
                double append = medianMillis(nanos[i + 1]);
                System.out.printf(
                        Locale.ROOT,
                        "%s %.2f ms, %s %.2f ms: ratio %.2f%n",
                        WORKLOADS.get(i).key,
                        add,
                        WORKLOADS.get(i + 1).key,
                        append,
                        append / add);
            }
        }
    }

    private static void update(Records<Board> boards, String key, BiConsumer<Board, String> change, String id) {
        boards.update(key, board -> {
            change.accept(board, id);
            return board;
        });
    }

    private static double medianMillis(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }
}
