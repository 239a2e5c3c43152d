package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Compares the latency of a look-up by field with that of a get, and that of an update with and without an index, on three
 * nodes in one JVM. The arguments are the storage engine, and the ascending numbers of records.
 */
public final class FindCost {
    private static final String PORT = "21331";
    private static final int CALLS = 1_500;
    private static final int PAGE = 20;

    private FindCost() {}

    record User(@Indexed String email, String name, long visits) {}

    record Unindexed(String email, String name, long visits) {}

    /** Another store that is measured in the same turns. */
    public interface Rival {
        /** Stores the records with these numbers. */
        void load(int from, int to);

        /** Returns its calls by name. Each takes the number of a record, and returns whether it has found it. */
        Map<String, IntPredicate> calls();
    }

    public static void main(String[] args) throws IOException {
        run(args, Optional.empty());
    }

    /** Prints the median latencies for each number of records. */
    public static void run(String[] args, Optional<Rival> rival) throws IOException {
        Path directory = Files.createTempDirectory("find-cost");
        DynamoConfig config = DynamoConfig.empty()
                .with("transport.type", "grpc")
                .with("transport.grpc.port", PORT)
                .with("request.timeout", "10s")
                .with("storage.engine", args[0]);
        config = args[0].equals("memory")
                ? config.with("storage.memory.max-bytes", "2GiB")
                : config.with("storage.rocksdb.path", directory.toString());
        try (LocalCluster cluster = DynamoNode.local(3, config);
                DynamoClient client = DynamoClient.connect("127.0.0.1:" + PORT)) {
            Map<String, IntPredicate> reads = new LinkedHashMap<>();
            addReads("node", cluster.node("a"), reads);
            addReads("client", client, reads);
            rival.ifPresent(other -> reads.putAll(other.calls()));
            int loaded = 0;
            for (int size :
                    Arrays.stream(args).skip(1).mapToInt(Integer::parseInt).toArray()) {
                int from = loaded;
                users(cluster.node("a"), "users")
                        .putAll(IntStream.range(from, size)
                                .mapToObj(i -> Map.entry("user-" + i, new User(email(i), "Ada", 0))));
                rival.ifPresent(other -> other.load(from, size));
                loaded = size;
                // The first rounds compile the code, or let the load's compactions end.
                for (int round = 0; round < (from == 0 ? 4 : 1); round++) {
                    measure(reads, size);
                }
                System.out.println(size + " records, µs: " + measure(reads, size));
            }
            measureUpdates(client);
            measureFirstPage(cluster.node("a"));
        } finally {
            Directories.delete(directory);
        }
    }

    public static String email(int number) {
        return "user-" + number + "@example.org";
    }

    private static Records<User> users(Dynamo dynamo, String store) {
        return Records.open(dynamo, store, new User("", "", 0));
    }

    private static void addReads(String name, Dynamo dynamo, Map<String, IntPredicate> calls) {
        Records<User> users = users(dynamo, "users");
        calls.put(name + " get", i -> users.get("user-" + i).isPresent());
        calls.put(name + " find", i -> users.find("email", email(i)).count() == 1);
    }

    private static void measureUpdates(Dynamo dynamo) {
        Records<User> indexed = users(dynamo, "indexed");
        Records<Unindexed> plain = Records.open(dynamo, "plain", new Unindexed("", "", 0));
        Map<String, IntPredicate> calls = new LinkedHashMap<>();
        calls.put(
                "with an index",
                i -> indexed.update("user-" + i, old -> new User(email(i) + old.visits(), "Ada", old.visits() + 1))
                                .visits()
                        > 0);
        calls.put(
                "without",
                i -> plain.update("user-" + i, old -> new Unindexed(email(i) + old.visits(), "Ada", old.visits() + 1))
                                .visits()
                        > 0);
        for (int round = 0; round < 3; round++) {
            System.out.println("update of the field, µs: " + measure(calls, 500));
        }
    }

    /** The calls take turns, so that the load of the machine affects them alike. */
    private static Map<String, Long> measure(Map<String, IntPredicate> calls, int records) {
        SplittableRandom random = new SplittableRandom();
        Map<String, long[]> nanos = new LinkedHashMap<>();
        for (int turn = 0; turn < CALLS; turn++) {
            for (var call : calls.entrySet()) {
                long start = System.nanoTime();
                if (!call.getValue().test(random.nextInt(records))) {
                    throw new IllegalStateException(call.getKey() + " has missed its record");
                }
                nanos.computeIfAbsent(call.getKey(), _ -> new long[CALLS])[turn] = System.nanoTime() - start;
            }
        }
        Map<String, Long> medians = new LinkedHashMap<>();
        nanos.forEach(
                (name, all) -> medians.put(name, Arrays.stream(all).sorted().toArray()[CALLS / 2] / 1_000));
        return medians;
    }

    private static long allocatedBytes() {
        try {
            return (Long) ManagementFactory.getPlatformMBeanServer()
                    .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
        } catch (JMException e) {
            throw new IllegalStateException("this JVM does not count allocations", e);
        }
    }

    /** Compares the memory that all threads allocate for the first entries of a large group and of a small one. */
    private static void measureFirstPage(Dynamo dynamo) {
        Store<byte[]> orders = dynamo.store("orders", Codec.bytes(), Reconciler.siblings());
        orders.putAll(IntStream.range(0, 2_000)
                .mapToObj(i -> Map.entry((i < PAGE ? "{small}" : "{large}") + i, new byte[100])));

        long[] bytes = new long[2];
        for (int round = 0; round < 6; round++) {
            String group = List.of("{small}", "{large}").get(round % 2);
            long before = allocatedBytes();
            for (int scan = 0; scan < 200; scan++) {
                var _ = orders.scan(group).limit(PAGE).toList();
            }
            bytes[round % 2] = allocatedBytes() - before;
        }
        System.out.printf(
                Locale.ROOT,
                "the first %d entries of a large group allocate %.2f times as much%n",
                PAGE,
                (double) bytes[1] / bytes[0]);
    }
}
