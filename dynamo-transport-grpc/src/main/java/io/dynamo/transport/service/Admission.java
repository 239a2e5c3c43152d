package io.dynamo.transport.service;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the calls of clients begin, so that an overloaded node spends its time on calls that can still succeed.
 *
 * <ul>
 *   <li>The number of running calls is limited. The limit shrinks with each slow call, and grows with each fast call
 *       while others of its kind, reads or writes, wait.
 *   <li>Reads and writes may each run a minimum number of calls beyond that limit. So writes that wait for a missing
 *       quorum do not keep reads out.
 *   <li>Each connection has one queue for reads and one for writes, and all queues are served round-robin. Within a
 *       queue, the call with the most time left begins first, because under overload FIFO would serve all too late.
 *   <li>A waiting call is refused only when its waiting time is over or the queue is full. Refusing it earlier would
 *       only make its client send the next call sooner.
 *   <li>{@link FloodControl} pauses connections whose calls are mostly refused or cancelled.
 * </ul>
 *
 * <p>Thread-safe. Calls are begun and refused outside the lock.
 */
final class Admission {

    static final int RUNNING_MIN = 16;
    static final int RUNNING_INITIAL = 64;
    static final int RUNNING_MAX = 1_000;
    static final int WAITING_PER_QUEUE_MAX = 1_000;

    /** A call is slow if it takes more than a quarter of the time that its work was given. */
    private static final int SLOW_DIVISOR = 4;

    /** A request may wait for a primary replica for a third of that time (ADR 0022). */
    private static final int PRIMARY_WAIT_DIVISOR = 3;

    /** A fast call adds this to the limit and a slow call subtracts 1, so eight fast calls offset one slow call. */
    private static final double GROWTH = 1.0 / 8;

    /** Reads or writes are stalled if none of them has been fast for this long. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Comparator<Waiting> BY_END =
            Comparator.comparingLong(Waiting::endNanos).thenComparingLong(Waiting::number);

    /** A call of a client. Exactly one of {@link #begin} and {@link #refuse} is called. */
    interface Call {

        /** Returns an object that is equal for all calls of one connection. */
        Object connection();

        boolean isWrite();

        /** Returns the memory that the call holds while it waits. */
        long bytes();

        /** Returns how long the call may wait. */
        long maxWaitNanos();

        /** Returns whether the client has given up. */
        boolean isCancelled();

        /** Begins the work; {@link Admission#onCallEnded} must follow. */
        void begin();

        void refuse();
    }

    /** A queued call. Its waiting time is over at {@code endNanos}; {@code number} is its order of arrival. */
    private record Waiting(Call call, long endNanos, long number) {}

    /** Counts the reads, or the writes. */
    private static final class Kind {
        int running;
        int waiting;
        long lastFastNanos;
    }

    private record QueueId(Object connection, Kind kind) {}

    private final LongSupplier clock;
    private final Executor timer;
    private final LongPredicate hasAwaitedPrimaryWithin;
    private final long waitingBytesMax;
    private final FloodControl floodControl;
    private final NavigableSet<Waiting> waiting = new TreeSet<>(BY_END);
    // The waiting calls again, grouped by queue. The queue that is served next comes first.
    private final Map<QueueId, NavigableSet<Waiting>> queues = new LinkedHashMap<>();
    // Counts unhandled invocations of beginWaiting. Only the thread that raises it from 0 does the work, and repeats it
    // until the count is 0 again. This prevents recursion when a call ends as soon as it begins.
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final Kind reads = new Kind();
    private final Kind writes = new Kind();
    private long waitingBytes;
    private long arrivals;
    private double runningLimit = RUNNING_INITIAL;
    private boolean isTimerSet;

    /**
     * Creates the admission control of a node.
     *
     * @param clock the current time in nanoseconds
     * @param timer runs a task a few milliseconds later
     * @param hasAwaitedPrimaryWithin whether the node has waited for a primary replica in the last so many nanoseconds
     */
    Admission(
            LongSupplier clock,
            Executor timer,
            long waitingBytesMax,
            FloodControl floodControl,
            LongPredicate hasAwaitedPrimaryWithin) {
        this.hasAwaitedPrimaryWithin = hasAwaitedPrimaryWithin;
        this.floodControl = floodControl;
        this.timer = timer;
        this.clock = clock;
        this.waitingBytesMax = waitingBytesMax;
        reads.lastFastNanos = clock.getAsLong();
        writes.lastFastNanos = clock.getAsLong();
    }

    /** Begins a call, or lets it wait. If too many wait, those with the least time left are refused. */
    void offer(Call call) {
        if (call.maxWaitNanos() <= 0) {
            call.refuse();
        } else if (tryAcquireSlot(call)) {
            call.begin();
        } else {
            enqueue(call).forEach(Call::refuse);
            setTimer();
            beginWaiting();
        }
    }

    /** Records the end of a call that was begun, and begins the next ones. */
    void onCallEnded(Call call, boolean wasSlow) {
        if (releaseSlot(call, wasSlow)) {
            beginWaiting();
        }
    }

