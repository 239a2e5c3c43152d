package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.StorageEngine;
import io.dynamo.testkit.contract.StorageEngineContract;
import io.dynamo.tests.repository.Snippets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Compiles the engine and the test that docs/plugins.md shows, and runs the contract on that engine. */
class PluginPageTest extends StorageEngineContract {

    static final Path PAGE = Path.of("../../docs/plugins.md");

    private static URLClassLoader loader;
    private static Class<?> shownTest;

    @BeforeAll
    static void compile(@TempDir Path directory) throws Exception {
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages);
        String provider = save("provider", directory.resolve("TreeProvider.java"));
        String test = save("contract", directory.resolve("TreeEngineTest.java"));
        int exitCode = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        out,
                        out,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.toString(),
                        provider,
                        test);
        assertThat(exitCode).as(messages::toString).isZero();
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, PluginPageTest.class.getClassLoader());
        shownTest = loader.loadClass("example.TreeEngineTest");
    }

    @AfterAll
    static void closeLoader() throws IOException {
        if (loader != null) {
            loader.close();
        }
    }

    /** Writes a snippet of the page to a file, and returns the file's path. */
    static String save(String snippet, Path file) throws IOException {
        String source =
                Objects.requireNonNull(Snippets.of(Files.readString(PAGE)).get(snippet), snippet);
        return Files.writeString(file, source).toString();
    }

    @Override
    protected StorageEngine open(Path directory) {
        Method open =
                ReflectionSupport.findMethod(shownTest, "open", Path.class).orElseThrow();
        return (StorageEngine) Objects.requireNonNull(
                ReflectionSupport.invokeMethod(open, ReflectionSupport.newInstance(shownTest), directory));
    }
}
