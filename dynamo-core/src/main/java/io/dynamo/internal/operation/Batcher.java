package io.dynamo.internal.operation;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.UnavailableException;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Groups the concurrent reads, or writes, of one store into batches (ADR 0060). Thread-safe.
 *
 * <p>A request starts at once unless several others are in flight. Otherwise it waits for their answers, and goes
 * together with all that have arrived meanwhile, so batches grow with the load. Requests that are <em>overdue</em>
 * hold up nothing: they wait for a distant or paused node, and not for the CPU.
 *
 * <p>The requests of bulk calls have batchers of their own. More of them are known to follow, so they also wait for
 * {@link #flush}, but only briefly, because the source of entries may block.
 *
 * <p>A batch is tried once, and handles only the usual case. Its other requests are then sent alone.
 */
abstract class Batcher<R, Q extends BatchedRequest<R>> {
    /** Fewer concurrent requests than this finish sooner in parallel than in turns. */
    private static final int BUSY_REQUESTS = 4;

    /** The requests in flight are overdue after this time, and a little more for each of them. */
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long OVERDUE_NANOS_PER_REQUEST = TimeUnit.MICROSECONDS.toNanos(20);

    /** Bulk calls need large batches more than a low latency, so they wait this many times as long. */
    private static final int BULK_WAIT_FACTOR = 5;

    /**
     * An answer within this time is quick. Single calls share batches only after one, because a node ends their batch
     * after its failover delay. A request with less time left could not afford a batch that gives it no result.
     */
    private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Limits the size of a response, in which each record may have 16 KiB. */
    private static final int BATCH_KEYS_MAX = 512;

    // The waiting requests are divided among the coordinators, of which there are usually at least three.
    private static final int WAITING_KEYS_MAX = 3 * BATCH_KEYS_MAX;
    private static final int WAITING_BYTES_MAX = 3 * ByteStore.BATCH_BYTES_MAX;

    /** After a batch that was of little use, requests go alone for this many times as long as it has taken. */
    private static final int BYPASS_FACTOR = 20;

    private static final long BYPASS_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    final ByteStore store;
    final boolean isBulk;
    private final String name;
    final Environment environment;
    private final NodeRuntime runtime;
    private final Runnable dispatchTask = this::dispatch;

    private List<Q> waiting = new ArrayList<>();
    private int waitingBytes;

    /** The requests in flight that are not overdue. */
    private int busy;

    /** Grows whenever the requests in flight become overdue, so that their answers no longer count. */
    private int generation;

    private long overdueNanos;
    /** How many threads are {@linkplain #collectDuring collecting} requests. */
    private int collectors;

    private boolean isTimerSet;
    private boolean isDispatchDue;
    private volatile long bypassEndNanos;

    /** Whether an answer has been quick since the last slow batch that was of little use. */
    private volatile boolean isNear;

    Batcher(Environment environment, ByteStore store, String name, boolean isBulk) {
        this.environment = environment;
        this.runtime = environment.runtime;
        this.store = store;
        this.name = name;
        this.isBulk = isBulk;
        this.overdueNanos = runtime.nanoTime();
        this.bypassEndNanos = overdueNanos;
    }

    /** Returns a function that gives equal results for the keys that go to the same node. */
    abstract Function<String, ?> destinations(RequestOptions shared);

    /**
     * Sends a batch, and never fails.
     *
     * @return the action that completes the requests that have a result. The others are sent alone
     */
    abstract CompletableFuture<Runnable> send(List<Q> batch, RequestOptions shared, long leftNanos);

    /** Runs after each batch. It has succeeded fast if most requests have got a quick result. */
    void onBatchEnded(int requests, boolean hasSucceededFast) {}

    /** Sends a request at once, or adds it to the next batch. In that case the request itself is returned. */
    final CompletableFuture<R> submit(Q request, long nowNanos) {
        long leftNanos = request.deadlineNanos - nowNanos;
        if (!isBulk && (nowNanos - bypassEndNanos < 0 || leftNanos < QUICK_NANOS)) {
            return request.sendAlone(leftNanos);
        }
        int started;
        boolean waits;
        synchronized (this) {
            waits = isBulk || collectors > 0 || !waiting.isEmpty() || isBusy(nowNanos);
            started = waits ? generation : begin(1, nowNanos);
            if (waits && !add(request, nowNanos)) {
                return request;
            }
        }
        if (waits) {
            dispatch();
            return request;
        }
        CompletableFuture<R> sent = Failures.attempt(() -> request.sendAlone(leftNanos));
        if (sent.isDone()) {
            // It has needed no message, so a batch would save nothing.
            bypassEndNanos = nowNanos + OVERDUE_NANOS;
        }
        var _ = sent.whenComplete((_, failure) -> endAlone(started, nowNanos, failure));
        return sent;
    }

    /** Sends a request that no batch can take. */
    final CompletableFuture<R> submitAlone(Q request, long leftNanos) {
        if (!isBulk) {
            return request.sendAlone(leftNanos);
        }
        sendAlone(request);
        return request;
    }

    /** Adds a waiting request, and returns whether there are enough for full batches. */
    private boolean add(Q request, long nowNanos) {
        waiting.add(request);
        waitingBytes += request.bytes;
        setTimer(untilOverdueNanos(nowNanos));
        return waiting.size() >= WAITING_KEYS_MAX || waitingBytes >= WAITING_BYTES_MAX;
    }

    private long untilOverdueNanos(long nowNanos) {
        return isBusy(nowNanos) ? overdueNanos - nowNanos : waitNanos(/* requests= */ 0);
    }

    private long waitNanos(int requests) {
        return (OVERDUE_NANOS + requests * OVERDUE_NANOS_PER_REQUEST) * (isBulk ? BULK_WAIT_FACTOR : 1);
    }

    private boolean isBusy(long nowNanos) {
        if (busy > 0 && nowNanos - overdueNanos >= 0) {
            busy = 0;
            generation++;
        }
        return busy >= BUSY_REQUESTS;
    }

    /** Counts requests as in flight, and returns the generation to pass to {@link #end}. */
    private int begin(int requests, long nowNanos) {
        busy += requests;
        overdueNanos = nowNanos + waitNanos(busy);
        return generation;
    }

    private void endAlone(int started, long startNanos, @Nullable Throwable failure) {
        if (!isNear && failure == null && runtime.nanoTime() - startNanos < QUICK_NANOS) {
            isNear = true;
        }
        end(1, started);
    }

    /** The answer may arrive on a thread of the network, or within a task of the node, so another thread continues. */
    private void end(int requests, int started) {
        synchronized (this) {
            busy -= started == generation ? requests : 0;
            if (waiting.isEmpty() || busy >= BUSY_REQUESTS || collectors > 0 || isDispatchDue) {
                return;
            }
            isDispatchDue = true;
        }
        runtime.answers().execute(dispatchTask);
    }

    /** Runs a task that does not block, and lets the requests that it causes go together. */
    final void collectDuring(Runnable task) {
        synchronized (this) {
            collectors++;
        }
        try {
            task.run();
        } finally {
            synchronized (this) {
                collectors--;
            }
            end(/* requests= */ 0, /* started= */ 0);
        }
    }

    /** The timer is never cancelled. It finds work only if the requests in flight are slow, or a flush is missing. */
    private void setTimer(long delayNanos) {
        if (!isTimerSet) {
            isTimerSet = true;
            var _ = runtime.delay(delayNanos).thenRunAsync(this::onTimer, runtime.answers());
        }
    }

    private void onTimer() {
        synchronized (this) {
            isTimerSet = false;
        }
        flush();
    }

    /** Sends the waiting requests, unless they wait for others in flight. */
    final void flush() {
        synchronized (this) {
            if (waiting.isEmpty()) {
                return;
            }
            long nowNanos = runtime.nanoTime();
            if (isBusy(nowNanos) || collectors > 0) {
                setTimer(untilOverdueNanos(nowNanos));
                return;
            }
        }
        dispatch();
    }

    private void dispatch() {
        long nowNanos = runtime.nanoTime();
        List<Q> taken;
        int started;
        synchronized (this) {
            isDispatchDue = false;
            if (waiting.isEmpty()) {
                return;
            }
            taken = waiting;
            waiting = new ArrayList<>(taken.size());
            waitingBytes = 0;
            started = begin(taken.size(), nowNanos);
        }
        List<Batch> batches = new ArrayList<>();
        List<Group> groups = new ArrayList<>(1);
        for (Q request : taken) {
            if (request.isDone()) { // cancelled
                request.onDeparture();
                end(1, started);
            } else {
                addToBatch(request, groups, batches, started, nowNanos);
            }
        }
        batches.forEach(batch -> start(batch, started));
    }

    private void addToBatch(Q request, List<Group> groups, List<Batch> batches, int started, long nowNanos) {
        try {
            groupOf(request, groups, nowNanos).add(request, batches);
        } catch (RuntimeException noRoute) {
            // The single-key path reports that to this caller alone.
            end(1, started);
            sendAlone(request);
        }
    }

    private Group groupOf(Q request, List<Group> groups, long nowNanos) {
        long leftNanos = request.deadlineNanos - nowNanos;
        for (Group group : groups) {
            if (group.accepts(request.options, leftNanos)) {
                return group;
            }
        }
        groups.add(new Group(request.options.forBatch(), leftNanos));
        return groups.getLast();
    }

    private void start(Batch batch, int started) {
        List<Q> requests = batch.requests;
        long startNanos = runtime.nanoTime();
        long leftNanos = batch.deadlineNanos - startNanos;
        if (leftNanos <= 0 || (!isBulk && (requests.size() == 1 || !isNear))) {
            for (Q request : requests) {
                var _ = request.whenComplete((_, failure) -> endAlone(started, startNanos, failure));
                sendAlone(request);
            }
            return;
        }
        var _ = send(requests, batch.shared, leftNanos).thenAccept(delivery -> {
            end(requests.size(), started);
            delivery.run();
            onAnswered(requests, startNanos);
        });
    }

    private void onAnswered(List<Q> requests, long startNanos) {
        List<Q> rest = new ArrayList<>(0);
        for (Q request : requests) {
            if (request.isDone()) {
                request.onDeparture();
            } else {
                rest.add(request);
            }
        }
        long nowNanos = runtime.nanoTime();
        boolean wasOfUse = 2 * rest.size() <= requests.size();
        boolean wasQuick = nowNanos - startNanos < QUICK_NANOS;
        if (!wasOfUse && rest.size() >= BUSY_REQUESTS) {
            isNear = wasQuick;
            bypassEndNanos = nowNanos + Math.min(BYPASS_NANOS_MAX, BYPASS_FACTOR * (nowNanos - startNanos));
        }
        onBatchEnded(requests.size(), wasOfUse && wasQuick);
        if (!rest.isEmpty()) {
            runtime.answers().execute(() -> rest.forEach(this::sendAlone));
        }
    }

    /** Sends a request on the single-key path, and completes it with the result. */
    final void sendAlone(Q request) {
        long leftNanos = request.deadlineNanos - runtime.nanoTime();
        if (request.isDone()) {
            request.onDeparture();
            return;
        }
        CompletableFuture<R> sent = isBulk
                // A bulk call may have far more keys in flight than the cluster can take one by one.
                ? environment.bulkRequests.send(
                        !request.isRetry(),
                        leftNanos,
                        request.bytes,
                        /* reader= */ null,
                        nanos -> depart(request, nanos),
                        () -> new OverloadedException(name + ": " + RequestWindow.REFUSAL, OperationLimit.RETRY_AFTER))
                : depart(request, leftNanos);
        var _ = Failures.cancelling(sent, request);
        var _ = sent.whenComplete((result, failure) -> {
            request.onDeparture();
            if (failure == null) {
                request.complete(result);
            } else {
                request.fail(Failures.unwrap(failure));
            }
        });
    }

    private CompletableFuture<R> depart(Q request, long leftNanos) {
        CompletableFuture<R> sent = leftNanos > 0
                ? Failures.attempt(() -> request.sendAlone(leftNanos))
                : CompletableFuture.failedFuture(new UnavailableException(
                        name + "/" + DynamoException.escape(request.key) + ": no answer within the timeout",
                        Outcome.NOT_APPLIED,
                        /* writeId= */ null,
                        request.batchFailure));
        if (isBulk) {
            environment.limit.keepUntil(sent);
        }
        request.onDeparture();
        return sent;
    }

    /** The requests that have the same options, and about the same time left. */
    private final class Group {
        private final RequestOptions shared;
        private final long leftNanos;
        private final Function<String, ?> destinations;
        private final Map<Object, Batch> latest = new LinkedHashMap<>();

        Group(RequestOptions shared, long leftNanos) {
            this.shared = shared;
            this.leftNanos = leftNanos;
            this.destinations = destinations(shared);
        }

        /** A batch ends at its earliest deadline, which must not cost the other requests much of their time. */
        boolean accepts(RequestOptions options, long otherLeftNanos) {
            return shared.sharesBatchWith(options) && Math.abs(otherLeftNanos - leftNanos) <= Math.abs(leftNanos) / 4;
        }

        void add(Q request, List<Batch> batches) {
            Object destination = destinations.apply(request.key);
            Batch batch = latest.get(destination);
            if (batch == null || batch.requests.size() == BATCH_KEYS_MAX || batch.bytes >= ByteStore.BATCH_BYTES_MAX) {
                batch = new Batch(shared, request.deadlineNanos);
                latest.put(destination, batch);
                batches.add(batch);
            }
            batch.requests.add(request);
            batch.bytes += request.bytes;
            batch.deadlineNanos += Math.min(0, request.deadlineNanos - batch.deadlineNanos);
        }
    }

    private final class Batch {
        final RequestOptions shared;
        final List<Q> requests = new ArrayList<>();
        long deadlineNanos;
        int bytes;

        Batch(RequestOptions shared, long deadlineNanos) {
            this.shared = shared;
            this.deadlineNanos = deadlineNanos;
        }
    }
}
