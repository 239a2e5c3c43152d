package io.dynamo.testkit.internal;

/** The clocks of one machine: a monotonic clock with drift, and a wall clock that also jumps. They survive restarts. */
public final class VirtualClock {

    // 2020-09-13; any fixed time works.
    static final long WALL_START_MILLIS = 1_600_000_000_000L;
    private static final long MILLION = 1_000_000;

    private final long driftPpm;
    private long offMillis;
    private int jumps;

    /**
     * @param offMillis the initial error of the wall clock
     * @param driftPpm how much both clocks run fast, in millionths; negative for slow
     */
    public VirtualClock(long offMillis, long driftPpm) {
        this.offMillis = offMillis;
        this.driftPpm = driftPpm;
    }

    /** Returns the time of the monotonic clock. */
    long nanos(long virtualNanos) {
        // Avoids multiplying all nanoseconds, which would overflow.
        return virtualNanos
                + Math.floorDiv(virtualNanos, MILLION) * driftPpm
                + Math.floorMod(virtualNanos, MILLION) * driftPpm / MILLION;
    }

    /** Converts a delay by this machine's clock to virtual time. */
    long virtualDelay(long nanos) {
        return nanos - Math.floorDiv(nanos, MILLION) * driftPpm;
    }

    /** Returns the time of the wall clock in microseconds. */
    long wallMicros(long virtualNanos) {
        return (WALL_START_MILLIS + offMillis) * 1_000 + nanos(virtualNanos) / 1_000;
    }

    /** Returns the time of the wall clock in milliseconds. */
    public long wallMillis(long virtualNanos) {
        return wallMicros(virtualNanos) / 1_000;
    }

    /** Returns how often the wall clock has jumped. */
    public int jumps() {
        return jumps;
    }

    /** Changes the wall clock; timeouts are not affected. */
    void jump(long millis) {
        offMillis += millis;
        jumps++;
    }
}
