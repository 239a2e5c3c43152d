package io.dynamo.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Orders the updates of each key of a store. Thread: any. */
final class UpdateQueue {
    /** The first entry of each queue may run. */
    private final Map<String, Deque<CompletableFuture<Void>>> queues = new HashMap<>();

    /**
     * Returns a future that completes when it is the caller's turn. {@link #leave} must follow, even if the caller
     * gives up before its turn.
     */
    synchronized CompletableFuture<Void> enter(String key) {
        Deque<CompletableFuture<Void>> queue = queues.computeIfAbsent(key, ignored -> new ArrayDeque<>(1));
        queue.add(queue.isEmpty() ? CompletableFuture.completedFuture(null) : new CompletableFuture<>());
        return queue.getLast();
    }

    void leave(String key, CompletableFuture<Void> turn) {
        CompletableFuture<Void> first;
        synchronized (this) {
            Deque<CompletableFuture<Void>> queue = Objects.requireNonNull(queues.get(key));
            // The caller is first in the queue, unless it gives up early.
            if (queue.peek() == turn) {
                queue.poll();
            } else {
                queue.removeIf(waiting -> waiting == turn);
            }
            first = queue.peek();
            if (first == null) {
                queues.remove(key);
                return;
            }
        }
        first.complete(null);
    }
}
