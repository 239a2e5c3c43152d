package io.dynamo.internal.operation;

import io.dynamo.api.OverloadedException;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests of a node or client, as a fair semaphore with a bounded queue (ADR 0065). Thread-safe.
 *
 * <p>Each has three windows: for gets, for writes, and for those requests of bulk calls that no batch has taken.
 *
 * <p>A loop of asynchronous calls, or a virtual thread per task, starts writes much faster than a cluster completes
 * them. If all were sent, they would time out with unknown outcomes. If the excess were rejected, even an idle cluster
 * would fail a short burst. So a limited number of requests run, and the others wait here in order of arrival, where
 * they can still fail as not applied. An operation that has already read its key goes first, so that no read is wasted.
 *
 * <p>Queueing does not help under sustained overload. A new operation is rejected at once if the queue is full, or if
 * the oldest one has been waiting for more than half of the time that the new one may wait.
 *
 * <p><b>No permit depends on a thread of the application.</b> A permit covers one request, from when it is sent until
 * it is answered. An update's function may therefore be slow, or start other writes. New operations do wait while many
 * earlier ones have yet to process their reads, but only as long as those make progress.
 */
@SuppressWarnings("CollectionUndefinedEquality") // requests and operations are compared by identity
public final class RequestWindow {
    /** A write is rejected at once if the oldest one has been queued for half of the time that this one may wait. */
    private static final int BACKLOG_DIVISOR = 2;

    /** The number of writes that are always admitted, and the number of permits in a warm process. */
    public static final int WRITES_MIN = 256;

    public static final String REFUSAL = "the write was not sent, because too many writes are queued:"
            + " start fewer at once, raise the timeout, or retry later";

    public static final String READ_REFUSAL = "the read was not sent, because too many reads are queued:"
            + " start fewer at once, raise the timeout, or retry later";

    /** With so few operations in flight, a get needs no permit. A node runs that many calls at once. */
    static final int UNCOUNTED_READS = 64;

    /** As many calls as a node lets wait for one client. Writes reach that number only while they travel in batches. */
    private static final int REQUESTS_MAX = 1_000;

    /** Half as many as the application's other writes may have. */
    private static final int BULK_REQUESTS_MAX = WRITES_MIN / 2;

    /** A client may have that many gets in flight for each such part of its round trip, as they then queue nowhere. */
    private static final long READ_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** A get keeps its permit for one to two such periods, so that unavailable keys do not hold up the others. */
    private static final long READ_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A request that waits for a permit keeps half of its remaining time for being sent. */
    private static final int SEND_DIVISOR = 2;

    /** Caps that half, so that the requests of a burst can spend most of a long timeout waiting for their permits. */
    private static final long SEND_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The number of permits in a new process, which is slow until its classes are loaded. */
    private static final int COLD_PERMITS = 16;

    private static final int NEW_PERMITS_PER_SUCCESS = 8;

    /** No further request is sent while this many bytes are in flight, so that a burst fits the transport's queues. */
    private static final int RUNNING_BYTES_MAX = 4 << 20;

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The readers no longer hold up new operations if none of them has continued during this many checks. */
    private static final int STALLED_CHECKS = 5;

    private final NodeRuntime runtime;
    private final OperationLimit limit;
    private final int permitsMax;
    private final long queuedMax;
    private final boolean isForReads;
    /** The queued first requests of operations, oldest first. */
    private final Map<CompletableFuture<Boolean>, Waiting> first = new LinkedHashMap<>();
    /** The queued requests of operations that have had a permit before. */
    private final Map<CompletableFuture<Boolean>, Waiting> later = new LinkedHashMap<>();
    /** The operations that have been permitted to read, and have not begun to process the answer. */
    private final Set<Object> readers = new HashSet<>();

    private volatile int permits; // changed under the lock

    /** The permits beyond that number, which batches have earned. */
    private int batchPermits;

