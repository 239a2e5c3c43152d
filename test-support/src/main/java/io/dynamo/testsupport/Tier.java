package io.dynamo.testsupport;

/**
 * Decides how long a test runs if it has both the tags {@code deep} and {@code nightly}.
 */
public final class Tier {

    private Tier() {}

    /** Returns {@code nightly} if the system property {@code test.tier} is "nightly", and {@code sample} otherwise. */
    public static int size(int sample, int nightly) {
        return "nightly".equals(System.getProperty("test.tier")) ? nightly : sample;
    }
}
