package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.examples.benchmarks.RecordShapes.Shape;
import io.dynamo.json.Json;
import io.dynamo.json.Records;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Divides the CPU time of {@code Records}, and of {@code Json.codec}, by that of plain Jackson in the same node. The
 * three take turns. Each figure is the median of the second half of the rounds, and counts all Java threads.
 *
 * <p>Arguments: {@code node} or {@code client}, {@code memory} or {@code rocksdb}, the seconds to run, and the sizes of
 * the collections. The default is {@code node memory 60 10 1000}.
 */
public final class RecordCost {
    private static final String PORT = "21311";
    private static final int ELEMENTS_PER_CALL = 2_000;
    private static final int KEYS_MAX = 100;
    private static final JsonMapper JACKSON = JsonMapper.builder().build();
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private RecordCost() {}

    private enum Call {
        GET,
        GET_ALL,
        SCAN,
        UPDATE,
        CREATE,
        PUT_ALL
    }

    /** The calls of one way to store a value. */
    private record Way<R>(
            Consumer<String> get,
            Consumer<List<String>> getAll,
            Consumer<String> scan,
            BiConsumer<String, UnaryOperator<R>> update,
            Consumer<Stream<Map.Entry<String, R>>> putAll) {

        static <R extends Record> Way<R> of(Records<R> records) {
            return new Way<>(
                    key -> use(records.get(key).orElseThrow()),
                    keys -> records.getAll(keys).values().forEach(RecordCost::use),
                    prefix -> records.scan(prefix).forEach(entry -> use(entry.getValue())),
                    records::update,
                    records::putAll);
        }

        static <R> Way<R> of(Store<R> store, R initial) {
            return new Way<>(
                    key -> use(store.get(key).value().orElseThrow()),
                    keys -> store.getAll(keys)
                            .reads()
                            .values()
                            .forEach(read -> use(read.value().orElseThrow())),
                    prefix -> store.scan(prefix)
                            .forEach(entry -> use(entry.read().value().orElseThrow())),
                    (key, change) -> store.update(key, old -> Optional.of(change.apply(old.orElse(initial)))),
                    store::putAll);
        }
    }

    /** Times one shape. Its ways are records, the codec and plain Jackson, in that order. */
    private static final class Trial<R extends Record> {
        private final Shape<R> shape;
        private final List<Way<R>> ways;
        private final List<String> keys;
        private final List<long[][]> rounds = new ArrayList<>(); // nanoseconds, by call and way

        @SuppressWarnings("unchecked") // records are final
        Trial(Dynamo dynamo, Shape<R> shape) {
            Class<R> type = (Class<R>) shape.initial().getClass();
            String name = type.getSimpleName() + shape.elements();
            Codec<R> plain = Codec.of(JACKSON::writeValueAsBytes, bytes -> JACKSON.readValue(bytes, type));
            this.shape = shape;
            this.ways = List.of(
                    Way.of(Records.open(dynamo, name, shape.initial())),
                    Way.of(dynamo.store(name + "-codec", Json.codec(type), (a, b) -> b), shape.initial()),
                    Way.of(dynamo.store(name + "-plain", plain, (a, b) -> b), shape.initial()));
            int count = Math.max(1, Math.min(KEYS_MAX, ELEMENTS_PER_CALL / shape.elements()));
            this.keys = IntStream.range(0, count).mapToObj(i -> "{old}" + i).toList();
            ways.forEach(way -> way.putAll.accept(keys.stream().map(key -> Map.entry(key, shape.value()))));
        }

        void runRound() {
            int round = rounds.size();
            List<Call> calls = List.of(Call.values());
            long[][] nanos = new long[calls.size()][ways.size()];
            for (int call = 0; call < nanos.length; call++) {
                for (int turn = 0; turn < ways.size(); turn++) {
                    int way = (turn + round) % ways.size();
                    long before = cpuNanos();
                    run(calls.get(call), ways.get(way), round);
                    nanos[call][way] = cpuNanos() - before;
                }
            }
            rounds.add(nanos);
        }

