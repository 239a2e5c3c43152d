package io.dynamo.core.versioning;

/**
 * Creates the timestamps that decide between concurrent writes in last-write-wins stores.
 *
 * <p>The upper 48 bits are milliseconds since 1970. The lower 16 bits are the microseconds within the millisecond,
 * scaled by 65 to fill the range. The unused values between two microseconds serve as a logical counter: a version that
 * must follow another one of the same instant adds 1.
 */
public final class HybridClock {

    private static final int FRACTION_BITS = 16;
    private static final long MICROS_PER_MILLI = 1_000;
    // The largest factor with which 999 microseconds fit into the fraction.
    private static final long UNITS_PER_MICRO = (1L << FRACTION_BITS) / MICROS_PER_MILLI;

    private HybridClock() {}

    /** Returns the timestamp of an instant, given in microseconds since 1970. */
    public static long at(long wallMicros) {
        return (Math.floorDiv(wallMicros, MICROS_PER_MILLI) << FRACTION_BITS)
                + Math.floorMod(wallMicros, MICROS_PER_MILLI) * UNITS_PER_MICRO;
    }

    /**
     * Returns the next timestamp: not below the wall clock, and above another timestamp.
     *
     * @param wallMicros the wall clock in microseconds since 1970
     * @param floor the timestamp that must be exceeded
     */
    public static long next(long wallMicros, long floor) {
        return Math.max(at(wallMicros), floor == Long.MAX_VALUE ? floor : floor + 1);
    }

    /** Returns the instant of a timestamp, in milliseconds since 1970. */
    public static long millis(long timestamp) {
        return timestamp >>> FRACTION_BITS;
    }
}
