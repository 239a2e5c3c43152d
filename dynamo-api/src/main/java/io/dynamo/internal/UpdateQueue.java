package io.dynamo.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Orders the updates of each key of a store, and remembers the last dot that each has given to a CRDT. Thread: any. */
final class UpdateQueue {
    /** The number of keys whose last stamp is remembered. The next update of any other key gets a new actor. */
    private static final int KEYS_MAX = 10_000;

    /** The first entry of each queue may run. */
    private final Map<String, Deque<CompletableFuture<Void>>> queues = new HashMap<>();

    private final Map<String, Stamp> stamps = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Stamp> eldest) {
            return size() > KEYS_MAX;
        }
    };

    /** Names a change of a key: its actor, and how many changes that actor has made. */
    record Stamp(long actor, long counter) {}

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

    synchronized @Nullable Stamp lastStamp(String key) {
        return stamps.get(key);
    }

    /** Remembers the last stamp of a key; null to forget its actor. */
    synchronized void stamped(String key, @Nullable Stamp stamp) {
        stamps.compute(key, (ignored, last) -> stamp);
    }
}
