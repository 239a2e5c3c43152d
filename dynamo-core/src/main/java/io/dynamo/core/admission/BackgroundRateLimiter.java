package io.dynamo.core.admission;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Limits the rate of one kind of background work (Dynamo §6.5). The rate is a configured number of bytes per second,
 * times the <em>share</em>, a fraction that {@link BackgroundThrottle} lowers while requests are slow. Thread-safe.
 *
 * <p>It is a token bucket that may go into debt. A task asks for permission before each <em>slice</em>, or unit of
 * work. A slice of any size is granted while there is no debt. Its bytes are then added to the debt, which shrinks at
 * the rate.
 */
public final class BackgroundRateLimiter {

    /** The shortest wait before a refused task asks again. */
    public static final long WAIT_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The longest wait. It is capped because the share may grow while a task waits. */
    static final long WAIT_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Unused rate accumulates for at most this long: larger bursts would slow requests down. */
    private static final long BURST_NANOS = 5 * WAIT_MIN_NANOS;

    private final NodeRuntime runtime;
    private final long bytesPerSecond;
    private final BackgroundThrottle throttle;
    private final BackgroundMemory memory;
    private final AtomicReference<Overdraft> overdraft;
    // The time at which the slices of all waiting work will have been paid for.
    private final AtomicLong turnsEndNanos;

    /**
     * The bytes used ahead of the rate: a debt that is paid off over time.
     *
     * @param bytes negative for unused rate
     * @param atNanos the time of this balance
     */
    private record Overdraft(double bytes, long atNanos) {
        Overdraft plus(long more) {
            return new Overdraft(bytes + more, atNanos);
        }
    }

    /** Creates a limiter whose rate is {@code bytesPerSecond} while the share is 1. */
    public BackgroundRateLimiter(
            NodeRuntime runtime, long bytesPerSecond, BackgroundThrottle throttle, BackgroundMemory memory) {
        this.runtime = runtime;
        this.bytesPerSecond = bytesPerSecond;
        this.throttle = throttle;
        this.memory = memory;
        this.overdraft = new AtomicReference<>(new Overdraft(0, runtime.nanoTime() - BURST_NANOS));
        this.turnsEndNanos = new AtomicLong(runtime.nanoTime());
    }

    public BackgroundMemory memory() {
        return memory;
    }

    /** Requests permission for a slice of about this size. Returns false if the work has to ask again later. */
    public boolean tryAcquire(long bytes) {
        while (true) {
            Overdraft before = lastBalance();
            Overdraft now = balanceNow(before);
            boolean isGranted = now.bytes() < 0;
            if (overdraft.compareAndSet(before, isGranted ? now.plus(bytes) : now)) {
                return isGranted;
            }
        }
    }

    /**
     * Reserves a turn for a refused slice of about this size, and returns the nanoseconds until the task should ask
     * again. Each turn follows the earlier ones: if all waiting tasks polled at once, that would cost more than the
     * work.
     */
    public long reserveTurn(long bytes) {
        long now = runtime.nanoTime();
        double rate = rate();
        long debtNanos = payOffNanos(balanceNow(lastBalance()).bytes(), rate);
        long sliceNanos = payOffNanos((double) bytes, rate);
        // This turn begins when the debt and all earlier turns are paid off, and lasts until its own bytes are.
        long end = turnsEndNanos.updateAndGet(last ->
                now + Math.min(WAIT_MAX_NANOS, Math.max(last - now, debtNanos) + sliceNanos));
        return Math.max(WAIT_MIN_NANOS, Math.max(debtNanos, end - sliceNanos - now));
    }

    private static long payOffNanos(double bytes, double rate) {
        return Math.min(WAIT_MAX_NANOS, Math.max(0, (long) (bytes / rate)));
    }

    /** Charges the extra bytes of a slice that turned out larger than requested. */
    public void charge(long bytes) {
        overdraft.updateAndGet(before -> before.plus(bytes));
    }

    private Overdraft lastBalance() {
        return Objects.requireNonNull(overdraft.get());
    }

    /**
     * Returns the balance after paying off debt for the time that has passed. The current rate applies to all of that
     * time, so a large slice is not held back by a rate that was low earlier.
     */
    private Overdraft balanceNow(Overdraft before) {
        long now = runtime.nanoTime();
        double rate = rate();
        return new Overdraft(Math.max(before.bytes() - rate * (now - before.atNanos()), -rate * BURST_NANOS), now);
    }

    /** Returns bytes per nanosecond at the current share. */
    private double rate() {
        return bytesPerSecond * throttle.share() / SECOND_NANOS;
    }
}
