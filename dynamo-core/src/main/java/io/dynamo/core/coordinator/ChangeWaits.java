package io.dynamo.core.coordinator;

import io.dynamo.api.OverloadedException;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message.KeyRequest;
import io.dynamo.core.wire.Message.Response;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.internal.runtime.NodeRuntime.Cancellable;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Holds the waits of watches until an owner of the key has a version that they have not seen (ADR 0059). A wait ends
 * with the owner's context, or with an empty one if there is no news. It is sent once, and may be lost.
 *
 * <p>Confined to the lane.
 */
public final class ChangeWaits {
    private static final int WAITS_MAX = 100_000;
    static final int WAKES_PER_TASK_MAX = 64;
    private static final Duration CHECK = Duration.ofSeconds(1);
    private static final long HEDGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CANCEL_MICROS = TimeUnit.MILLISECONDS.toMicros(100);

    private final LaneServices services;
    private final AtomicInteger count;
    // The id of a wait is its future, or the id of another node's request.
    private final Map<Object, Wait> byId = new LinkedHashMap<>();
    // The waits for this node's own records: what each has seen, by its id.
    private final Map<StoredKey, Map<Object, CausalContext>> held = new LinkedHashMap<>();
    private boolean isChecking;

    private record Wait(StoredKey key, Cancellable timer, BooleanSupplier isMisplaced, Consumer<CausalContext> ended) {}

    /** {@code count} is the number of waits on all lanes of the node. */
    public ChangeWaits(LaneServices services, AtomicInteger count) {
        this.services = services;
        this.count = count;
    }

    /** Queues a task of a wait, unless that would take room from requests. Thread-safe. */
    public boolean offer(Runnable task) {
        return services.lane().offer(task, services.settings().limits().laneQueueMax() / 4);
    }

    boolean isFull() {
        return count.get() >= WAITS_MAX;
    }

    /** Returns whether the node has room for another wait. If not, fails the wait. */
    public boolean admits(StoredKey key, CompletableFuture<?> result) {
        if (isFull()) {
            result.completeExceptionally(new OverloadedException(
                    "long poll for " + key + ": this node already has " + WAITS_MAX + " long polls open: retry later",
                    CHECK));
        }
        return !result.isDone();
    }

    private void endSoon(Object id) {
        runSoon(() -> end(id));
    }

    private void runSoon(Runnable task) {
        if (!offer(task)) {
            services.runtime().schedule(CHECK.toNanos(), () -> runSoon(task));
        }
    }

    /**
     * Waits at the nearest owner. Ends early if that owner goes down or returns, or if the placement changes. If it stays
     * silent, also waits at the next owner: the first may be partitioned from the writers.
     *
     * @param isForClient whether a remote client waits; if this node is an owner, the client asks the next one itself
     */
    public void await(
            StoredKey key,
            CausalContext seen,
            long nanos,
            boolean isForClient,
            CompletableFuture<CausalContext> result) {
        PreferenceList list = PreferenceList.of(services.routing(), key.store(), key.partition());
        Peer first = nearestOwner(list, peer -> true).orElse(services.self());
        awaitAt(first, key, seen, nanos, result);
        if (!(isForClient && first.isSelf()) && nanos > HEDGE_NANOS) {
            Runnable hedge = () -> nearestOwner(list, peer -> !peer.equals(first))
                    .ifPresent(second -> alsoAwaitAt(second, key, seen, nanos - HEDGE_NANOS, result));
            Cancellable timer = services.runtime().schedule(HEDGE_NANOS, () -> runSoon(hedge));
            var unused = result.whenComplete((news, cancelled) -> timer.cancel());
        }
    }

    private static Optional<Peer> nearestOwner(PreferenceList list, Predicate<Peer> isEligible) {
        return Arrays.stream(list.peers(), 0, list.owners())
                .filter(isEligible)
                .min(Comparator.comparingLong(Peer::cost));
    }

    private void alsoAwaitAt(
            Peer owner, StoredKey key, CausalContext seen, long nanos, CompletableFuture<CausalContext> result) {
        if (result.isDone() || isFull()) {
            return;
        }
        CompletableFuture<CausalContext> second = new CompletableFuture<>();
        awaitAt(owner, key, seen, nanos, second);
        var unused = second.thenAccept(news -> {
            if (result.complete(news)) {
                end(result, news);
            }
        });
        var unusedCancel = result.whenComplete((news, cancelled) -> second.cancel(false));
    }

