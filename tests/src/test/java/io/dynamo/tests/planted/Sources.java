package io.dynamo.tests.planted;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds sources by the end of their path, so that planted bugs survive a move to another package or module. */
final class Sources {

    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    private static final Path TEST_ROOT = Path.of("src/test/java");
    private static final List<Path> TESTS = filesIn(TEST_ROOT).toList();
    private static final List<Path> MAIN = modules(root())
            .map(module -> module.resolve("src/main/java"))
            .filter(Files::isDirectory)
            .flatMap(Sources::filesIn)
            .toList();

    private Sources() {}

    /** Returns a main source of any module. */
    static Path main(String name) {
        return only(name, MAIN, "the main sources");
    }

    /** Returns the qualified name of a test class of this module. */
    static String testClassName(String name) {
        Path file = TEST_ROOT.relativize(only(name, TESTS, "the tests of this module"));
        return file.toString().replace(".java", "").replace(File.separatorChar, '.');
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path only(String name, List<Path> files, String where) {
        List<Path> found =
                files.stream().filter(file -> file.endsWith(name + ".java")).toList();
        if (found.size() != 1) {
            throw new IllegalStateException(
                    "a planted bug names " + name + ", which must match exactly one file in " + where + ": " + found);
        }
        return found.get(0);
    }

    private static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve(".mvn/jvm.config"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    private static Stream<Path> modules(Path directory) {
        Stream<Path> children = MODULE.matcher(read(directory.resolve("pom.xml")))
                .results()
                .flatMap(module -> modules(directory.resolve(module.group(1))));
        return Stream.concat(Stream.of(directory), children);
    }

    private static Stream<Path> filesIn(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
