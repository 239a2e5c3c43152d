package io.dynamo.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigFilesTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"NAME.conf\"",
                "\"NAME\"",
                "file(\"DIR/NAME.conf\")",
                "file(\"DIR/NAME\")",
                "classpath(\"NAME.conf\")",
                "classpath(\"NAME\")",
                "url(\"URL/NAME.conf\")",
                "\"URL/NAME.conf\"",
                "required(\"NAME\")"
            })
    void include_atAnyDepth_isReadOrRefusedByName(String form) throws IOException {
        String include = "include "
                + form.replace("DIR", directory.toString().replace('\\', '/'))
                        .replace("URL/", directory.toUri().toString());
        Path outer = write("outer.conf", include.replace("NAME", "middle"));
        Path middle = write("middle.conf", include.replace("NAME", "inner"));
        // Without an extension, one readable file must not hide the failure of the other.
        write("middle.json", "{}");
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            Thread.currentThread().setContextClassLoader(loader);
            for (Path file : List.of(middle, outer)) {
                assertThatThrownBy(() -> ConfigFiles.parse(file))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContainingAll("inner", "remove the include");
            }
            write("inner.conf", "dynamo.quorum.n = 5");
            assertThat(ConfigFiles.parse(outer)).containsOnlyKeys("quorum.n");
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf", "json", "properties"})
    void fileAsWindowsSavesIt_isReadIfUtf8_andElseRefusedWithAdvice(String extension) throws IOException {
        String text = extension.equals("json")
                ? "{\"dynamo\": {\"node\": {\"zone\": \"Zürich\"}}}\r\n"
                : "dynamo.node.zone = Zürich\r\n";
        Path file = directory.resolve("inner." + extension);
        for (Path loaded : List.of(
                file,
                write("name.conf", "include \"inner\""),
                write("file.conf", "include file(\"" + file.toString().replace('\\', '/') + "\")"),
                write("url.conf", "include url(\"" + file.toUri() + "\")"))) {
            Files.writeString(file, "\uFEFF" + text);
            assertThat(ConfigFiles.parse(loaded)).containsOnlyKeys("node.zone");
            assertThat(DynamoConfig.load(loaded).get("node.zone")).contains("Zürich");
            for (String encoding : List.of("x-UTF-16LE-BOM", "windows-1252")) {
                Files.writeString(file, text, Charset.forName(encoding));
                assertThatThrownBy(() -> ConfigFiles.parse(loaded))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining("inner." + extension + " is not valid UTF-8: save it as UTF-8");
            }
        }
    }

    @Test
    void parse_carriageReturnsOrAnExtensionInCapitals_changeNothing() throws IOException {
        assertThat(ConfigFiles.parse(write("mac.conf", "# node b\rdynamo.node.id = b\r")))
                .containsOnlyKeys("node.id");
        assertThat(ConfigFiles.parse(write("B.PROPERTIES", "dynamo.cluster.seeds = a:1")))
                .containsOnlyKeys("cluster.seeds");
    }

    @Test
    void include_ofItself_isRefused() throws IOException {
        Path file = write("self.conf", "include \"self.conf\"");

        assertThatThrownBy(() -> ConfigFiles.parse(file)).hasMessageContainingAll("self.conf", "cycle");
    }

    @Test
    void include_inAFileWithABareName_isRead() throws IOException {
        Path common = Files.createTempFile(Path.of(""), "common", ".conf");
        Path bare = Files.createTempFile(Path.of(""), "dynamo", ".conf");
        try {
            Files.writeString(common, "dynamo.quorum.n = 5");
            Files.writeString(bare, "include \"" + common + "\"");

            assertThat(ConfigFiles.parse(bare)).containsOnlyKeys("quorum.n");
            assertThat(ConfigFiles.parse(write("outer.conf", "include file(\"" + bare + "\")")))
                    .containsOnlyKeys("quorum.n");
        } finally {
            Files.delete(common);
            Files.delete(bare);
        }
    }

    @Test
    void parse_nestedObjects_areDottedNamesWithFileAndLine() throws IOException {
        Path file = write("dynamo.conf", """
            dynamo {
              quorum { n = 3
                       r = 2 }
              storage { engine = rocksdb, rocksdb.path = data/a }
            }
            """);

        assertThat(ConfigFiles.parse(file))
                .containsExactly(
                        Map.entry("quorum.n", new Setting("3", file + ": 2")),
                        Map.entry("quorum.r", new Setting("2", file + ": 3")),
                        Map.entry("storage.engine", new Setting("rocksdb", file + ": 4")),
                        Map.entry("storage.rocksdb.path", new Setting("data/a", file + ": 4")));
    }

    @Test
    void parse_lists_areNumbered() throws IOException {
        Path file = write("dynamo.conf", """
            dynamo.cluster {
              seeds = ["127.0.0.1:7101", "127.0.0.1:7102"]
            }
            """);

        Map<String, Setting> settings = ConfigFiles.parse(file);

        assertThat(settings.keySet()).containsExactly("cluster.seeds.0", "cluster.seeds.1");
        assertThat(settings.get("cluster.seeds.1")).isEqualTo(new Setting("127.0.0.1:7102", file + ": 2"));
    }

    @Test
    void parse_environmentVariable_isSubstituted() throws IOException {
        Path file = write("dynamo.conf", """
            dynamo.cluster.name = shop
            dynamo.cluster.name = ${?PATH}
            dynamo.node.id = a
            dynamo.node.id = ${?DYNAMO_TEST_NOT_SET}
            """);

        Map<String, Setting> settings = ConfigFiles.parse(file);

        assertThat(settings.get("cluster.name").text()).isEqualTo(System.getenv("PATH"));
        assertThat(settings.get("cluster.name").origin()).isEqualTo("env variables");
        assertThat(settings.get("node.id").text()).isEqualTo("a");
    }

    @Test
    void parse_systemProperty_isNotRead() throws IOException {
        Path file = write("dynamo.conf", "dynamo.node.id = a\ndynamo.node.id = ${?dynamo.test.id}\n");
        System.setProperty("dynamo.test.id", "b");
        try {
            assertThat(ConfigFiles.parse(file).get("node.id").text()).isEqualTo("a");
        } finally {
            System.clearProperty("dynamo.test.id");
        }
    }

    @Test
    void parse_numbersAndNulls_keepTheirTextOrAreNotSet() throws IOException {
        Path file =
                write("dynamo.conf", "dynamo { node.id = 007, cluster.name = 1e3, quorum.n = null, read.x = true }");

        assertThat(ConfigFiles.parse(file).values()).extracting(Setting::text).containsExactly("1e3", "007", "true");
    }

    @Test
    void parse_propertiesFile_givesTheSameNames() throws IOException {
        Path file = write("dynamo.properties", "dynamo.quorum.n=3\ndynamo.node.id=a\n");

        Map<String, Setting> settings = ConfigFiles.parse(file);

        assertThat(settings.get("quorum.n").text()).isEqualTo("3");
        assertThat(settings.get("node.id").origin()).startsWith(file.toString());
    }

    @Test
    void parse_jsonFile_givesTheSameNames() throws IOException {
        Path file = write("dynamo.json", "{ \"dynamo\": { \"quorum\": { \"n\": 3 } } }");

        assertThat(ConfigFiles.parse(file)).containsExactly(Map.entry("quorum.n", new Setting("3", file + ": 1")));
    }

    @Test
    void parse_brokenFile_namesFileAndLine() throws IOException {
        Path file = write("dynamo.conf", "dynamo {\n  quorum { n = 3\n");

        assertThatThrownBy(() -> ConfigFiles.parse(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("dynamo.conf: 3");
    }

    @Test
    void parse_unresolvedSubstitution_namesFileAndLine() throws IOException {
        Path file = write("dynamo.conf", "dynamo {\n  node.id = ${DYNAMO_TEST_NOT_SET}\n}\n");

        assertThatThrownBy(() -> ConfigFiles.parse(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("dynamo.conf: 2")
                .hasMessageContaining("DYNAMO_TEST_NOT_SET");
    }

    @Test
    void parse_missingFile_saysSo() {
        assertThatThrownBy(() -> ConfigFiles.parse(directory.resolve("none.conf")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("none.conf: cannot be read");
    }

    @Test
    void parse_keysOutsideDynamo_areReportedWithOtherProblems() throws IOException {
        Path file = write(
                "dynamo.conf",
                "akka { loglevel = x, password = y }\n"
                        + "dynamo.quorum.r = none\n"
                        + "quorum { n = 3 }\n"
                        + "dynmo = 1\n"
                        + "list = [1]\n");

        assertThat(SettingsReader.read(DynamoConfig.load(file)).problems())
                .containsExactlyInAnyOrder(
                        "akka = { ... } (" + file
                                + ": 1): unknown key, as everything belongs under dynamo; nearest known: dynamo.node",
                        "quorum.r = none (" + file + ": 2); allowed: a whole number from 1 to 50",
                        "quorum = { ... } (" + file
                                + ": 3): unknown key, as everything belongs under dynamo; nearest known: dynamo.quorum",
                        "dynmo = 1 (" + file
                                + ": 4): unknown key, as everything belongs under dynamo; nearest known: dynamo",
                        "list = [ ... ] (" + file
                                + ": 5): unknown key, as everything belongs under dynamo; nearest known:"
                                + " dynamo.limits");
    }

    @Test
    void parse_rootNotAnObject_isRefused() throws IOException {
        Path file = write("dynamo.conf", "dynamo = 3");

        assertThat(SettingsReader.read(DynamoConfig.load(file)).problems())
                .containsExactly("dynamo = 3 (" + file + ": 1); allowed: dynamo { ... }");
    }

    @Test
    void parse_keyWithADot_doesNotBecomeAnotherKey() throws IOException {
        Path file = write("dynamo.conf", "dynamo.stores.\"carts.n\" { w = 1 }\ndynamo { \"quorum.n\" = 9 }");

        Map<String, Setting> settings = ConfigFiles.parse(file);

        assertThat(settings).containsOnlyKeys("stores.\"carts.n\".w", "\"quorum.n\"");
        assertThat(SettingsReader.read(DynamoConfig.load(file)).problems())
                .hasSize(2)
                .allMatch(text -> text.contains("unknown key"));
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void parse_badEscapeOrDeepNesting_isAConfigException() throws IOException {
        Map<String, String> files = Map.of(
                "escape.conf",
                "dynamo.node.id = \"\\u12\"",
                "digits.conf",
                "dynamo.node.id = \"\\uzzzz\"",
                "escape.json",
                "{\"dynamo\": {\"node.id\": \"\\uzz\"}}",
                "escape.properties",
                "dynamo.node.id = \\u12",
                "lists.conf",
                "dynamo.x = " + "[".repeat(100_000) + "]".repeat(100_000),
                "objects.conf",
                "dynamo" + " { a".repeat(20_000) + " = 1" + " }".repeat(20_000),
                "path.conf",
                "dynamo" + ".a".repeat(50_000) + " = 1",
                "open.conf",
                "dynamo.x = " + "{".repeat(50_000));
        for (Map.Entry<String, String> one : files.entrySet()) {
            Path file = write(one.getKey(), one.getValue());
            assertThatThrownBy(() -> ConfigFiles.parse(file))
                    .as(one.getKey())
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(one.getKey());
        }
    }
}
