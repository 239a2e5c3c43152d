package io.dynamo.tests.sim;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.json.Records;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.ChainChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets the nodes of one zone contend for a key once the faults are over, and checks that their updates take turns. The
 * key is a record, or a plain value with siblings or last-write-wins.
 */
final class ContentionPhase {

    private static final String KEY = "contended";
    private static final int UPDATES = 12;
    private static final long BURST_NANOS = 5_000_000;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final VirtualCluster cluster;
    private final SeededRandom random;
    private final String store;

    record Last(int number) {}

    ContentionPhase(VirtualCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new SeededRandom(seed, "contention");
        this.store = List.of(Application.RECORDS, VirtualCluster.SIBLINGS_STORE, VirtualCluster.LWW_STORE)
                .get(random.below(3));
    }

    List<String> run() {
        List<DynamoNode> open = WatchChecker.open(cluster);
        String zone = zoneOf(open.get(random.below(open.size())));
        List<DynamoNode> nodes =
                open.stream().filter(node -> zoneOf(node).equals(zone)).toList();
        ChainChecker chain = new ChainChecker(store + "/" + KEY);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int number = 1; number <= UPDATES; number++) {
            calls.add(start(nodes.get(random.below(nodes.size())), number, chain));
            cluster.run(Duration.ofNanos(random.happens(0.5) ? 0 : random.between(0, BURST_NANOS)));
        }
        if (!cluster.runUntil(() -> calls.stream().allMatch(CompletableFuture::isDone), LIMIT)) {
            return List.of("CHAIN " + store + "/" + KEY + ": an update has not ended");
        }
        // Only an update is promised to see the last one, whatever the quorums.
        CompletionStage<Integer> last = replace(nodes.getFirst(), UPDATES + 1).exceptionally(failure -> {
            chain.failed(UPDATES + 1, failure);
            return 0;
        });
        return chain.check(cluster.await(last, LIMIT));
    }

    private String zoneOf(DynamoNode node) {
        return cluster.machine(node.id()).member.zone();
    }

    private CompletableFuture<?> start(DynamoNode node, int number, ChainChecker chain) {
        return replace(node, number)
                .whenComplete((previous, failure) -> {
                    if (failure == null) {
                        chain.replaced(previous, number);
                    } else if (!String.valueOf(failure.getMessage()).contains("limits.in-flight")) {
                        // Some runs allow a node only one or two operations at once.
                        chain.failed(number, failure);
                    }
                })
                .toCompletableFuture();
    }

    /** Stores a number, and returns the one before it. */
    private CompletionStage<Integer> replace(DynamoNode node, int number) {
        if (store.equals(Application.RECORDS)) {
            return Records.open(node, store, new Last(0))
                    .async()
                    .getAndUpdate(KEY, _ -> new Last(number))
                    .thenApply(Last::number);
        }
        Reconciler<String> reconciler =
                store.equals(VirtualCluster.LWW_STORE) ? Reconciler.lastWriteWins() : Reconciler.siblings();
        // The value is its number, a space, and the number before it.
        return node.store(store, Codec.utf8(), reconciler)
                .async()
                .update(KEY, old -> Optional.of(number + " " + part(old.orElse("0 0"), 0)))
                .thenApply(written -> part(written.orElseThrow(), 1));
    }

    private static int part(String value, int index) {
        return Integer.parseInt(value.split(" ", 2)[index]);
    }
}
