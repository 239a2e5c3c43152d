package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.json.Counters;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Measures the messages and the CPU time of calls on three nodes in one JVM. A node has eight lanes per core, so
 * {@code -XX:ActiveProcessorCount} shows what the lanes of a larger machine cost.
 */
public final class ManyCores {
    private static final List<String> KEYS =
            IntStream.range(0, 1_000).mapToObj(i -> "key-" + i).toList();
    private static final byte[] VALUE = new byte[100];
    private static final long TURN_NANOS = Duration.ofMillis(1_500).toNanos();

    private record Call(String name, IntConsumer run) {}

    private ManyCores() {}

    public static void main(String[] args) {
        DynamoConfig config =
                DynamoConfig.empty().with("storage.engine", "memory").with("transport.type", "counting");
        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            DynamoNode node = cluster.node("a");
            Store<byte[]> values = node.store("values", Codec.bytes(), Reconciler.lastWriteWins());
            Store<byte[]> few = node.store("few", Codec.bytes(), Reconciler.lastWriteWins());
            Counters counters = Counters.open(node, "counters");
            putAll(few, 100);
            List<Call> calls = List.of(
                    new Call("put", i -> values.put(key(i), VALUE)),
                    new Call("get", i -> values.get(key(i))),
                    new Call("Counters.add", i -> counters.add(key(i), 1)),
                    new Call("putAll of 100 keys", _ -> putAll(values, 100)),
                    new Call("putAll of 1,000 keys", _ -> putAll(values, KEYS.size())),
                    new Call("getAll of 1,000 keys", _ -> values.getAll(KEYS)),
                    new Call("scan of a store of 100 keys", _ -> few.scan("").forEach(_ -> {})));
            calls.forEach(ManyCores::measure); // The first round compiles the code.
            System.out.println(Runtime.getRuntime().availableProcessors() + " cores");
            calls.forEach(call -> System.out.println(measure(call)));
        }
    }

    private static String key(int call) {
        return KEYS.get(call % KEYS.size());
    }

    private static void putAll(Store<byte[]> store, int keys) {
        store.putAll(KEYS.stream().limit(keys).map(key -> Map.entry(key, VALUE)));
    }

    private static String measure(Call call) {
        long messages = CountingTransportProvider.MESSAGES.sum();
        long cpu = cpuNanos();
        int calls = 0;
        for (long end = System.nanoTime() + TURN_NANOS; System.nanoTime() < end; calls++) {
            call.run.accept(calls);
        }
        return String.format(
                Locale.ROOT,
                "%s: %.0f us of CPU time, %.1f messages",
                call.name,
                (cpuNanos() - cpu) / 1e3 / calls,
                (double) (CountingTransportProvider.MESSAGES.sum() - messages) / calls);
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
