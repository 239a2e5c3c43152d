package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.internal.operation.Operation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Orders the updates of each key of a store. Thread-safe. */
final class UpdateQueue {
    /** The first entry of each queue may run. */
    private final Map<String, Deque<Turn>> queues = new HashMap<>();

    private long arrivals;

    /**
     * One wait of an operation.
     *
     * @param sharing the options of the updates that it may share a write with; null for none
     * @param over completes with null when the operation is first, or earlier with a write to share
     */
    record Wait(@Nullable RequestOptions sharing, CompletableFuture<@Nullable SharedWrite> over) {}

    /** An operation's place in the queue, which it keeps until it ends. */
    static final class Turn {
        final Operation<?> operation;
        private final long arrival;
        volatile Wait current;

        private Turn(Operation<?> operation, long arrival, Wait first) {
            this.operation = operation;
            this.arrival = arrival;
            this.current = first;
        }
    }

    /**
     * Begins a wait, in the caller's place if it has one. {@link #leave} must follow, even if the caller gives up before
     * its turn.
     */
    synchronized Turn enter(Operation<?> operation, @Nullable Turn place, Wait wait) {
        Deque<Turn> queue = queues.computeIfAbsent(operation.key, ignored -> new ArrayDeque<>(1));
        Turn turn = place == null ? new Turn(operation, arrivals++, wait) : place;
        turn.current = wait;
        if (place == null) {
            queue.add(turn);
        }
        if (queue.peek() == turn) {
            wait.over().complete(null);
        }
        return turn;
    }

    /** Takes the turn of a key unless another operation has it. If so, {@link #leave} must follow. */
    synchronized @Nullable Turn enterIfIdle(String key, Operation<?> operation) {
        if (queues.containsKey(key)) {
            return null;
        }
        Turn turn = new Turn(operation, arrivals++, new Wait(null, CompletableFuture.completedFuture(null)));
        queues.computeIfAbsent(key, idle -> new ArrayDeque<>(1)).add(turn);
        return turn;
    }

    synchronized long arrivals() {
        return arrivals;
    }

    /** Returns the next operations after a turn, of those that were among the first {@code arrivals}. */
    synchronized List<Turn> behind(String key, Turn turn, long arrivals) {
        Deque<Turn> queue = Objects.requireNonNull(queues.get(key));
        return queue.getLast() == turn
                ? List.of()
                : queue.stream()
                        .filter(other -> other.arrival > turn.arrival && other.arrival < arrivals)
                        .limit(SharedWrite.UPDATES_MAX - 1)
                        .toList();
    }

    void leave(String key, Turn turn) {
        Wait first;
        synchronized (this) {
            Deque<Turn> queue = Objects.requireNonNull(queues.get(key));
            queue.remove(turn);
            if (queue.isEmpty()) {
                queues.remove(key);
                return;
            }
            first = queue.getFirst().current;
        }
        first.over().complete(null);
    }
}
