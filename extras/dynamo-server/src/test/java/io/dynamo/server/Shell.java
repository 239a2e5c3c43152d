package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Path;
import java.util.List;

/** Runs system programs in the directory of a test. */
record Shell(Path directory) {

    /** Runs a script, in which every command must succeed. */
    void run(String script) {
        try (ChildProcess shell = start(script)) {
            assertThat(shell.exitCode())
                    .as(() -> script + ": " + shell.output())
                    .isZero();
        }
    }

    /** Skips the test if a script fails: this machine lacks a program, or this user a permission. */
    void assume(String script) {
        try (ChildProcess shell = start(script)) {
            assumeTrue(shell.exitCode() == 0, () -> script + ": " + shell.output());
        }
    }

    private ChildProcess start(String script) {
        return new ChildProcess(directory, List.of("sh", "-ec", script));
    }
}
