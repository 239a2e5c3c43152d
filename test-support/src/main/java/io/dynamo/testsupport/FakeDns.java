package io.dynamo.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs a program in a JVM that resolves names from a hosts file, without a cache. The program calls the other methods. */
public final class FakeDns {

    private static final Path HOSTS = Path.of("hosts");
    private static final Path NEXT = Path.of("hosts.next");

    private FakeDns() {}

    /** Runs the main method of a class, which must succeed. */
    public static void run(Path directory, Class<?> program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "-Djdk.net.hosts.file=" + HOSTS,
                "-Dsun.net.inetaddr.ttl=0",
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                program.getName()));
        command.addAll(List.of(arguments));
        try (ChildProcess process = new ChildProcess(directory, ChildProcess.java(command))) {
            assertThat(process.exitCode()).as(process::output).isZero();
        }
    }

    /** Answers new lookups from these lines of a hosts file. Lookups of other names fail. */
    public static void answer(String... lines) throws IOException {
        Files.move(Files.write(NEXT, List.of(lines)), HOSTS, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Blocks new lookups forever, on a named pipe. Their names stay blocked after {@link #answer}. */
    public static void hang() throws IOException {
        try (ChildProcess mkfifo = new ChildProcess(Path.of("."), List.of("mkfifo", NEXT.toString()))) {
            assertThat(mkfifo.exitCode()).as(mkfifo::output).isZero();
        }
        Files.move(NEXT, HOSTS, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the number of threads that are in a lookup. */
    public static long lookups() {
        return Thread.getAllStackTraces().values().stream()
                .filter(stack ->
                        Stream.of(stack).anyMatch(frame -> frame.getMethodName().equals("getAllByName")))
                .count();
    }
}