    /** Returns whether the duration of a call is a sign of overload. The node's own wait for a primary is none. */
    boolean isSlow(long tookNanos, long givenNanos) {
        long excessNanos = tookNanos - givenNanos / SLOW_DIVISOR;
        return excessNanos > 0
                && (excessNanos > givenNanos / PRIMARY_WAIT_DIVISOR || !hasAwaitedPrimaryWithin.test(tookNanos));
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    private void onTimer() {
        synchronized (this) {
            isTimerSet = false;
            floodControl.tick(!waiting.isEmpty() && !isOverdue(waiting.last()), clock.getAsLong());
        }
        for (Call call = pollOverdue(); call != null; call = pollOverdue()) {
            call.refuse();
        }
        setTimer();
    }

    private synchronized void setTimer() {
        if (!isTimerSet && (!waiting.isEmpty() || floodControl.isAnyPaused())) {
            isTimerSet = true;
            timer.execute(this::onTimer);
        }
    }

    private void beginWaiting() {
        for (int due = wakeUps.getAndIncrement() == 0 ? 1 : 0; due > 0; due = wakeUps.addAndGet(-due)) {
            for (Call call = pollNextToBegin(); call != null; call = pollNextToBegin()) {
                call.begin();
            }
        }
    }

    private Kind kindOf(Call call) {
        return call.isWrite() ? writes : reads;
    }

    private QueueId queueOf(Call call) {
        return new QueueId(call.connection(), kindOf(call));
    }

    private synchronized boolean tryAcquireSlot(Call call) {
        Kind kind = kindOf(call);
        if (waiting.isEmpty() ? !hasRoom(kind) : kind.running >= RUNNING_MIN) {
            return false;
        }
        // The other kind waits for a fault, and not for the CPU. Pausing this connection would only stop this kind too.
        if (!waiting.isEmpty() && clock.getAsLong() - (kind == reads ? writes : reads).lastFastNanos > STALLED_NANOS) {
            floodControl.forgetLosses(call.connection());
        }
        kind.running++;
        return true;
    }

    private boolean hasRoom(Kind kind) {
        return reads.running + writes.running < runningLimit || kind.running < RUNNING_MIN;
    }

    private synchronized boolean releaseSlot(Call call, boolean wasSlow) {
        Kind kind = kindOf(call);
        kind.running--;
        if (wasSlow) {
            runningLimit = Math.max(RUNNING_MIN, runningLimit - 1);
        } else {
            kind.lastFastNanos = clock.getAsLong();
            // Fast reads do not show that there is room for more writes.
            runningLimit = Math.min(RUNNING_MAX, runningLimit + (kind.waiting > 0 ? GROWTH : 0));
        }
        return !waiting.isEmpty();
    }

    /** Adds a waiting call, and returns the calls that were evicted to stay within the queue limits. */
    private synchronized List<Call> enqueue(Call call) {
        Waiting added = new Waiting(call, clock.getAsLong() + call.maxWaitNanos(), arrivals++);
        NavigableSet<Waiting> queue = queues.computeIfAbsent(queueOf(call), id -> new TreeSet<>(BY_END));
        queue.add(added);
        waiting.add(added);
        kindOf(call).waiting++;
        waitingBytes += call.bytes();
        List<Call> displaced = new ArrayList<>();
        if (queue.size() > WAITING_PER_QUEUE_MAX) {
            displaced.add(evict(queue.first()));
        }
        while (waitingBytes > waitingBytesMax) {
            displaced.add(evict(waiting.first()));
        }
        return displaced;
    }

    private synchronized @Nullable Call pollNextToBegin() {
        NavigableSet<Waiting> queue = hasRoom(reads) || hasRoom(writes) ? nextQueue() : null;
        if (queue == null) {
            return null;
        }
        Call call = remove(queue.last());
        if (call.isCancelled()) {
            floodControl.recordLost(call.connection(), clock.getAsLong());
        } else {
            floodControl.recordServed(call.connection());
        }
        // Round-robin: if the queue has more calls waiting, it moves to the end of the order.
        QueueId id = queueOf(call);
        if (queues.remove(id) != null) {
            queues.put(id, queue);
        }
        id.kind().running++;
        return call;
    }

    /** Returns the first queue that has a call with room to run and waiting time left; null if there is none. */
    private @Nullable NavigableSet<Waiting> nextQueue() {
        for (Map.Entry<QueueId, NavigableSet<Waiting>> queue : queues.entrySet()) {
            if (hasRoom(queue.getKey().kind()) && !isOverdue(queue.getValue().last())) {
                return queue.getValue();
            }
        }
        return null;
    }

    private synchronized @Nullable Call pollOverdue() {
        return waiting.isEmpty() || !isOverdue(waiting.first()) ? null : evict(waiting.first());
    }

    private boolean isOverdue(Waiting call) {
        return clock.getAsLong() - call.endNanos >= 0;
    }

    private Call evict(Waiting entry) {
        floodControl.recordLost(entry.call.connection(), clock.getAsLong());
        return remove(entry);
    }

    private Call remove(Waiting entry) {
        waiting.remove(entry);
        kindOf(entry.call).waiting--;
        waitingBytes -= entry.call.bytes();
        queues.computeIfPresent(queueOf(entry.call), (id, queue) -> {
            queue.remove(entry);
            return queue.isEmpty() ? null : queue;
        });
        return entry.call;
    }
}
