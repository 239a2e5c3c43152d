package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.internal.runtime.NodeRuntime;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Keeps the low watermark: this node refuses to coordinate a change of a CRDT that has an older timestamp. A CRDT can
 * drop the metadata of old changes only if no more of them can arrive (ADR 0046). Ensuring that takes three steps:
 *
 * <ol>
 *   <li>Each node raises its watermark to {@code lagMillis} behind the slowest member's clock, and stores it.
 *   <li>The members report their stored watermarks. No member accepts a new change below the lowest of them.
 *   <li>After {@code flightMillis}, all changes accepted earlier have arrived, and that lowest value becomes
 *       {@link #completeMillis}.
 * </ol>
 *
 * <p>A watermark never decreases. Any thread may read it; only the node's control lane changes it.
 */
public final class LowWatermark {
    private static final long STEP_MILLIS = 30_000;
    private static final long OVERDUE_MILLIS = 4 * STEP_MILLIS;

    /** A low watermark that all members have stored, and the time by which all earlier writes will have arrived. */
    private record Agreed(long millis, long completeNanos) {}

    private final NodeRuntime runtime;
    private final MetaStore meta;
    private final long flightMillis;
    private final long lagMillis;
    private final Deque<Agreed> agreed = new ArrayDeque<>(); // values between steps 2 and 3, oldest first
    private final LongAdder blockedReads = new LongAdder();
    private long raisedNanos; // when the watermark last rose
    private volatile long millis;
    private volatile long storedMillis;
    private volatile long completeMillis;
    private volatile boolean isStoring;

    public LowWatermark(NodeSettings.Requests limits, NodeRuntime runtime, MetaStore meta) {
        this.runtime = runtime;
        this.meta = meta;
        // The longest time in flight: a write is resent for the retention of its id, and then spends time in transit.
        this.flightMillis = limits.idTtl().plus(limits.messageLifetime()).toMillis();
        // Stay far enough behind the clocks that a new change is not refused for its age, despite retries and skew.
        this.lagMillis =
                flightMillis + limits.idTtl().plus(limits.clockSkewMax()).toMillis();
        byte[] stored = meta.get(MetaKey.LOW_WATERMARK);
        this.storedMillis = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
        this.millis = storedMillis;
        this.raisedNanos = runtime.nanoTime();
    }

    public long millis() {
        return millis;
    }

    /** Returns the low watermark that survives a restart. Only this one is promised to other members. */
    public long storedMillis() {
        return storedMillis;
    }

    /** Returns the lowest timestamp that a writer should use. It has a margin, as the watermark may rise meanwhile. */
    public long writersMillis() {
        return millis + lagMillis / 2;
    }

    /** Returns the time up to which a complete read that starts now sees all changes. */
    public long completeMillis() {
        return completeMillis;
    }

    /**
     * Counts a complete read as blocked if it has failed, or if {@link #completeMillis} lags minutes more than usual.
     */
    public void countRead(boolean hasFailed) {
        if (hasFailed || runtime.wallMillis() - completeMillis > lagMillis + flightMillis + OVERDUE_MILLIS) {
            blockedReads.increment();
        }
    }

    public long blockedReads() {
        return blockedReads.sum();
    }

    /** Adopts a low watermark if it is higher. Any later call retries a write that has failed. */
    public void raise(long toMillis) {
        if (toMillis > millis) {
            millis = toMillis;
            raisedNanos = runtime.nanoTime();
        }
        long next = millis;
        if (!isStoring && next > storedMillis) {
            isStoring = true;
            Runnable stored = () -> {
                storedMillis = next;
                isStoring = false;
            };
            meta.sync(MetaKey.LOW_WATERMARK.put(encode(next)), stored, failure -> isStoring = false);
        }
    }

    static byte[] encode(long millis) {
        return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }

    /**
     * Records the members' reports, advances {@link #completeMillis}, and raises the low watermark if that is due.
     *
     * @param lowestMillis the lowest watermark that a member has stored
     * @param slowestMillis the time on the slowest clock
     * @param mayRise whether a complete read could succeed on every member
     * @param isAlone whether this is the only member, so that no write is in transit
     */
    public void advance(long lowestMillis, long slowestMillis, boolean mayRise, boolean isAlone) {
        long now = runtime.nanoTime();
        if (lowestMillis > (agreed.isEmpty() ? completeMillis : agreed.getLast().millis())) {
            agreed.add(new Agreed(lowestMillis, now + TimeUnit.MILLISECONDS.toNanos(flightMillis)));
        }
        while (!agreed.isEmpty() && (isAlone || now - agreed.getFirst().completeNanos() >= 0)) {
            completeMillis = agreed.remove().millis();
        }
        // The watermark rises once all members have stored its current value and STEP_MILLIS have passed. Skip that
        // wait if reads are blocked and it is a step behind, since a short-lived process might never wait that long.
        boolean isUrgent = blockedReads() > 0 && slowestMillis - lagMillis >= millis + STEP_MILLIS;
        boolean isDue =
                lowestMillis >= millis && (isUrgent || TimeUnit.NANOSECONDS.toMillis(now - raisedNanos) >= STEP_MILLIS);
        // Rise by at least half a step, even if the slowest clock was set back. That is half the speed of real time, so
        // such a clock can catch up.
        raise(mayRise && isDue ? Math.max(millis + STEP_MILLIS / 2, slowestMillis - lagMillis) : millis);
    }
}
