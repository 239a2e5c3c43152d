package io.dynamo.core;

import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Checks a law on generated cases. The seeds are the same in every build; a failure names its seed, and
 * {@code -Ddynamo.seed=} runs that case alone.
 */
public final class Cases {

    private static final String REPLAY = "dynamo.seed";

    private Cases() {}

    /** Checks a law on the given number of cases, or on the one being replayed. */
    public static void check(int count, Consumer<SplittableRandom> law) {
        check(0, count, law);
    }

    /**
     * Checks a slow law, in a test tagged {@code sampled}: a tenth of the cases in the first tier, up to a fifth in the
     * deep tier, and at night the rest and as many new ones.
     */
    public static void sample(int count, Consumer<SplittableRandom> law) {
        int tenth = Math.max(1, count / 10);
        int fifth = Math.max(tenth + 1, count / 5);
        switch (System.getProperty("test.tier", "fast")) {
            case "deep" -> check(tenth, fifth, law);
            case "nightly" -> check(fifth, 2L * count, law);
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

    /** Returns whether a single case is being replayed, so that statistics over all cases do not apply. */
    public static boolean isReplay() {
        return Long.getLong(REPLAY) != null;
    }
}
