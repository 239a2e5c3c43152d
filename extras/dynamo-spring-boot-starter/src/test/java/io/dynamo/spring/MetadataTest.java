package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.configurationmetadata.ConfigurationMetadataProperty;
import org.springframework.boot.configurationmetadata.ConfigurationMetadataRepositoryJsonBuilder;
import org.springframework.boot.configurationmetadata.ValueHint;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the list of names and the metadata for IDEs with the tables of settings in the documents. The table of a node is
 * generated from its schema. {@code -Ddynamo.docs.write=true} rewrites both files.
 */
class MetadataTest {
    private static final Path NAMES = Path.of("../../dynamo-api/src/main/resources/io/dynamo/internal/settings.txt");
    private static final Path METADATA = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([\\w-]+\\.[\\w.-]+)` \\| (.+) \\| (.+) \\| (.+) \\|$");
    private static final String CHOICE = "one of ";

    private record Row(String name, String allowed, String defaultValue, String meaning) {}

    @Test
    void names_matchTheDocumentedSettings() throws IOException {
        assertSame(NAMES, rows().map(row -> row.name() + "\n").collect(Collectors.joining()));
    }

    @Test
    void metadata_matchesTheDocumentedSettings_andSpringReadsIt() throws IOException {
        // The format has no wildcards: an IDE accepts any key below a map.
        List<Row> fixed = rows().filter(row -> !row.name().contains("NAME")).toList();
        Stream<Map<String, Object>> maps = Stream.of("stores", "profiles")
                .map(name ->
                        Map.of("name", "dynamo." + name, "type", "java.util.Map<java.lang.String,java.lang.Object>"));
        assertSame(
                METADATA,
                "{\"properties\": " + lines(Stream.concat(fixed.stream().map(MetadataTest::property), maps))
                        + ", \"hints\": "
                        + lines(fixed.stream()
                                .filter(row -> row.allowed().startsWith(CHOICE))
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

    private static Stream<Row> rows() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String document : List.of("configuration.md", "client.md", "spring.md")) {
            text.append(Files.readString(Path.of("../../docs", document)));
        }
        return ROW.matcher(text)
                .results()
                .map(row -> new Row(row.group(1).replace(".INDEX", ""), row.group(2), row.group(3), row.group(4)));
    }

    private static Map<String, Object> property(Row row) {
        boolean isList = row.name().matches(".*\\.(seeds|allowed-classes)");
        String allowed = row.allowed().equals("checked by the plug-in") ? "" : " Allowed: " + row.allowed() + ".";
        boolean isLiteral = !row.defaultValue().matches("none|any|empty|required|.* .*");
        Map<String, Object> property = new TreeMap<>();
        property.put("name", "dynamo." + row.name());
        property.put("type", isList ? "java.util.List<java.lang.String>" : "java.lang.String");
        property.put(
                "description", row.meaning() + allowed + (isLiteral ? "" : " Default: " + row.defaultValue() + "."));
        if (isLiteral) {
            property.put("defaultValue", row.defaultValue());
        }
        return property;
    }

    private static Map<String, Object> hint(Row row) {
        Stream<String> values =
                Stream.of(row.allowed().substring(CHOICE.length()).split(", "));
        return Map.of(
                "name",
                "dynamo." + row.name(),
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
