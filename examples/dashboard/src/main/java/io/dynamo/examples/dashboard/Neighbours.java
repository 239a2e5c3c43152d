package io.dynamo.examples.dashboard;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Writes other keys into the partition of a key, so that its Merkle trees have something to compare (Dynamo §4.7). They
 * have names such as {@code order_137}.
 */
record Neighbours(DynamoNode node) {

    /** Few enough not to slow down other requests. */
    private static final int WRITERS = 8;

    private static final String VALUE = "{\"item\":\"book\"}";

    /** Writes the neighbours that do not exist yet, and returns their number. */
    CompletionStage<Integer> write(String key, int count) {
        AsyncStore<String> store = new EmbeddedAccess(node).store().async();
        PlacedKey place = place(key);
        Iterator<String> names = IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> "order_" + number)
                .filter(name -> !name.equals(key) && place(name).partition() == place.partition())
                .iterator();
        List<CompletableFuture<Integer>> writers =
                new ArrayList<>(Collections.nCopies(WRITERS, CompletableFuture.completedFuture(0)));
        for (int i = 0; i < count; i++) {
            String name = names.next();
            writers.set(
                    i % WRITERS,
                    writers.get(i % WRITERS)
                            .thenCompose(sum -> add(store, name, place.n()).thenApply(added -> sum + added)));
        }
        return writers.stream().reduce((a, b) -> a.thenCombine(b, Integer::sum)).orElseThrow();
    }

    private PlacedKey place(String key) {
        return NodeInspector.of(node).place(EmbeddedAccess.STORE, key);
    }

    /** Waits for all replicas, so that a node that is killed next has missed no write. */
    private CompletionStage<Integer> add(AsyncStore<String> store, String key, int n) {
        return store.get(key)
                .thenCompose(found -> found.siblings().isEmpty()
                        ? store.put(key, VALUE, found.context(), Option.w(n)).thenApply(ignored -> 1)
                        : CompletableFuture.completedFuture(0));
    }
}
