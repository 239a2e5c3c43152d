package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeInspector;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Counts the digests of an anti-entropy exchange (Dynamo §4.7) between two primaries of n records, of which one lacks d. */
public final class ExchangeFigures {

    private static final int PARTITIONS = 16;

    private static final DynamoConfig CONFIG = DynamoConfig.empty()
            .with("cluster.partitions", PARTITIONS)
            .with("quorum.n", 2)
            .with("quorum.r", 1)
            .with("quorum.w", 1)
            .with("request.timeout", "10s")
            .with("anti-entropy.interval", "off")
            .with("anti-entropy.rate", "1GiB")
            .with("tombstones.purge-interval", "off")
            .with("advanced.version-vector.prune-threshold", "off")
            .with("storage.memory.max-bytes", "1GiB");

    private final LocalCluster cluster;
    private int written;

    private ExchangeFigures(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Prints CSV for each number of records. */
    public static void main(String[] args) throws InterruptedException {
        System.out.println("size,records that differ,digests sent");
        for (String n : args) {
            try (LocalCluster cluster = DynamoNode.local(2, CONFIG)) {
                new ExchangeFigures(cluster).measure(Integer.parseInt(n));
            }
        }
    }

    private void measure(int n) throws InterruptedException {
        write(n, Option.w(2));
        for (int d = 0; d <= Math.min(n / 10, 10_000); d = Math.max(1, 10 * d)) {
            cluster.kill("b");
            write(d, Option.w(1));
            // So a forgets which writes b has missed, and does not hand them off.
            cluster.kill("a");
            cluster.restart("b");
            System.out.println(n + " records," + d + "," + digestsToRepair(cluster.restart("a"), d));
        }
    }

    private void write(int records, Option w) {
        Store<String> notes = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
        for (int i = 0; i < records; i++) {
            notes.put("key" + ++written, "x", Context.none(), w);
        }
    }

    /** Compares each partition once. A comparison emits no event, and is repeated, while a node still builds its tree. */
    private static long digestsToRepair(DynamoNode node, int d) throws InterruptedException {
        BlockingQueue<ReplicasCompared> events = new LinkedBlockingQueue<>();
        Map<Integer, ReplicasCompared> compared = new TreeMap<>();
        try (EventSubscription subscription = EventSubscription.open(node, event -> {
            if (event instanceof ReplicasCompared comparison) {
                events.add(comparison);
            }
        })) {
            while (compared.size() < PARTITIONS) {
                CompletableFuture.allOf(IntStream.range(0, PARTITIONS)
                                .filter(partition -> !compared.containsKey(partition))
                                .mapToObj(partition -> NodeInspector.of(node)
                                        .compareNow(partition)
                                        .toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
                ReplicasCompared next;
                while ((next = events.poll(1, TimeUnit.SECONDS)) != null) {
                    compared.putIfAbsent(next.partition(), next);
                }
            }
        }
        long repaired = compared.values().stream()
                .mapToLong(ReplicasCompared::keysDiffering)
                .sum();
        if (repaired != d) {
            throw new IllegalStateException(repaired + " records were repaired; " + d + " were missing");
        }
        return compared.values().stream()
                .mapToLong(ReplicasCompared::hashesCompared)
                .sum();
    }
}
