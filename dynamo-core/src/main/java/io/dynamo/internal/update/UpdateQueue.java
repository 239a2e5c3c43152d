package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.internal.operation.Operation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Orders the operations of one store that read a key and then write it. Thread-safe.
 *
 * <p>If two such operations ran at the same time, both would read the same versions, and their writes would become
 * siblings. Each key therefore has a first-in, first-out queue, in which the first operation has the <em>turn</em>. An
 * operation keeps its place until it ends, even while it retries. A waiting operation is represented by a future,
 * because a lock per key would block the threads of asynchronous calls. The order is local: {@link SequencedOperation}
 * takes turns with other nodes and clients.
 *
 * <p>Coalescing (letting several operations share one write) ends a wait early, but leaves the operation in its place.
 * A {@link CoalescedWrite} <em>invites</em> the updates behind the first one to add their changes to it, and a
 * {@link CoalescingPut} lets the last of several consecutive puts run for all. Arrivals are numbered, so that an update
 * can tell which operations were already waiting when its read began.
 */
final class UpdateQueue {
    /** Makes {@link #behind} include all operations, however late they have arrived. */
    static final long ALL_ARRIVALS = Long.MAX_VALUE;

    /** The first entry of each queue may run. A key without operations has no queue. */
    private final Map<String, Deque<Turn>> queues = new HashMap<>();

    private long arrivals;

    /**
     * One wait of an operation. It ends with the operation's turn, with an invitation, or when the operation gives up.
     *
     * @param sharing the options that a coalesced write must have to invite the operation; null if none may
     * @param over completes with the write that has invited the operation, or empty when it may run by itself
     */
    record Wait(@Nullable RequestOptions sharing, CompletableFuture<Optional<CoalescedWrite>> over) {

        static Wait forTurn() {
            return new Wait(null, new CompletableFuture<>());
        }

        static Wait forTurnOrInvitation(RequestOptions sharing) {
            return new Wait(sharing, new CompletableFuture<>());
        }

        void grantTurn() {
            over.complete(Optional.empty());
        }

        /** Returns whether the operation has accepted the invitation. */
        boolean invite(CoalescedWrite shared, RequestOptions options) {
            return options.equals(sharing) && over.complete(Optional.of(shared));
        }

        boolean hasGivenUp() {
            return over.isCompletedExceptionally();
        }

        /** Gives up, and returns the invitation if one has arrived first. */
        Optional<CoalescedWrite> giveUp() {
            over.cancel(false);
            return hasGivenUp() ? Optional.empty() : over.getNow(Optional.empty());
        }
    }

    /** An operation's place in the queue, which it keeps until it ends. */
    static final class Turn {
        final Operation<?> operation;
        private final long arrival;
        volatile Wait currentWait;

        private Turn(Operation<?> operation, long arrival, Wait first) {
            this.operation = operation;
            this.arrival = arrival;
            this.currentWait = first;
        }
    }

    /**
     * Begins a wait: at the end of the queue, or in the operation's old place if it has waited before. {@link #leave}
     * must follow, even if the operation gives up before its turn.
     */
    synchronized Turn enter(Operation<?> operation, @Nullable Turn place, Wait wait) {
        Deque<Turn> queue = queues.computeIfAbsent(operation.key, ignored -> new ArrayDeque<>(1));
        Turn turn = place == null ? new Turn(operation, arrivals++, wait) : place;
        turn.currentWait = wait;
        if (place == null) {
            queue.add(turn);
        }
        if (queue.peek() == turn) {
            wait.grantTurn();
        }
        return turn;
    }

    /** Returns how many operations have entered so far, for any key. */
    synchronized long arrivals() {
        return arrivals;
    }

    /** Returns the operations behind a turn, except those that entered after {@link #arrivals()} had that value. */
    synchronized List<Turn> behind(String key, Turn turn, long arrivals) {
        Deque<Turn> queue = Objects.requireNonNull(queues.get(key));
        return queue.getLast() == turn
                ? List.of()
                : queue.stream()
                        .filter(other -> other.arrival > turn.arrival && other.arrival < arrivals)
                        .limit(CoalescedWrite.UPDATES_MAX - 1)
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
            first = queue.getFirst().currentWait;
        }
        first.grantTurn();
    }
}
