package io.dynamo.core.admission;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Limits the rate of one kind of background work (Dynamo §6.5): a number of bytes per second, times the share that
 * {@link BackgroundThrottle} allows. Work asks for permission before each slice. Thread-safe.
 */
public final class BackgroundRateLimiter {

    /** The shortest wait before work asks again. */
    public static final long WAIT_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The longest wait, because the share may have grown meanwhile. */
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
        Overdraft and(long more) {
            return new Overdraft(bytes + more, atNanos);
        }
    }

    /**
     * @param bytesPerSecond the rate at share 1
     */
    public BackgroundRateLimiter(
            NodeRuntime runtime, long bytesPerSecond, BackgroundThrottle throttle, BackgroundMemory memory) {
        this.runtime = runtime;
        this.bytesPerSecond = bytesPerSecond;
        this.throttle = throttle;
        this.memory = memory;
        this.overdraft = new AtomicReference<>(new Overdraft(0, runtime.nanoTime() - BURST_NANOS));
        this.turnsEndNanos = new AtomicLong(runtime.nanoTime());
    }

    /** Returns the memory limit for waiting records. */
    public BackgroundMemory memory() {
        return memory;
    }

    /**
     * Asks for a slice. A slice larger than the rate is allowed as well; later ones wait for it.
     *
     * @param bytes the approximate size
     * @return false if the work has to wait and ask again later
     */
    public boolean take(long bytes) {
        while (true) {
            Overdraft before = before();
            Overdraft now = paid(before);
            boolean isGiven = now.bytes() < 0;
            if (overdraft.compareAndSet(before, isGiven ? now.and(bytes) : now)) {
                return isGiven;
            }
        }
    }

    /**
     * Returns how long refused work should wait before it asks again. Waiting work takes turns: otherwise the polling
     * would cost more than the work.
     *
     * @param bytes the approximate size
     * @return nanoseconds from now
     */
    public long turnNanos(long bytes) {
        long now = runtime.nanoTime();
        double rate = rate();
        long paid = nanos(paid(before()).bytes(), rate);
        long own = nanos((double) bytes, rate);
        // A slice is paid for after it is taken: a turn begins when the slices before it are paid for.
        long end = turnsEndNanos.updateAndGet(last -> now + Math.min(WAIT_MAX_NANOS, Math.max(last - now, paid) + own));
        return Math.max(WAIT_MIN_NANOS, Math.max(paid, end - own - now));
    }

    private static long nanos(double bytes, double rate) {
        return Math.min(WAIT_MAX_NANOS, Math.max(0, (long) (bytes / rate)));
    }

    /**
     * Adds bytes to a slice that turned out larger than asked for.
     *
     * @param bytes the difference
     */
    public void pay(long bytes) {
        overdraft.updateAndGet(before -> before.and(bytes));
    }

    private Overdraft before() {
        return Objects.requireNonNull(overdraft.get());
    }

    /**
     * Returns the balance now. It is paid at the current rate, so a large slice does not wait for a rate that was low
     * earlier.
     */
    private Overdraft paid(Overdraft before) {
        long now = runtime.nanoTime();
        double rate = rate();
        return new Overdraft(Math.max(before.bytes() - rate * (now - before.atNanos()), -rate * BURST_NANOS), now);
    }

    /** Returns bytes per nanosecond at the current share. */
    private double rate() {
        return bytesPerSecond * throttle.share() / SECOND_NANOS;
    }
}
