package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Measures a scan of one group of twenty entries among more and more keys, on one node. Another key of the same
 * partition is written before each scan, so that no engine can reuse its last answer.
 */
public final class GroupScan {
    private static final int GROUP = 20;
    private static final int SCANS = 20_000;
    private static final byte[] VALUE = new byte[100];

    private GroupScan() {}

    /**
     * Prints the figures.
     *
     * @param args the storage engine, then the numbers of keys in ascending order
     * @throws IOException if the directory cannot be created
     */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory("scan");
        DynamoConfig config = DynamoConfig.empty().with("storage.engine", args[0]);
        if (args[0].equals("rocksdb")) {
            config = config.with("storage.rocksdb.path", directory.toString())
                    .with("stores.orders.durability", "buffered");
        } else {
            config = config.with("storage.memory.max-bytes", "1GiB");
        }
        try (DynamoNode node = DynamoNode.open(config)) {
            Store<byte[]> orders = node.store("orders", Codec.bytes(), Reconciler.siblings());
            int keys = 0;
            for (int i = 1; i < args.length; i++) {
                long start = System.nanoTime();
                int from = keys;
                keys = Integer.parseInt(args[i]);
                long loaded = orders.putAll(IntStream.range(from, keys)
                        .mapToObj(key -> Map.entry(group(key / GROUP) + key, VALUE)));
                double seconds = (System.nanoTime() - start) / 1e9;
                // The first rounds compile the code.
                for (int round = 0; round < (i == 1 ? 5 : 1); round++) {
                    measure(orders, keys / GROUP);
                }
                long[] nanos = measure(orders, keys / GROUP);
                System.out.printf(
                        Locale.ROOT,
                        "%s, %d keys: scan p50 %.0f us, p99 %.0f us; putAll %.0f a second%n",
                        args[0],
                        keys,
                        nanos[SCANS / 2] / 1e3,
                        nanos[SCANS * 99 / 100] / 1e3,
                        loaded / seconds);
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private static String group(int number) {
        return "{user" + number + "}";
    }

    /** Returns the times of scans of random groups, sorted. */
    private static long[] measure(Store<byte[]> orders, int groups) {
        SplittableRandom random = new SplittableRandom(groups);
        long[] nanos = new long[SCANS];
        for (int i = 0; i < SCANS; i++) {
            int number = random.nextInt(groups);
            orders.put("user" + number, VALUE);
            long start = System.nanoTime();
            int found = orders.scan(group(number)).toList().size();
            nanos[i] = System.nanoTime() - start;
            if (found != GROUP) {
                throw new IllegalStateException(group(number) + " has " + found + " entries");
            }
        }
        Arrays.sort(nanos);
        return nanos;
    }
}
