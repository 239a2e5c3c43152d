package io.dynamo.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the packaged jars as modules. All other tests run on the class path. */
@Tag("deep")
class ModulePathIT {
    private static final String SOURCES = "src/test/resources/modular-application/";
    private static final List<Path> JARS = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.endsWith(".jar"))
            .map(Path::of)
            .toList();

    @Test
    void descriptors_exportTheApiAlone() {
        Stream<String> exported = ModuleFinder.of(JARS.toArray(Path[]::new)).findAll().stream()
                .flatMap(module -> module.descriptor().exports().stream())
                .filter(export -> !export.isQualified())
                .map(Exports::source)
                .filter(name -> name.startsWith("io.dynamo"));

        assertThat(exported)
                .containsExactlyInAnyOrder(
                        "io.dynamo.api",
                        "io.dynamo.api.admin",
                        "io.dynamo.api.cart",
                        "io.dynamo.api.document",
                        "io.dynamo.api.inspect",
                        "io.dynamo.backup",
                        "io.dynamo.client",
                        "io.dynamo.dashboard",
                        "io.dynamo.json",
                        "io.dynamo.metrics",
                        "io.dynamo.proto",
                        "io.dynamo.spi");
    }

    /** The testkit has no descriptor, so the compiler does not check this. */
    @Test
    void packagesThatTheTestkitUses_areExportedToIt() {
        ModuleFinder modules = ModuleFinder.of(JARS.toArray(Path[]::new));
        Path testkit = Path.of(
                modules.find("io.dynamo.testkit").orElseThrow().location().orElseThrow());
        StringWriter used = new StringWriter();
        PrintWriter out = new PrintWriter(used);
        java.util.spi.ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, testkit.toString());
        List<String> exported = modules.findAll().stream()
                .flatMap(module -> module.descriptor().exports().stream())
                .filter(export -> !export.isQualified() || export.targets().contains("io.dynamo.testkit"))
                .map(Exports::source)
                .toList();

        assertThat(Stream.of(used.toString().split("\\s+")).distinct())
                .filteredOn(name -> name.matches("io\\.dynamo\\.(core|internal).*"))
                .isNotEmpty()
                .isSubsetOf(exported);
    }

    @Test
    @Timeout(120)
    void modularApplication_usesThePublicFeatures(@TempDir Path directory) throws IOException, InterruptedException {
        String classes = directory.resolve("classes").toString();
        String jars = JARS.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        String[] javac = {"-p", jars, "-d", classes, SOURCES + "module-info.java", SOURCES + "game/Game.java"};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac))
                .isZero();

        Process game = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--module-path=" + classes + File.pathSeparator + jars,
                        "--module=game/game.Game",
                        directory.resolve("data").toString(),
                        Integer.toString(FreePorts.inARow(1)))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            int status = game.waitFor();
            assertThat(directory.resolve("output"))
                    .content(UTF_8)
                    .contains("Player[name=Alice, coins=5]", "\"healthy\":", "\"coins\":5", "<!doctype html>")
                    .contains("restored: 7 likes, a sword and a sword");
            assertThat(status).isZero();
        } finally {
            game.destroyForcibly();
        }
    }
}
