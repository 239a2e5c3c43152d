package io.dynamo.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.spi.SettingDeclaration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the reference files, and the tables of docs/configuration.md. {@code -Ddynamo.docs.write=true} rewrites the tables. */
final class ReferenceTest {

    private static final Path REFERENCE =
            Path.of("../dynamo-api/src/main/resources/io/dynamo/spi/dynamo-reference.conf");
    private static final Path ADVANCED = REFERENCE.resolveSibling("dynamo-advanced.conf");
    private static final Path PAGE = Path.of("../docs/configuration.md");
    private static final List<SettingDeclaration> ALL = SettingDeclaration.builtIn();

    @Test
    void page_showsAllSettingsButTheAdvancedOnes_andAtMostNinety() throws IOException {
        String page = Files.readString(PAGE);
        String tables = Pattern.compile("## (\\S+): (.+)")
                .matcher(Files.readString(REFERENCE))
                .results()
                .map(section -> table(section.group(1), section.group(2)))
                .collect(Collectors.joining());
        String expected = page.substring(0, page.indexOf("\n## node\n")) + tables;
        if (Boolean.getBoolean("dynamo.docs.write")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(Files.readString(PAGE))
                .as("%s; write it anew with -Ddynamo.docs.write=true", PAGE)
                .isEqualTo(expected);
        assertThat(tables.lines().filter(line -> line.startsWith("| `")).count())
                .isEqualTo(ALL.stream()
                        .filter(one -> !one.name().startsWith("advanced."))
                        .count())
                .isLessThanOrEqualTo(90);
    }

    @Test
    void everyEntry_isDeclaredOnce_withAMeaningAndAnAllowedDefault() throws IOException {
        String files = Files.readString(REFERENCE) + Files.readString(ADVANCED);

        assertThat(files.lines().filter(line -> line.matches(" *(# )?\\S+ = .*")))
                .hasSameSizeAs(ALL);
        assertThat(ALL).extracting(SettingDeclaration::name).doesNotHaveDuplicates();
        assertThat(ALL).allMatch(one -> one.meaning().endsWith("."));
        assertThat(ALL)
                .allMatch(one ->
                        one.defaultValue() == null || one.defaultValue().isEmpty() || one.allows(one.defaultValue()));
    }

    /** A node whose shared settings differ is shut out, so a rolling restart would stop the cluster. */
    @Test
    void settingsThatARollingRestartCannotChange_areMarked() {
        Stream<String> shared = SharedSettings.of(
                        SettingsReader.read(DynamoConfig.empty()).node())
                .stream()
                .map(Heartbeat.Setting::name)
                .filter(name -> !name.equals("ring.hash")); // a constant
        Stream<String> recorded =
                Stream.of("node.id", "node.weight", "node.zone", "cluster.name", "stores.NAME.n", "stores.NAME.mode");
        Stream<String> neededToConnect = Stream.of("cluster.secret", "transport.type", "transport.grpc.tls.cert");

        assertThat(ALL)
                .filteredOn(one -> one.meaning().contains("A rolling restart cannot"))
                .extracting(SettingDeclaration::name)
                .containsExactlyInAnyOrderElementsOf(Stream.concat(shared, Stream.concat(recorded, neededToConnect))
                        .toList());
    }

    /** A misspelt range would allow any text. */
    @Test
    void everyRange_isChecked() {
        assertThat(ALL)
                .filteredOn(one -> one.allows("?".repeat(2_000)))
                .extracting(SettingDeclaration::allowed)
                .allMatch(
                        allowed -> allowed.matches("text|(the path|the name|whole names|patterns) of .*|(a )?host.*"));
    }

    @Test
    void referenceFiles_asConfiguration_equalTheDefaults() {
        for (Path file : List.of(REFERENCE, ADVANCED)) {
            assertThat(SettingsReader.read(DynamoConfig.load(file)).require(List.of()))
                    .isEqualTo(SettingsReader.read(DynamoConfig.empty()).node());
        }
    }

    private static String table(String section, String purpose) {
        return "\n## " + section + "\n\n" + purpose
                + "\n\n| setting | allowed | default | meaning |\n|---|---|---|---|\n"
                + ALL.stream()
                        .filter(one -> one.name().startsWith(section + "."))
                        .map(one -> "| `" + one.name() + "` | " + one.allowed() + " | " + one.defaultText() + " | "
                                + one.meaning() + " |\n")
                        .collect(Collectors.joining());
    }
}
