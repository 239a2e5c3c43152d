package io.dynamo.core.coordinator;

import io.dynamo.api.OverloadedException;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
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
 * Holds the {@linkplain io.dynamo.internal.watch long polls} of key watches, until a primary replica of the key has a
 * version that the watch has not seen (ADR 0059). A long poll ends with the primary's causal context, or with an empty
 * context if nothing has changed. Its request is sent only once, and may be lost.
 *
 * <p>There are three kinds: a local watch polls this node's own record, a local watch polls another node
 * ({@link #forward}), or another node polls this node's record ({@link #serve}). Confined to one {@link Lane}.
 */
public final class KeyLongPolls {
    private static final int LONG_POLLS_MAX = 100_000;
    static final int WAKES_PER_TASK_MAX = 64;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long HEDGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CANCEL_MICROS = TimeUnit.MILLISECONDS.toMicros(100);

    private final LaneServices services;
    private final AtomicInteger count;
    // All open long polls. The id is the future of a local long poll, or the id of another node's request.
    private final Map<Object, LongPoll> byId = new LinkedHashMap<>();
    // The long polls on this node's own records: for each key, the context that each long poll has seen.
    private final Map<StoredKey, Map<Object, CausalContext>> held = new LinkedHashMap<>();
    private boolean isChecking; // whether endIfRoutingChanged is scheduled

    private record LongPoll(
            StoredKey key, Cancellable timer, BooleanSupplier hasRoutingChanged, Consumer<CausalContext> ended) {}

    /** {@code count} is the number of long polls on all lanes of the node. */
    public KeyLongPolls(LaneServices services, AtomicInteger count) {
        this.services = services;
        this.count = count;
    }

    /** Queues a long poll's task, unless the lane's queue is a quarter full: requests need the rest. Thread-safe. */
    public boolean offer(Runnable task) {
        return services.lane().offer(task, services.settings().limits().laneQueueMax() / 4);
    }

    boolean isFull() {
        return count.get() >= LONG_POLLS_MAX;
    }

    /** Returns whether the node has room for another long poll. If not, fails the result. */
    public boolean admits(StoredKey key, CompletableFuture<?> result) {
        if (isFull()) {
            result.completeExceptionally(new OverloadedException(
                    "long poll for " + key + ": this node already has " + LONG_POLLS_MAX
                            + " long polls open: retry later",
                    CHECK_INTERVAL));
        }
        return !result.isDone();
    }

    private void endSoon(Object id) {
        runSoon(() -> end(id));
    }

    private void runSoon(Runnable task) {
        if (!offer(task)) {
            services.runtime().schedule(CHECK_INTERVAL.toNanos(), () -> runSoon(task));
        }
    }

    /**
     * Starts a long poll at the nearest primary. It ends early if that primary goes down or comes back, or if the
     * assignment of partitions changes. After a second without an answer, the next primary is polled too, because a
     * network partition may separate the first from the writers.
     *
     * @param isForClient whether the caller is a remote client; if this node is a primary, the client polls the next
     *     primary itself
     */
    public void await(
            StoredKey key,
            CausalContext seen,
            long nanos,
            boolean isForClient,
            CompletableFuture<CausalContext> result) {
        PreferenceList list = PreferenceList.of(services.routing(), key.store(), key.partition());
        Peer first = nearestPrimary(list, peer -> true).orElse(services.self());
        awaitAt(first, key, seen, nanos, result);
        if (!(isForClient && first.isSelf()) && nanos > HEDGE_NANOS) {
            Runnable hedge = () -> nearestPrimary(list, peer -> !peer.equals(first))
                    .ifPresent(second -> alsoAwaitAt(second, key, seen, nanos - HEDGE_NANOS, result));
            Cancellable timer = services.runtime().schedule(HEDGE_NANOS, () -> runSoon(hedge));
            var unused = result.whenComplete((context, failure) -> timer.cancel());
        }
    }

    private static Optional<Peer> nearestPrimary(PreferenceList list, Predicate<Peer> isEligible) {
        return Arrays.stream(list.peers(), 0, list.primaryCount())
                .filter(isEligible)
                .min(Comparator.comparingLong(Peer::cost));
    }

    /** Starts a second long poll for the same result. The first of the two to end also ends the other. */
    private void alsoAwaitAt(
            Peer primary, StoredKey key, CausalContext seen, long nanos, CompletableFuture<CausalContext> result) {
        if (result.isDone() || isFull()) {
            return;
        }
        CompletableFuture<CausalContext> second = new CompletableFuture<>();
        awaitAt(primary, key, seen, nanos, second);
        var unused = second.thenAccept(context -> {
            if (result.complete(context)) {
                end(result, context);
            }
        });
        var unusedCancel = result.whenComplete((context, failure) -> second.cancel(false));
    }

    private void awaitAt(
            Peer primary, StoredKey key, CausalContext seen, long nanos, CompletableFuture<CausalContext> result) {
        if (primary.isSelf()) {
            add(result, key, nanos, routingChangeCheck(primary), result::complete);
            hold(result, key, seen);
        } else {
            var request = new PollKeyRequest(key.store(), key.key(), seen);
            Consumer<Response> listener = response -> end(
                    result,
                    response instanceof GetReplicaResponse get ? get.set().context() : CausalContext.EMPTY);
            forward(result, key, nanos, primary, request, listener, result::complete);
        }
        endOnCancel(result);
    }

    /** Returns a test of whether, since this call, the primary went down or came back, or the ring changed. */
    BooleanSupplier routingChangeCheck(Peer primary) {
        boolean wasUp = primary.isUp();
        long placement = services.routing().digest();
        return () -> primary.isUp() != wasUp || services.routing().digest() != placement;
    }

    /**
     * Sends a long poll to another node. {@code complete} receives the result when the long poll ends. If it returns
     * false, the long poll was cancelled or answered elsewhere, and is cancelled at the primary too.
     */
    void forward(
            Object id,
            StoredKey key,
            long nanos,
            Peer primary,
            KeyRequest request,
            Consumer<Response> listener,
            Predicate<CausalContext> complete) {
        long requestId = services.requests().listen(listener);
        add(id, key, nanos, routingChangeCheck(primary), context -> {
            services.requests().stopListening(requestId);
            if (!complete.test(context)) {
                // To cancel, resend the request with a short timeout: it replaces the long poll with the same id.
                primary.send(requestId, CANCEL_MICROS, request);
            }
        });
        primary.send(requestId, Math.max(1, TimeUnit.NANOSECONDS.toMicros(nanos)), request);
    }

    void endOnCancel(CompletableFuture<?> result) {
        // If the future is already cancelled, the callback runs at once.
        var unused = result.whenComplete((context, failure) -> {
            if (result.isCancelled()) {
                endSoon(result);
            }
        });
    }

    /**
     * Holds the long poll of another node, and responds only if the key has changed. If this node has no room, it
     * ignores the request, and the watch falls back to periodic reads.
     */
    public void serve(Caller caller, StoredKey key, CausalContext seen) {
        end(caller.id());
        if (!isFull()) {
            add(caller.id(), key, TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()), () -> false, context -> {
                if (!context.isEmpty()) {
                    caller.reply(new GetReplicaResponse(VersionSet.of(context, List.of())));
                }
            });
            hold(caller.id(), key, seen);
        }
    }

    /** Registers a long poll with its timeout. {@code ended} runs once, when the long poll ends for any reason. */
    void add(Object id, StoredKey key, long nanos, BooleanSupplier routingCheck, Consumer<CausalContext> ended) {
        Runnable timeout = () -> endSoon(id);
        byId.put(id, new LongPoll(key, services.runtime().schedule(nanos, timeout), routingCheck, ended));
        count.incrementAndGet();
        if (!isChecking) {
            endIfRoutingChanged();
        }
    }

    /** Makes a long poll wait for commits of the local record, or ends it if the record has already changed. */
    private void hold(Object id, StoredKey key, CausalContext seen) {
        held.computeIfAbsent(key, same -> new LinkedHashMap<>(2)).put(id, seen);
        services.replica().read(key, (set, failure) -> {
            if (set != null && hasUnseenVersion(set, seen)) {
                end(id, set.context());
            }
        });
    }

    /** Ends the long polls on a record that has changed, a few at a time, so that requests can run in between. */
    public void onCommit(StoredKey key) {
        Map<Object, CausalContext> longPolls = held.get(key);
        if (longPolls != null) {
            services.replica().read(key, (set, failure) -> {
                if (set != null) {
                    var due = longPolls.entrySet().stream()
                            .filter(longPoll -> hasUnseenVersion(set, longPoll.getValue()))
                            .limit(WAKES_PER_TASK_MAX)
                            .map(Map.Entry::getKey)
                            .toList();
                    due.forEach(id -> end(id, set.context()));
                    if (due.size() == WAKES_PER_TASK_MAX) {
                        services.lane().executeLater(() -> onCommit(key));
                    }
                }
            });
        }
    }

    /** Compares version ids, not contexts: equal records have different contexts if only one has been pruned. */
    private static boolean hasUnseenVersion(VersionSet set, CausalContext seen) {
        return set.countUnseenBy(seen) > 0;
    }

    private void endIfRoutingChanged() {
        byId.entrySet().stream()
                .filter(longPoll -> longPoll.getValue().hasRoutingChanged().getAsBoolean())
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::end);
        isChecking = !byId.isEmpty();
        if (isChecking) {
            services.lane().schedule(CHECK_INTERVAL.toNanos(), this::endIfRoutingChanged);
        }
    }

    /** Ends all long polls when the node closes. */
    public void close() {
        List.copyOf(byId.keySet()).forEach(this::end);
    }

    void end(Object id) {
        end(id, CausalContext.EMPTY);
    }

    private void end(Object id, CausalContext context) {
        LongPoll longPoll = byId.remove(id);
        if (longPoll != null) {
            count.decrementAndGet();
            longPoll.timer().cancel();
            held.computeIfPresent(longPoll.key(), (key, all) -> all.remove(id) != null && all.isEmpty() ? null : all);
            longPoll.ended().accept(context);
        }
    }
}
