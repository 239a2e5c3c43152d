package io.dynamo.testkit;

/** Decides how long a test runs if it has both the tags {@code deep} and {@code nightly}. */
public final class Tier {

    private Tier() {}

    /** Returns the size of the sample or, if the system property {@code test.tier} is "nightly", of the long run. */
    public static int size(int sample, int nightly) {
        return "nightly".equals(System.getProperty("test.tier")) ? nightly : sample;
    }
}
