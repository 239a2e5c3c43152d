package io.dynamo.core.coordinator;

import io.dynamo.api.OverloadedException;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.spi.NodeRuntime.Cancellable;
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
    private static final int WAKES_PER_TASK_MAX = 64;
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

    private void endSoon(Object id) {
        runSoon(() -> end(id, CausalContext.EMPTY));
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
        if (count.get() >= WAITS_MAX) {
            result.completeExceptionally(new OverloadedException(
                    "long poll for " + key + ": this node already has " + WAITS_MAX + " long polls open: retry later",
                    CHECK));
            return;
        }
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
        if (result.isDone() || count.get() >= WAITS_MAX) {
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
        boolean wasUp = owner.isUp();
        long placement = services.routing().digest();
        BooleanSupplier isMisplaced =
                () -> owner.isUp() != wasUp || services.routing().digest() != placement;
        if (owner.isSelf()) {
            add(result, key, nanos, isMisplaced, result::complete);
            hold(result, key, seen);
        } else {
            var request = new GetReplicaRequest(
                    key.store(), key.key(), Optional.empty(), Optional.of(seen), Optional.empty());
            long id = services.requests()
                    .listen(response -> end(
                            result,
                            response instanceof GetReplicaResponse get
                                    ? get.set().context()
                                    : CausalContext.EMPTY));
            add(result, key, nanos, isMisplaced, news -> {
                services.requests().stopListening(id);
                if (!result.complete(news)) {
                    // It was cancelled, or answered elsewhere. The owner replaces its wait by this short one.
                    owner.send(id, CANCEL_MICROS, request);
                }
            });
            owner.send(id, Math.max(1, TimeUnit.NANOSECONDS.toMicros(nanos)), request);
        }
        // A future that is cancelled already runs this at once.
        var unused = result.whenComplete((news, cancelled) -> {
            if (cancelled != null) {
                endSoon(result);
            }
        });
    }

    /** Holds the wait of another node, and answers only with news. A full node ignores it, and the watch polls. */
    public void serve(Caller caller, StoredKey key, CausalContext seen) {
        end(caller.id(), CausalContext.EMPTY);
        if (count.get() < WAITS_MAX) {
            add(caller.id(), key, TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()), () -> false, news -> {
                if (!news.isEmpty()) {
                    caller.reply(new GetReplicaResponse(VersionSet.of(news, List.of())));
                }
            });
            hold(caller.id(), key, seen);
        }
    }

    private void add(Object id, StoredKey key, long nanos, BooleanSupplier isMisplaced, Consumer<CausalContext> ended) {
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
                .forEach(id -> end(id, CausalContext.EMPTY));
        isChecking = !byId.isEmpty();
        if (isChecking) {
            services.lane().schedule(CHECK.toNanos(), this::check);
        }
    }

    /** Ends all waits, as the node closes. */
    public void close() {
        List.copyOf(byId.keySet()).forEach(id -> end(id, CausalContext.EMPTY));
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
