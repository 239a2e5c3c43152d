package io.dynamo.internal.operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Splits a batch into parts, runs them concurrently, and gathers their results. */
public final class Scatter {
    private Scatter() {}

    /**
     * Returns one result per item, in the order of the items.
     *
     * @param partOf names the part that an item belongs to
     * @param run starts a part, and returns one result per item of it
     * @param failed gives the result of each item of a part that has failed
     */
    public static <T, P, R> CompletableFuture<List<R>> gather(
            List<T> items,
            Function<T, P> partOf,
            BiFunction<P, List<T>, CompletableFuture<List<R>>> run,
            Function<Throwable, R> failed) {
        Map<P, List<Integer>> parts = new LinkedHashMap<>();
        for (int i = 0; i < items.size(); i++) {
            parts.computeIfAbsent(partOf.apply(items.get(i)), part -> new ArrayList<>())
                    .add(i);
        }
        // Each part sets its own elements, and the futures publish them.
        List<R> results = new ArrayList<>(Collections.nCopies(items.size(), null));
        List<CompletableFuture<?>> running = new ArrayList<>();
        parts.forEach((part, indexes) -> running.add(Failures.attempt(
                        () -> run.apply(part, indexes.stream().map(items::get).toList()))
                .exceptionally(failure -> Collections.nCopies(indexes.size(), failed.apply(failure)))
                .thenAccept(answers -> {
                    for (int i = 0; i < indexes.size(); i++) {
                        results.set(indexes.get(i), answers.get(i));
                    }
                })));
        return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results);
    }
}
