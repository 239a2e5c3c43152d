package io.dynamo.testkit.internal;

/**
 * Derives a machine's monotonic clock and wall clock from <em>virtual time</em>, the true time of the simulation. Both
 * clocks drift, and the wall clock can also jump. They survive restarts of the node.
 */
public final class VirtualClock {

    // 2020-09-13; any fixed time works.
    static final long WALL_START_MILLIS = 1_600_000_000_000L;
    private static final long MILLION = 1_000_000;

    private final long driftPpm;
    private long offsetMillis;
    private int jumps;

    /**
     * @param initialOffsetMillis the initial offset of the wall clock from the true time
     * @param driftPpm how much too fast both clocks run, in parts per million; negative if they are too slow
     */
    public VirtualClock(long initialOffsetMillis, long driftPpm) {
        this.offsetMillis = initialOffsetMillis;
        this.driftPpm = driftPpm;
    }

    /** Returns the time of the monotonic clock. */
    long nanos(long virtualNanos) {
        // Adds virtualNanos * driftPpm / MILLION in two parts, because the full product could overflow.
        return virtualNanos
                + Math.floorDiv(virtualNanos, MILLION) * driftPpm
                + Math.floorMod(virtualNanos, MILLION) * driftPpm / MILLION;
    }

    /** Converts a delay measured on this machine's drifting clock to virtual time. */
    long virtualDelay(long nanos) {
        return nanos - Math.floorDiv(nanos, MILLION) * driftPpm;
    }

    /** Returns the time of the wall clock in microseconds. */
    long wallMicros(long virtualNanos) {
        return (WALL_START_MILLIS + offsetMillis) * 1_000 + nanos(virtualNanos) / 1_000;
    }

    /** Returns the time of the wall clock in milliseconds. */
    public long wallMillis(long virtualNanos) {
        return wallMicros(virtualNanos) / 1_000;
    }

    public int jumps() {
        return jumps;
    }

    /** Changes the wall clock; timeouts are not affected. */
    void jump(long millis) {
        offsetMillis += millis;
        jumps++;
    }
}
