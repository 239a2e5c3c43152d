package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An omitted setting never selects an unsafe default silently. */
class OmittedSettingsIT {

    private static final String WARNING = ".*WARN.*storage.rocksdb.path.*storage.engine = memory.*";

    private final int port = FreePorts.inARow(2);

    @TempDir
    private Path directory;

    enum Given {
        ID,
        MEMORY,
        PATH
    }

    static Stream<Set<Given>> subsets() {
        return IntStream.range(0, 1 << Given.values().length)
                .mapToObj(bits -> IntStream.range(0, Given.values().length)
                        .filter(i -> ((bits >> i) & 1) == 1)
                        .mapToObj(i -> Given.values()[i])
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @MethodSource("subsets")
    void nodeWithSeeds_needsItsStorage_andWithoutADiskItsId(Set<Given> given) {
        DynamoConfig config =
                config(given).with("cluster.seeds", "127.0.0.1:" + port).with("transport.grpc.port", port + 1);
        DynamoConfig ofSeed = config(Set.of()).with("transport.type", "grpc").with("transport.grpc.port", port);

        try (LocalCluster seed = DynamoNode.local(1, ofSeed)) {
            if (lacksStorage(given)) {
                assertRefused(config, "storage.engine (not set)");
            } else if (given.contains(Given.MEMORY) && !given.contains(Given.ID)) {
                assertRefused(config, "node.id (not set)");
            } else {
                try (DynamoNode node = DynamoNode.open(config)) {
                    assertThat(seed.node("a").admin().members().members())
                            .anyMatch(member -> member.id().equals(node.id()));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("subsets")
    void singleNode_warnsOnce_ifItIsInMemoryByDefault(Set<Given> given) {
        assertThat(warnings(() -> DynamoNode.open(config(given)).close())).hasSize(lacksStorage(given) ? 1 : 0);
    }

    @ParameterizedTest
    @MethodSource("subsets")
    void localCluster_withProductionSeeds_neitherRefusesNorWarns(Set<Given> given) {
        DynamoConfig config = config(given).with("cluster.seeds", "shop-0.invalid:7101");

        assertThat(warnings(() -> DynamoNode.local(1, config).close())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"node.address, db1.invalid:7101", "transport.grpc.host, LOCALHOST"})
    void nodeWithAnAddressForOtherMachines_needsSeeds_unlessItIsInProcess(String setting, String value) {
        DynamoConfig config = onPort(Given.ID, Given.MEMORY).with(setting, value);

        assertRefused(config, "cluster.seeds (not set)");
        assertRefused(config.with("cluster.seeds", ""), "transport.type = in-process");
        DynamoNode.open(config.with("transport.type", "in-process")).close();
    }

    @ParameterizedTest
    @Tag("deep")
    @EnumSource(names = {"MEMORY", "PATH"})
    void nodeThatIsItsOnlySeed_bootstraps_andRestarts(Given storage) {
        // In capitals, the name counts as an address for other machines, but the test stays on this one.
        DynamoConfig config = onPort(Given.ID, storage)
                .with("transport.grpc.host", "LOCALHOST")
                .with("cluster.seeds", "LOCALHOST:" + port)
                .with("cluster.ready-timeout", "1m");

        for (int start = 0; start < 2; start++) {
            try (DynamoNode node = DynamoNode.open(config)) {
                assertThat(node.health().ready()).isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"transport.type, grpc", "transport.grpc.clients, false"})
    void nodeOnTheNetwork_needsItsStorage(String setting, String value) {
        assertRefused(onPort().with(setting, value), "storage.engine (not set); a node on the network must choose");
        DynamoNode.open(onPort(Given.MEMORY).with(setting, value)).close();
    }

    @Test
    void newStore_isAnnouncedWithItsAbsolutePath_onlyOnce() {
        Runnable start = () -> DynamoNode.open(config(Set.of(Given.PATH))).close();

        assertThat(log(start)).anyMatch(line -> line.contains("WARN") && line.contains("store at " + directory));
        assertThat(log(start)).noneMatch(line -> line.contains("empty store"));
    }

    @Test
    void relativePath_withDataOnlyBesideTheFile_isRefused_andCreatesNothing() throws IOException {
        String relative = "target/" + directory.getFileName();
        Path data = directory.resolve(relative);
        DynamoConfig onDisk = config(Set.of()).with("storage.rocksdb.path", data);
        DynamoNode.open(onDisk).close();
        Path file = Files.writeString(directory.resolve("a.conf"), "dynamo.storage.rocksdb.path = " + relative);
        Path other = Files.createDirectory(directory.resolve("other"));
        Path including = Files.writeString(other.resolve("b.conf"), "include \"../a.conf\"");
        Path empty = Files.writeString(directory.resolve("empty.conf"), "");

        assertRefused(DynamoConfig.load(file), Path.of(relative).toAbsolutePath() + " has no data, but " + data);
        assertRefused(DynamoConfig.load(including), "relative to the configuration file");
        assertRefused(DynamoConfig.load(empty).with("storage.rocksdb.path", relative), data.toString());
        assertThat(Path.of(relative)).doesNotExist();
        DynamoNode.open(DynamoConfig.load(file).withOnly(onDisk.settings())).close();
        DynamoNode.open(DynamoConfig.load(file).with("storage.engine", "memory"))
                .close();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows allows no blank at the end of a name")
    void dataInADirectoryWithOuterBlanks_isNotLeftBehind() throws IOException {
        DynamoConfig config = config(Set.of()).with("storage.rocksdb.path", directory.resolve("data") + " ");
        DynamoNode.open(config).close();
        Files.move(directory.resolve("data"), directory.resolve("data "));

        assertRefused(config, "remove the outer blanks from its name");
    }

    @Test
    void memoryEngineThatOverridesAPath_warnsWithBothOrigins() {
        DynamoConfig config = config(Set.of())
                .with("storage.engine", "memory", "base.conf")
                .with("storage.rocksdb.path", "data", "a profile");

        assertThat(log(() -> DynamoNode.open(config).close()).filter(line -> line.contains("WARN")))
                .singleElement()
                .asString()
                .contains("storage.engine = memory (base.conf)", "storage.rocksdb.path = data (a profile)");
    }

    @Test
    void everyGrpcSetting_selectsGrpc_unlessTheTypeIsSet() {
        assertThat(SettingDeclaration.builtIn())
                .filteredOn(setting -> setting.name().contains("transport.grpc."))
                .isNotEmpty()
                .allSatisfy(setting -> {
                    DynamoConfig config = DynamoConfig.empty().with(setting.name(), 1);
                    assertThat(transport(config)).isEqualTo("grpc");
                    assertThat(transport(config.with("transport.type", "in-process")))
                            .isEqualTo("in-process");
                });
    }

    @Test
    void localCluster_withOnlyAGrpcPort_usesConsecutivePorts() {
        try (LocalCluster cluster = DynamoNode.local(2, config(Set.of()).with("transport.grpc.port", port))) {
            assertThat(cluster.node("a").admin().members().members())
                    .extracting(member -> member.address())
                    .containsExactly("127.0.0.1:" + port, "127.0.0.1:" + (port + 1));
        }
    }

    private DynamoConfig onPort(Given... given) {
        return config(Set.of(given)).with("transport.grpc.port", port).with("transport.grpc.insecure", true);
    }

    private DynamoConfig config(Set<Given> given) {
        DynamoConfig config = DynamoConfig.empty().with("cluster.partitions", 8);
        for (Given setting : given) {
            config = switch (setting) {
                case ID -> config.with("node.id", "b");
                case MEMORY -> config.with("storage.engine", "memory");
                case PATH -> config.with("storage.rocksdb.path", directory);
            };
        }
        return config;
    }

    private static boolean lacksStorage(Set<Given> given) {
        return !given.contains(Given.MEMORY) && !given.contains(Given.PATH);
    }

    private static String transport(DynamoConfig config) {
        return SettingsReader.read(config).transport().name();
    }

    private static void assertRefused(DynamoConfig config, String problem) {
        assertThatThrownBy(() -> DynamoNode.open(config).close())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(problem);
    }

    private static Stream<String> warnings(Runnable action) {
        return log(action).filter(line -> line.matches(WARNING));
    }

    private static Stream<String> log(Runnable action) {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(before);
        }
        return log.toString(StandardCharsets.UTF_8).lines();
    }
}