    // The requests that hold a permit: those sent in the current period, and in the previous one. Only reads have
    // periods.
    private int running;
    private int runningLonger;
    private long periodStartNanos;
    private long previousPeriodStartNanos;

    /** All requests in flight, including the gets that have lost their permits. */
    private int inFlight;

    /** Whether a node has refused one of a client's gets since the window was last idle. */
    private boolean isRefused;

    private long runningBytes;
    /** The shortest time that a get has taken; 0 before the first. */
    private long fastestNanos;

    private boolean isChecking;
    private int checksWithoutProgress;

    private record Waiting(
            CompletableFuture<Boolean> permit,
            long sinceNanos,
            long waitNanos,
            int bytes,
            @Nullable Object reader) {}

    private RequestWindow(
            NodeRuntime runtime, OperationLimit limit, int permitsMax, long queuedMax, boolean isForReads) {
        this.runtime = runtime;
        this.limit = limit;
        this.permitsMax = permitsMax;
        this.queuedMax = queuedMax;
        this.isForReads = isForReads;
        this.permits = isForReads ? readPermits() : COLD_PERMITS;
        this.periodStartNanos = runtime.nanoTime();
        this.previousPeriodStartNanos = periodStartNanos;
    }

    static RequestWindow forWrites(NodeRuntime runtime, OperationLimit limit) {
        return new RequestWindow(runtime, limit, WRITES_MIN, limit.operationsMax(), /* isForReads= */ false);
    }

    /** Leaves a quarter of the limit to other operations. A queued get holds only its key, so more of them may wait. */
    static RequestWindow forReads(NodeRuntime runtime, OperationLimit limit) {
        return new RequestWindow(
                runtime,
                limit,
                Math.max(UNCOUNTED_READS, limit.operationsMax() / 4 * 3),
                2L * limit.operationsMax(),
                /* isForReads= */ true);
    }

    /** These operations are not in the node's or client's limit, so they must not count as queued there. */
    static RequestWindow forBulk(NodeRuntime runtime) {
        OperationLimit none = new OperationLimit(Integer.MAX_VALUE, "", () -> {});
        return new RequestWindow(runtime, none, BULK_REQUESTS_MAX, Long.MAX_VALUE, /* isForReads= */ false);
    }

    /**
     * Sends a request when it has a permit. It waits for that as long as enough time remains for sending.
     *
     * @param isFirst whether its operation has had no permit before
     * @param reader the operation, if it reads in order to write; {@link #resumed} must then follow
     * @param request sends the request, with the time that is left
     * @param refusal creates the failure of a request that gets no permit
     */
    <T> CompletableFuture<T> send(
            boolean isFirst,
            long leftNanos,
            int bytes,
            @Nullable Object reader,
            LongFunction<CompletableFuture<T>> request,
            Supplier<OverloadedException> refusal) {
        if (leftNanos <= 0) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        long startNanos = runtime.nanoTime();
        long waitNanos = leftNanos - Math.min(leftNanos / SEND_DIVISOR, SEND_NANOS_MAX);
        CompletableFuture<Boolean> permit = acquire(isFirst, waitNanos, bytes, reader);
        if (permit.getNow(false)) {
            return withPermit(() -> request.apply(leftNanos), bytes, startNanos);
        }
        // The caller cancels a copy of this stage, so that a granted permit is always used and released.
        CompletableFuture<T> answer = permit.thenComposeAsync(
                isGranted -> {
                    if (!isGranted) {
                        throw refusal.get();
                    }
                    long nowNanos = runtime.nanoTime();
                    long restNanos = leftNanos - (nowNanos - startNanos);
                    // A pause of the process may have used up the timeout.
                    return withPermit(
                            () -> restNanos > 0
                                    ? request.apply(restNanos)
                                    : CompletableFuture.failedFuture(refusal.get()),
                            bytes,
                            nowNanos);
                },
                permit.isDone() ? Runnable::run : runtime.answers());
        return Failures.cancelling(permit, answer.copy());
    }

