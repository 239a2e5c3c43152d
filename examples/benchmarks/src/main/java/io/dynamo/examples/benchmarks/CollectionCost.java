package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Store;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/**
 * Times an add to a collection of 1,000 elements, on one node in memory. Compares {@code Records} with a store that
 * holds the same record as plain Jackson JSON, and so cannot merge it. All kinds of updates take turns, so that a busy
 * machine slows them equally.
 */
public final class CollectionCost {
    private static final int ELEMENTS = 1_000;
    private static final int ROUNDS = 200;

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

    private CollectionCost() {}

    /**
     * Prints the median times and their ratios.
     *
     * @param args none
     */
    public static void main(String[] args) {
        DynamoConfig config = DynamoConfig.empty().with("storage.engine", "memory");
        try (DynamoNode node = DynamoNode.open(config)) {
            Records<Board> records = Records.open(node, "records", empty());
            JsonMapper json = new JsonMapper();
            Codec<Board> codec = Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, Board.class));
            Store<Board> plain = node.store("plain", codec, (a, b) -> a);
            long[][][] nanos = measure(List.of(
                    records::update,
                    (key, change) ->
                            plain.update(key, old -> Optional.of(change.apply(old.orElseGet(CollectionCost::empty))))));
            for (int i = 0; i < nanos.length; i++) {
                double merging = medianMillis(nanos[i][0]);
                double jackson = medianMillis(nanos[i][1]);
                System.out.printf(
                        Locale.ROOT,
                        "%s: Records %.2f ms, plain Jackson %.2f ms, ratio %.1f%n",
                        WORKLOADS.get(i).key,
                        merging,
                        jackson,
                        merging / jackson);
            }
        }
    }

    /** Returns the times by workload, store and round. */
    private static long[][][] measure(List<BiConsumer<String, UnaryOperator<Board>>> stores) {
        SplittableRandom random = new SplittableRandom(1);
        long[][][] nanos = new long[WORKLOADS.size()][stores.size()][ROUNDS];
        // The negative rounds fill the collections, and compile the code.
        for (int round = -ELEMENTS; round < ROUNDS; round++) {
            String id = Long.toString(random.nextLong(1_000_000_000L, 10_000_000_000L));
            for (int i = 0; i < nanos.length; i++) {
                Workload workload = WORKLOADS.get(i);
                for (int store = 0; store < stores.size(); store++) {
                    long start = System.nanoTime();
                    stores.get(store).accept(workload.key, inPlace(workload.add, id));
                    if (round >= 0) {
                        nanos[i][store][round] = System.nanoTime() - start;
                        stores.get(store).accept(workload.key, inPlace(workload.remove, id));
                    }
                }
            }
        }
        return nanos;
    }

    private static Board empty() {
        return new Board(new HashSet<>(), new ArrayList<>(), new HashMap<>(), new ArrayList<>());
    }

    private static UnaryOperator<Board> inPlace(BiConsumer<Board, String> change, String id) {
        return board -> {
            change.accept(board, id);
            return board;
        };
    }

    private static double medianMillis(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }
}
