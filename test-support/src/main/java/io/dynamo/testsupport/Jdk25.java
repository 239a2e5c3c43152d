package io.dynamo.testsupport;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds an installed JDK 25, for tests that start a child process on it. */
public final class Jdk25 {

    private Jdk25() {}

    /** Returns the JDK's directory, or skips the test if there is none. */
    public static Path home() {
        Path all = Path.of("/usr/lib/jvm");
        try (Stream<Path> homes = Files.isDirectory(all) ? Files.list(all) : Stream.empty()) {
            for (Path home : homes.toList()) {
                Path release = home.resolve("release");
                if (Files.isRegularFile(release) && Files.readString(release).contains("JAVA_VERSION=\"25")) {
                    return home;
                }
            }
            return abort("skipped: no JDK 25 in " + all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of its {@code java} command, or skips the test. */
    public static String java() {
        return home().resolve("bin").resolve("java").toString();
    }
}