        private void run(Call call, Way<R> way, int round) {
            String fresh = call + "-" + round + "-";
            switch (call) {
                case GET -> keys.forEach(way.get);
                case GET_ALL -> way.getAll.accept(keys);
                case SCAN -> way.scan.accept("{old}");
                case UPDATE ->
                    keys.forEach(
                            key -> way.update.accept(key, old -> shape.change().apply(old, round)));
                case CREATE ->
                    IntStream.range(0, keys.size()).forEach(i -> way.update.accept(fresh + i, old -> shape.value()));
                case PUT_ALL ->
                    way.putAll.accept(
                            IntStream.range(0, keys.size()).mapToObj(i -> Map.entry(fresh + i, shape.value())));
            }
        }

        double ratio(int call, int way) {
            double[] sorted = rounds.stream()
                    .skip(rounds.size() / 2)
                    .mapToDouble(nanos -> (double) nanos[call][way] / nanos[call][ways.size() - 1])
                    .sorted()
                    .toArray();
            return sorted[sorted.length / 2];
        }
    }

    public static void main(String[] args) throws IOException {
        List<String> given = args.length == 0 ? List.of("node", "memory", "60", "10", "1000") : List.of(args);
        if (given.size() < 4 || !Set.of("node", "client").contains(given.get(0))) {
            throw new IllegalArgumentException(
                    "arguments = " + given + "; allowed: node|client memory|rocksdb SECONDS SIZE...");
        }
        List<Shape<?>> shapes = new ArrayList<>(RecordShapes.withoutCollections());
        given.stream().skip(3).forEach(size -> shapes.addAll(RecordShapes.withCollections(Integer.parseInt(size))));
        Path directory = Files.createTempDirectory("record-cost");
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", given.get(1))
                .with("transport.grpc.port", PORT)
                .with("limits.value", "4MiB")
                .with("limits.siblings-bytes", "12MiB");
        config = given.get(1).equals("memory")
                ? config.with("storage.memory.max-bytes", "2GiB")
                : config.with("storage.rocksdb.path", directory.toString());
        try (DynamoNode node = DynamoNode.open(config);
                DynamoClient client = DynamoClient.connect("127.0.0.1:" + PORT)) {
            Dynamo dynamo = given.get(0).equals("client") ? client : node;
            List<Trial<?>> trials = shapes.stream()
                    .<Trial<?>>map(shape -> new Trial<>(dynamo, shape))
                    .toList();
            long end = System.nanoTime() + Long.parseLong(given.get(2)) * 1_000_000_000;
            do {
                trials.forEach(Trial::runRound);
            } while (System.nanoTime() - end < 0);
            print("Records", trials, 0);
            print("Json.codec", trials, 1);
        } finally {
            Directories.delete(directory);
        }
    }

    private static void print(String title, List<Trial<?>> trials, int way) {
        System.out.printf(
                Locale.ROOT, "%n%-24s", title + ", " + trials.get(0).rounds.size() + " rounds");
        Stream.of(Call.values()).forEach(call -> System.out.printf(Locale.ROOT, "%8s", call));
        for (Trial<?> trial : trials) {
            System.out.printf(Locale.ROOT, "%n%-17s%7d", trial.shape.name(), trial.shape.elements());
            for (int call = 0; call < Call.values().length; call++) {
                System.out.printf(Locale.ROOT, "%8.1f", trial.ratio(call, way));
            }
        }
        System.out.println();
    }

    private static long cpuNanos() {
        return Arrays.stream(THREADS.getAllThreadIds())
                .map(id -> Math.max(0, THREADS.getThreadCpuTime(id)))
                .sum();
    }

    private static void use(Object value) {
        Objects.requireNonNull(value);
    }
}
