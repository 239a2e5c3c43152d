package io.dynamo.testkit.internal;

import java.time.Duration;

/** Validates the numbers of a {@link SimulationProfile}, and the arguments of injected faults. */
final class FaultRanges {

    private FaultRanges() {}

    static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " = " + value + "; allowed: " + min + " to " + max);
        }
    }

    static void checkShare(String name, double value) {
        if (!(value >= 0 && value <= 1)) {
            throw new IllegalArgumentException(name + " = " + value + "; allowed: 0 to 1");
        }
    }

    /** Checks that a duration is from zero to {@code max}. The two names appear in the error message. */
    static void checkOrder(String name, Duration value, String maxName, Duration max) {
        if (value.isNegative() || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(name + " = " + value + "; allowed: PT0S to " + maxName + " = " + max);
        }
    }
}
