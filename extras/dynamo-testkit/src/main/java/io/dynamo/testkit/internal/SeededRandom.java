package io.dynamo.testkit.internal;

import java.util.random.RandomGenerator;

/** Generates random numbers from a seed and a label, the same on every JVM (SplitMix64). */
public final class SeededRandom implements RandomGenerator {

    private static final long STEP = 0x9E3779B97F4A7C15L;

    private long state;

    public SeededRandom(long seed, String label) {
        long mixed = mix(seed + STEP);
        for (int i = 0; i < label.length(); i++) {
            mixed = mix(mixed + STEP + label.charAt(i));
        }
        this.state = mixed;
    }

    @Override
    public long nextLong() {
        state += STEP;
        return mix(state);
    }

    /** Returns a number from 0 to bound - 1. */
    public int below(int bound) {
        return (int) Math.floorMod(nextLong() >>> 1, (long) bound);
    }

    /** Returns a number between two values, both included. */
    public long between(long from, long to) {
        return from + Math.floorMod(nextLong() >>> 1, to - from + 1);
    }

    /** Returns true with the given probability. A probability of 0 does not advance the generator. */
    public boolean happens(double probability) {
        return probability > 0 && (nextLong() >>> 11) * 0x1p-53 < probability;
    }

    private static long mix(long value) {
        long z = value;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return z ^ z >>> 31;
    }
}