    private void awaitAt(
            Peer owner, StoredKey key, CausalContext seen, long nanos, CompletableFuture<CausalContext> result) {
        if (owner.isSelf()) {
            add(result, key, nanos, misplacement(owner), result::complete);
            hold(result, key, seen);
        } else {
            var request = new PollKeyRequest(key.store(), key.key(), seen);
            Consumer<Response> listener = response -> end(
                    result,
                    response instanceof GetReplicaResponse get ? get.set().context() : CausalContext.EMPTY);
            forward(result, key, nanos, owner, request, listener, result::complete);
        }
        endOnCancel(result);
    }

    /** Returns a check of whether an owner has gone down or returned, or the placement has changed. */
    BooleanSupplier misplacement(Peer owner) {
        boolean wasUp = owner.isUp();
        long placement = services.routing().digest();
        return () -> owner.isUp() != wasUp || services.routing().digest() != placement;
    }

    /** Adds a wait at another node. {@code complete} returns false if it was cancelled, or answered elsewhere. */
    void forward(
            Object id,
            StoredKey key,
            long nanos,
            Peer owner,
            KeyRequest request,
            Consumer<Response> listener,
            Predicate<CausalContext> complete) {
        long requestId = services.requests().listen(listener);
        add(id, key, nanos, misplacement(owner), news -> {
            services.requests().stopListening(requestId);
            if (!complete.test(news)) {
                // The owner replaces its wait by this short one.
                owner.send(requestId, CANCEL_MICROS, request);
            }
        });
        owner.send(requestId, Math.max(1, TimeUnit.NANOSECONDS.toMicros(nanos)), request);
    }

    void endOnCancel(CompletableFuture<?> result) {
        // A future that is cancelled already runs this at once.
        var unused = result.whenComplete((news, cancelled) -> {
            if (result.isCancelled()) {
                endSoon(result);
            }
        });
    }

    /** Holds the wait of another node, and answers only with news. A full node ignores it, and the watch polls. */
    public void serve(Caller caller, StoredKey key, CausalContext seen) {
        end(caller.id());
        if (!isFull()) {
            add(caller.id(), key, TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()), () -> false, news -> {
                if (!news.isEmpty()) {
                    caller.reply(new GetReplicaResponse(VersionSet.of(news, List.of())));
                }
            });
            hold(caller.id(), key, seen);
        }
    }

    void add(Object id, StoredKey key, long nanos, BooleanSupplier isMisplaced, Consumer<CausalContext> ended) {
        Runnable timeout = () -> endSoon(id);
        byId.put(id, new Wait(key, services.runtime().schedule(nanos, timeout), isMisplaced, ended));
        count.incrementAndGet();
        if (!isChecking) {
            check();
        }
    }

    private void hold(Object id, StoredKey key, CausalContext seen) {
        held.computeIfAbsent(key, same -> new LinkedHashMap<>(2)).put(id, seen);
        services.replica().read(key, (set, failure) -> {
            if (set != null && isNews(set, seen)) {
                end(id, set.context());
            }
        });
    }

    /** Wakes the waits of a record that has changed, a few at a time, so that requests run in between. */
    public void committed(StoredKey key) {
        Map<Object, CausalContext> waits = held.get(key);
        if (waits != null) {
            services.replica().read(key, (set, failure) -> {
                if (set != null) {
                    var due = waits.entrySet().stream()
                            .filter(wait -> isNews(set, wait.getValue()))
                            .limit(WAKES_PER_TASK_MAX)
                            .map(Map.Entry::getKey)
                            .toList();
                    due.forEach(id -> end(id, set.context()));
                    if (due.size() == WAKES_PER_TASK_MAX) {
                        services.lane().executeLater(() -> committed(key));
                    }
                }
            });
        }
    }

    /** Compares dots, as pruning makes the contexts of equal records differ. */
    private static boolean isNews(VersionSet set, CausalContext seen) {
        return set.unseenBy(seen) > 0;
    }

    private void check() {
        byId.entrySet().stream()
                .filter(wait -> wait.getValue().isMisplaced().getAsBoolean())
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::end);
        isChecking = !byId.isEmpty();
        if (isChecking) {
            services.lane().schedule(CHECK.toNanos(), this::check);
        }
    }

    /** Ends all waits, as the node closes. */
    public void close() {
        List.copyOf(byId.keySet()).forEach(this::end);
    }

    void end(Object id) {
        end(id, CausalContext.EMPTY);
    }

    private void end(Object id, CausalContext news) {
        Wait wait = byId.remove(id);
        if (wait != null) {
            count.decrementAndGet();
            wait.timer().cancel();
            held.computeIfPresent(wait.key(), (key, all) -> all.remove(id) != null && all.isEmpty() ? null : all);
            wait.ended().accept(news);
        }
    }
}
