package io.dynamo.internal.operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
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
        Map<P, Part<T, R>> parts = new LinkedHashMap<>();
        List<Part<T, R>> partsByItem = new ArrayList<>(items.size());
        for (T item : items) {
            Part<T, R> part = parts.computeIfAbsent(partOf.apply(item), _ -> new Part<>());
            part.items.add(item);
            partsByItem.add(part);
        }
        List<CompletableFuture<?>> running = new ArrayList<>();
        parts.forEach((name, part) -> running.add(Failures.attempt(() -> run.apply(name, part.items))
                .exceptionally(failure -> Collections.nCopies(part.items.size(), failed.apply(failure)))
                .thenAccept(results -> part.results = results.iterator())));
        return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ ->
                        partsByItem.stream().map(part -> part.results.next()).toList());
    }

    private static final class Part<T, R> {
        final List<T> items = new ArrayList<>();
        /** Published by the part's future. */
        Iterator<R> results = Collections.emptyIterator();
    }
}