    /**
     * Sends a get that a node has refused once more, if the client had more gets in flight than a node queues. It has
     * then taken slow nodes for distant or unavailable ones, and now sends no more than that until the burst is over.
     */
    <T> CompletableFuture<T> resend(
            OverloadedException refusal, long leftNanos, LongFunction<CompletableFuture<T>> request) {
        boolean wasExcess;
        synchronized (this) {
            isRefused |= limit.isForClient && inFlight >= REQUESTS_MAX;
            wasExcess = isRefused;
        }
        return wasExcess
                ? send(/* isFirst= */ false, leftNanos, /* bytes= */ 0, /* reader= */ null, request, () -> refusal)
                : CompletableFuture.failedFuture(refusal);
    }

    private <T> CompletableFuture<T> withPermit(Supplier<CompletableFuture<T>> request, int bytes, long sentNanos) {
        CompletableFuture<T> sent;
        try {
            sent = request.get();
        } catch (Throwable e) {
            sent = CompletableFuture.failedFuture(e); // Even an Error must not keep the permit.
        }
        var _ = sent.whenComplete((_, failure) -> release(bytes, failure == null, sentNanos));
        return sent;
    }

    /** Requests a permit. The future reports whether it was granted in time; if so, {@link #release} must follow. */
    private CompletableFuture<Boolean> acquire(boolean isFirst, long waitNanos, int bytes, @Nullable Object reader) {
        var queue = isFirst ? first : later;
        CompletableFuture<Boolean> permit;
        boolean wasChecking;
        synchronized (this) {
            if (later.isEmpty() && queue.isEmpty() && hasPermit(isFirst)) {
                take(bytes, reader);
                return CompletableFuture.completedFuture(true);
            }
            if (isFirst
                    && running + first.size() >= WRITES_MIN
                    && (first.size() + later.size() >= queuedMax || delayNanos() > waitNanos / BACKLOG_DIVISOR)) {
                return CompletableFuture.completedFuture(false);
            }
            permit = new CompletableFuture<>();
            queue.put(permit, new Waiting(permit, runtime.nanoTime(), waitNanos, bytes, reader));
            limit.countQueued(1);
            wasChecking = isChecking;
            isChecking = true;
        }
        var unused = permit.whenComplete((isGranted, failure) -> {
            limit.countQueued(-1);
            synchronized (this) {
                queue.remove(permit);
            }
        });
        if (!wasChecking) {
            checkLater();
        }
        return permit;
    }

    private void checkLater() {
        var unused = runtime.delay(CHECK_NANOS).thenRun(this::check);
    }

    /** Runs while requests are queued. It refuses the overdue ones, and stops waiting for readers that have stalled. */
    private void check() {
        List<Waiting> overdue;
        boolean goesOn;
        synchronized (this) {
            long nowNanos = runtime.nanoTime();
            overdue = Stream.concat(later.values().stream(), first.values().stream())
                    .filter(request -> nowNanos - request.sinceNanos >= request.waitNanos)
                    .toList();
            if (isForReads && nowNanos - periodStartNanos >= READ_PERIOD_NANOS) {
                runningLonger = running;
                running = 0;
                previousPeriodStartNanos = periodStartNanos;
                periodStartNanos = nowNanos;
            }
            if (++checksWithoutProgress >= STALLED_CHECKS) {
                readers.clear();
            }
            isChecking = goesOn = !first.isEmpty() || !later.isEmpty();
        }
        overdue.forEach(request -> request.permit.complete(false));
        grantWaiting();
        if (goesOn) {
            checkLater();
        }
    }

