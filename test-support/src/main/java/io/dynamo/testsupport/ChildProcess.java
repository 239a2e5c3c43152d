package io.dynamo.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Runs a program for a test. Its output goes to a file, and into the message of an assertion that fails.
 */
public class ChildProcess implements AutoCloseable {

    /** How long a test waits for anything that a process does, on a busy machine. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(90);

    private final Process process;
    private final Path output;

    /** Starts a command in a directory, which also gets the file with its output. */
    public ChildProcess(Path directory, List<String> command) {
        try {
            output = Files.createTempFile(directory, "output", ".txt");
            process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the command for a small JVM that starts quickly. */
    public static List<String> java(List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(arguments);
        return command;
    }

    /** Lets a command receive Ctrl-C, which the children of a background build ignore. Needs GNU {@code env}. */
    public static List<String> interruptible(List<String> command) {
        List<String> wrapped = new ArrayList<>(List.of("env", "--default-signal=INT"));
        wrapped.addAll(command);
        return wrapped;
    }

    /** Begins a wait that lasts at most {@link #MAX_WAIT}. */
    public static ConditionFactory patiently(String awaited) {
        return Awaitility.await(awaited).atMost(MAX_WAIT).pollInterval(Duration.ofMillis(20));
    }

    /** Returns what the process has written so far, to standard output and standard error. */
    public final String output() {
        try {
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the process has written a text. Fails as soon as it has ended without it. */
    public final void awaitOutput(String text) {
        patiently(text).untilAsserted(() -> {
            if (process.isAlive()) {
                assertThat(output()).contains(text);
            }
        });
        assertThat(output()).contains(text);
    }

    /** Waits for the end of the process, and returns its exit code. */
    public final int exitCode() {
        return exitCode(MAX_WAIT);
    }

    /** Waits for the end of a process that may take longer than {@link #MAX_WAIT}. */
    public final int exitCode(Duration limit) {
        try {
            // Not onExit(), which needs the common pool. On two cores, a test may occupy its only thread.
            assertThat(process.waitFor(limit))
                    .as(() -> "the process has ended within " + limit + ", after this output:\n" + output())
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for a process", e);
        }
        return process.exitValue();
    }

    /** Sends SIGTERM, and returns the exit code. */
    public final int stop() {
        process.destroy();
        return exitCode();
    }

    /** Sends SIGKILL to all processes at once, and waits until they end. */
    public static void kill(List<? extends ChildProcess> all) {
        all.forEach((ChildProcess child) -> child.process.destroyForcibly());
        all.forEach(ChildProcess::exitCode);
    }

    /** Sends a signal with the program {@code kill}: INT is what Ctrl-C sends, STOP freezes the process. */
    public final void signal(String name) {
        List<String> command = List.of("kill", "-" + name, Long.toString(process.pid()));
        try (ChildProcess kill = new ChildProcess(output.resolveSibling("."), command)) {
            assertThat(kill.exitCode()).as(kill::output).isZero();
        }
    }

    /** Kills the process if it still runs. */
    @Override
    public final void close() {
        kill(List.of(this));
    }
}
