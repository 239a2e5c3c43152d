package io.dynamo.core.client;

import io.dynamo.api.OverloadedException;
import io.dynamo.core.admission.OperationLimit;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.NodeRuntime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the updates of a key one at a time. Each gets the stamp of the one before it, so that no pair of actor and
 * counter is used twice.
 *
 * <p>Thread: any; the state is confined to a lane of its own.
 */
public final class UpdateQueue {

    /** The number of keys whose last stamp is remembered. The next update of any other key gets a new actor. */
    private static final int KEYS_MAX = 10_000;

    private final Lane lane;
    private final NodeRuntime runtime;
    private final RandomGenerator random;
    private final Map<String, Deque<CompletableFuture<Turn>>> waiting = new LinkedHashMap<>();
    private final Map<String, Stamp> stamps = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Stamp> eldest) {
            return size() > KEYS_MAX;
        }
    };

    /**
     * Names the last change of a key through this store handle.
     *
     * @param actor the actor that made it
     * @param counter the number of changes that the actor has made
     */
    record Stamp(long actor, long counter) {}

    /**
     * Holds the right to update a key.
     *
     * @param last the last change; null if there was none, or it is no longer remembered
     * @param freshActor the actor to use if there is no last change
     */
    record Turn(@Nullable Stamp last, long freshActor) {
        /** Returns the same turn for a key without a value: a new value needs a new actor. */
        Turn withNewActor() {
            return new Turn(null, freshActor);
        }

        Stamp next() {
            return last == null ? new Stamp(freshActor, 1) : new Stamp(last.actor(), last.counter() + 1);
        }
    }

    public UpdateQueue(Lane lane, NodeRuntime runtime, RandomGenerator random) {
        this.lane = lane;
        this.runtime = runtime;
        this.random = random;
    }

    /** Completes when it is the caller's turn; {@link #done} must follow. */
    CompletableFuture<Turn> take(String key, long timeoutNanos) {
        CompletableFuture<Turn> turn = new CompletableFuture<>();
        lane.executeOwn(() -> {
            Deque<CompletableFuture<Turn>> queue = waiting.get(key);
            if (queue == null) {
                waiting.put(key, new ArrayDeque<>(1));
                turn.complete(turn(key));
            } else {
                queue.add(turn);
                giveUpAfter(timeoutNanos, key, turn);
            }
        });
        return turn;
    }

    /**
     * Ends a turn.
     *
     * @param stamp the last stamp of the key; null to forget it
     */
    void done(String key, @Nullable Stamp stamp) {
        lane.executeOwn(() -> {
            if (stamp == null) {
                stamps.remove(key);
            } else {
                stamps.put(key, stamp);
            }
            Deque<CompletableFuture<Turn>> queue = waiting.get(key);
            CompletableFuture<Turn> next;
            do {
                next = queue == null ? null : queue.poll();
            } while (next != null && !next.complete(turn(key)));
            if (next == null) {
                waiting.remove(key);
            }
        });
    }

    private void giveUpAfter(long timeoutNanos, String key, CompletableFuture<Turn> turn) {
        NodeRuntime.Cancellable late = runtime.schedule(
                timeoutNanos,
                () -> turn.completeExceptionally(new OverloadedException(
                        "update " + key + ": waited for other updates of this key for the whole timeout; retry later",
                        OperationLimit.RETRY_AFTER)));
        var unused = turn.whenComplete((taken, failure) -> late.cancel());
    }

    private Turn turn(String key) {
        return new Turn(stamps.get(key), random.nextLong());
    }
}