    /** Returns a permit. A success shows that a new process can send more requests at once. */
    private void release(int bytes, boolean hasSucceeded, long sentNanos) {
        synchronized (this) {
            // A request that was sent just as a period ended may count for the wrong one, until that is over too.
            if (sentNanos - periodStartNanos >= 0) {
                running = Math.max(0, running - 1);
            } else if (sentNanos - previousPeriodStartNanos >= 0) {
                runningLonger = Math.max(0, runningLonger - 1);
            }
            inFlight--;
            runningBytes -= bytes;
            if (!isForReads) {
                permits = Math.min(permitsMax, permits + (hasSucceeded ? NEW_PERMITS_PER_SUCCESS : 0));
            } else if (hasSucceeded && (fastestNanos == 0 || fastestNanos > READ_TRIP_NANOS)) {
                long tookNanos = Math.max(1, runtime.nanoTime() - sentNanos);
                fastestNanos = fastestNanos == 0 ? tookNanos : Math.min(fastestNanos, tookNanos);
                permits = readPermits();
            }
            batchPermits = Math.max(0, batchPermits - (hasSucceeded ? 0 : NEW_PERMITS_PER_SUCCESS));
            if (first.isEmpty() && later.isEmpty()) {
                isRefused &= inFlight > 0;
                return;
            }
        }
        grantWaiting();
    }

    /** Gets that have lost their permits still count here, so that they leave room in the limit of operations. */
    private int readsInFlightMax() {
        return isRefused ? Math.min(permitsMax, REQUESTS_MAX) : Math.max(permitsMax, limit.operationsMax() / 8 * 7);
    }

    private int readPermits() {
        long ofClient = REQUESTS_MAX * Math.max(1, fastestNanos / READ_TRIP_NANOS);
        return limit.isForClient ? (int) Math.min(permitsMax, ofClient) : permitsMax;
    }

    /** Returns whether only a few requests have succeeded yet. */
    boolean isCold() {
        return permits < permitsMax;
    }

    /** Widens a full window by the writes that a batch has stored quickly. Any other batch takes all that back. */
    synchronized void onBatch(int writes, boolean hasSucceededFast) {
        int earned = first.isEmpty() ? 0 : writes;
        batchPermits = hasSucceededFast ? Math.min(REQUESTS_MAX - permitsMax, batchPermits + earned) : 0;
    }

    /** Reports that the thread of an operation has continued after its read, or has given it up. */
    void resumed(Object reader) {
        synchronized (this) {
            readers.remove(reader);
            checksWithoutProgress = 0;
            if (first.isEmpty()) {
                return;
            }
        }
        grantWaiting();
    }

    private void grantWaiting() {
        for (Waiting next = grantNext(); next != null; next = grantNext()) {
            if (!next.permit.complete(true)) {
                giveBack(next);
            }
        }
    }

    private synchronized @Nullable Waiting grantNext() {
        var queue = later.isEmpty() ? first : later;
        if (queue.isEmpty() || !hasPermit(/* isFirst= */ later.isEmpty())) {
            return null;
        }
        Waiting next = queue.values().iterator().next();
        queue.remove(next.permit);
        take(next.bytes, next.reader);
        return next;
    }

    private boolean hasPermit(boolean isFirst) {
        return running + runningLonger < permits + batchPermits
                && (!isForReads || inFlight < readsInFlightMax())
                && runningBytes < RUNNING_BYTES_MAX
                && (!isFirst || readers.size() < WRITES_MIN + batchPermits);
    }

    private void take(int bytes, @Nullable Object reader) {
        running++;
        inFlight++;
        runningBytes += bytes;
        if (reader != null) {
            readers.add(reader);
        }
    }

    /** Frees the permit of a request that has timed out or been cancelled just as it was granted. */
    private synchronized void giveBack(Waiting request) {
        running = Math.max(0, running - 1);
        inFlight--;
        runningBytes -= request.bytes;
        readers.remove(request.reader);
    }

    /** Returns how long the oldest new operation has been queued. */
    private long delayNanos() {
        return first.isEmpty()
                ? 0
                : runtime.nanoTime() - first.values().iterator().next().sinceNanos;
    }
}
