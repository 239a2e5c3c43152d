package io.dynamo.testsupport;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * Skips tests that need a program that is not installed. If the environment variable {@code CI} is set, such tests fail
 * instead.
 */
public final class ContinuousIntegration {

    private ContinuousIntegration() {}

    /** Services set it to true or 1, or to their name; set it to false to opt out. */
    static boolean isOn(@Nullable String variable) {
        return variable != null && !variable.isBlank() && !variable.trim().equalsIgnoreCase("false");
    }

    /** Skips the test. If {@code CI} is set, the test fails. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // it never returns
    public static <T> T skip(String reason) {
        return isOn(System.getenv("CI")) ? Assertions.fail(reason) : Assumptions.abort(reason);
    }
}
