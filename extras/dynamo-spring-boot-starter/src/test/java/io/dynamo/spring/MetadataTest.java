package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.SettingDeclaration;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.configurationmetadata.ConfigurationMetadataProperty;
import org.springframework.boot.configurationmetadata.ConfigurationMetadataRepositoryJsonBuilder;
import org.springframework.boot.configurationmetadata.ValueHint;
import tools.jackson.databind.json.JsonMapper;

/** Compares the metadata for IDEs with the declared settings. {@code -Ddynamo.docs.write=true} rewrites it. */
class MetadataTest {
    private static final Path METADATA = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    private static final String CHOICE = "one of ";

    @Test
    void metadata_matchesTheDocumentedSettings_andSpringReadsIt() throws IOException {
        // The format has no wildcards: an IDE accepts any key below a map.
        List<SettingDeclaration> fixed = SettingDeclaration.builtIn().stream()
                .filter(setting -> !setting.name().startsWith("advanced.")
                        && !setting.name().contains("NAME"))
                .toList();
        Stream<Map<String, Object>> maps = Stream.of("stores")
                .map(name ->
                        Map.of("name", "dynamo." + name, "type", "java.util.Map<java.lang.String,java.lang.Object>"));
        assertSame(
                METADATA,
                "{\"properties\": " + lines(Stream.concat(fixed.stream().map(MetadataTest::property), maps))
                        + ", \"hints\": "
                        + lines(fixed.stream()
                                .filter(setting -> setting.allowed().startsWith(CHOICE))
                                .map(MetadataTest::hint))
                        + "}\n");

        try (InputStream json = Files.newInputStream(METADATA)) {
            Map<String, ConfigurationMetadataProperty> read = ConfigurationMetadataRepositoryJsonBuilder.create(json)
                    .build()
                    .getAllProperties();
            assertThat(read).containsKeys("dynamo.cluster.seeds", "dynamo.client.seeds", "dynamo.storage.rocksdb.path");
            assertThat(read.get("dynamo.quorum.n").getDefaultValue()).isEqualTo("3");
            assertThat(read.get("dynamo.read.fan-out").getHints().getValueHints())
                    .extracting(ValueHint::getValue)
                    .containsExactly("quorum", "all");
        }
    }

    private static Map<String, Object> property(SettingDeclaration setting) {
        String name = setting.name().replace(".INDEX", "");
        boolean isList = name.matches(".*\\.(seeds|allowed-classes)");
        String allowed = " Allowed: " + setting.allowed() + ".";
        boolean isLiteral = setting.defaultText().equals(setting.defaultValue());
        Map<String, Object> property = new TreeMap<>();
        property.put("name", "dynamo." + name);
        property.put("type", isList ? "java.util.List<java.lang.String>" : "java.lang.String");
        property.put(
                "description",
                setting.meaning() + allowed + (isLiteral ? "" : " Default: " + setting.defaultText() + "."));
        if (isLiteral) {
            property.put("defaultValue", setting.defaultValue());
        }
        return property;
    }

    private static Map<String, Object> hint(SettingDeclaration setting) {
        Stream<String> values =
                Stream.of(setting.allowed().substring(CHOICE.length()).split(", "));
        return Map.of(
                "name",
                "dynamo." + setting.name(),
                "values",
                values.map(value -> Map.of("value", value)).toList());
    }

    private static String lines(Stream<Map<String, Object>> objects) {
        return objects.map(object -> JsonMapper.shared().writeValueAsString(new TreeMap<>(object)))
                .collect(Collectors.joining(",\n  ", "[\n  ", "\n]"));
    }

    private static void assertSame(Path file, String expected) throws IOException {
        if (Boolean.getBoolean("dynamo.docs.write")) {
            Files.writeString(file, expected);
        }
        assertThat(Files.readString(file))
                .as("%s; write it anew with -Ddynamo.docs.write=true", file)
                .isEqualTo(expected);
    }
}
