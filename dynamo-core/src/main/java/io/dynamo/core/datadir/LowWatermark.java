package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.internal.runtime.NodeRuntime;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Keeps the low watermark: the lowest timestamp of a document change that this node will coordinate. It never decreases
 * (ADR 0046).
 *
 * <p>Any thread may read it; the control lane changes it.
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
    private final Deque<Agreed> agreed = new ArrayDeque<>();
    private final LongAdder blockedReads = new LongAdder();
    private long raisedNanos;
    private volatile long millis;
    private volatile long storedMillis;
    private volatile long completeMillis;
    private volatile boolean isStoring;

    public LowWatermark(NodeSettings.Requests limits, NodeRuntime runtime, MetaStore meta) {
        this.runtime = runtime;
        this.meta = meta;
        // A minted write is sent for at most the retention of its id, and may then wait in a frame.
        this.flightMillis = limits.idTtl().plus(limits.messageLifetime()).toMillis();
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

    /** Returns the low watermark for writers. It has a margin, as it may rise before their write arrives. */
    public long writersMillis() {
        return millis + lagMillis / 2;
    }

    /** Returns the time up to which a complete read that begins now has every change. */
    public long completeMillis() {
        return completeMillis;
    }

    /** Counts a complete read as blocked if it has failed, or is minutes further behind this node's clock than usual. */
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
     * Notes what the members report, and raises the low watermark if that is due.
     *
     * @param lowestMillis the lowest watermark that a member has stored
     * @param slowestMillis the time on the slowest clock
     * @param mayRise whether a complete read could succeed on every member
     * @param isAlone whether this is the only member, so that no write is in a frame
     */
    public void round(long lowestMillis, long slowestMillis, boolean mayRise, boolean isAlone) {
        long now = runtime.nanoTime();
        if (lowestMillis > (agreed.isEmpty() ? completeMillis : agreed.getLast().millis())) {
            agreed.add(new Agreed(lowestMillis, now + TimeUnit.MILLISECONDS.toNanos(flightMillis)));
        }
        while (!agreed.isEmpty() && (isAlone || now - agreed.getFirst().completeNanos() >= 0)) {
            completeMillis = agreed.remove().millis();
        }
        // A program that opens its node only briefly would never run for a whole step.
        boolean isAwaited = blockedReads() > 0 && slowestMillis - lagMillis >= millis + STEP_MILLIS;
        boolean isDue = lowestMillis >= millis
                && (isAwaited || TimeUnit.NANOSECONDS.toMillis(now - raisedNanos) >= STEP_MILLIS);
        // Advance the watermark at half of real time, so that a clock that was set back can catch up.
        raise(mayRise && isDue ? Math.max(millis + STEP_MILLIS / 2, slowestMillis - lagMillis) : millis);
    }
}
