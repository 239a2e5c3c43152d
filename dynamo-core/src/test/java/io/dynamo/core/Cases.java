package io.dynamo.core;

import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Tries a law on generated cases. The seeds are the same in every build; a failure names the one that fails, and {@code
 * -Ddynamo.seed=} runs it alone.
 */
public final class Cases {

    private static final String REPLAY = "dynamo.seed";

    private Cases() {}

    /** Runs a law on so many cases, or on the one that is to be replayed. */
    public static void check(int count, Consumer<SplittableRandom> law) {
        check(0, count, law);
    }

    /**
     * Runs a slow law, in a test with the tag {@code sampled}: a tenth of the cases in the first tier, the others in the deep
     * one, and ten times as many new ones at night.
     */
    public static void sample(int count, Consumer<SplittableRandom> law) {
        int tenth = Math.max(1, count / 10);
        switch (System.getProperty("test.tier", "fast")) {
            case "deep" -> check(tenth, count, law);
            case "nightly" -> check(count, 11L * count, law);
            default -> check(0, tenth, law);
        }
    }

    private static void check(long first, long end, Consumer<SplittableRandom> law) {
        if (isReplay()) {
            law.accept(new SplittableRandom(Long.getLong(REPLAY)));
            return;
        }
        for (long seed = first; seed < end; seed++) {
            try {
                law.accept(new SplittableRandom(seed));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("fails with -D" + REPLAY + "=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** Whether one case is run alone: then nothing can be said of all of them together. */
    public static boolean isReplay() {
        return Long.getLong(REPLAY) != null;
    }
}
