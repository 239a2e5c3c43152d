package io.dynamo.testsupport;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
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

    /** Returns the first of these programs that is on the PATH. Without one, {@linkplain #skip skips} the test. */
    public static Path require(String... programs) {
        return Stream.of(programs)
                .flatMap(program -> Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .map(directory -> Path.of(directory, program)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> skip("this test needs " + String.join(" or ", programs) + "; see .ci/setup"));
    }

    /** Skips the test. If {@code CI} is set, the test fails. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // it never returns
    public static <T> T skip(String reason) {
        return isOn(System.getenv("CI")) ? Assertions.fail(reason) : Assumptions.abort(reason);
    }
}
