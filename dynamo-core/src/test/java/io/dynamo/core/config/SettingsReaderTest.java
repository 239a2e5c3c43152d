package io.dynamo.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings.Member;
import io.dynamo.core.config.NodeSettings.RequestDefaults;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the settings that result from valid configurations. */
final class SettingsReaderTest {

    private static final String THREE = """
        node.id = b
        cluster.seeds = ["h1:7101", "h2:7102", "h3:7103"]
        """;

    @TempDir
    Path directory;

    @Test
    void cacheBytes_unlessSet_isAQuarterOfTheHeap() {
        DynamoConfig set = DynamoConfig.empty().with("cache.bytes", "1MiB");

        assertThat(SettingsReader.read(DynamoConfig.empty(), 8L << 30)
                        .node()
                        .limits()
                        .cacheBytesMax())
                .isEqualTo(2L << 30);
        assertThat(SettingsReader.read(set, 8L << 30).node().limits().cacheBytesMax())
                .isEqualTo(1 << 20);
    }

    @Test
    void read_nothing_isASingleNodeWithEveryDefault() {
        LoadedConfig read = SettingsReader.read(DynamoConfig.empty());

        NodeSettings node = read.require(List.of());
        assertThat(node.nodeId()).isEqualTo("a");
        assertThat(node.cluster().name()).isEqualTo("dynamo");
        assertThat(node.cluster().partitions()).isEqualTo(256);
        assertThat(node.cluster().readyTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(node.self()).isEqualTo(new Member("a", new Address("127.0.0.1", 0), 1, ""));
        assertThat(node.limits())
                .isEqualTo(new NodeSettings.Limits(
                        1024,
                        1 << 20,
                        4 << 20,
                        25,
                        100,
                        10_000,
                        4_096,
                        64L << 20,
                        new NodeSettings.Hints(64L << 20, 8L << 20, Optional.of(Duration.ofDays(7))),
                        Duration.ofMillis(50),
                        8L << 20));
        assertThat(node.requests())
                .isEqualTo(new NodeSettings.Requests(
                        Duration.ofSeconds(10),
                        Duration.ofMinutes(1),
                        Duration.ofSeconds(30),
                        Duration.ofMillis(2),
                        Duration.ofMillis(200),
                        0.1,
                        Duration.ofSeconds(20)));
        assertThat(node.storeDefaults()).isEqualTo(store(3, 2, 2, NodeSettings.RequestDefaults.PR_BY_CALL, 0, 0));
        assertThat(node.stores()).isEmpty();
        assertThat(read.storage().name()).isEqualTo("memory");
        assertThat(read.transport().name()).isEqualTo("in-process");
    }

    @Test
    void read_engineWithADisk_hasALargerHintLimit() throws IOException {
        NodeSettings onDisk = parse(THREE + "\nstorage.engine = rocksdb").require(List.of());
        NodeSettings given = parse(THREE + "\nhints.bytes = 0B").require(List.of());

        assertThat(onDisk.limits().hints().bytesMax()).isEqualTo(1L << 30);
        assertThat(given.limits().hints().bytesMax()).isZero();
    }

    @Test
    void read_threeSeeds_theQuorumIsThreeTwoTwo() throws IOException {
        NodeSettings node = parse(THREE).require(List.of());

        assertThat(node.nodeId()).isEqualTo("b");
        assertThat(node.storeDefaults()).isEqualTo(store(3, 2, 2, NodeSettings.RequestDefaults.PR_BY_CALL, 0, 0));
    }

    @Test
    void read_secretNotGiven_isDerivedFromTheName() {
        assertThat(secret("shop")).isEqualTo(secret("shop")).isNotEqualTo(secret("other"));
    }

    @Test
    void read_namedStores_overlayTheSharedQuorum() throws IOException {
        NodeSettings node = parse(THREE + """
            quorum { pr = 1 }
            request.timeout = 3s
            read.fan-out = all
            stores.carts { w = 1 }
            stores.log { n = 1, pr = 0, mode = lww, durability = buffered, unsynced-writes-max = 1000
                         blind-put = refuse, clock-truncation = 50, expires-after = 7d, durable = 1, timeout = 20ms, fan-out = quorum }
            """).require(List.of());

        assertThat(node.stores().keySet()).containsExactly("carts", "log");
        assertThat(node.store("carts").defaults())
                .isEqualTo(new RequestDefaults(2, 1, 1, 0, 0, Duration.ofSeconds(3), true));
        assertThat(node.store("log"))
                .isEqualTo(new StoreSettings(
                        1,
                        new StoreDefinition(StoreMode.LWW, 1),
                        Optional.of(StoreDurability.BUFFERED),
                        Optional.of(1000),
                        false,
                        Optional.of(50),
                        Optional.of(Duration.ofDays(7)),
                        Optional.empty(),
                        new RequestDefaults(1, 1, 0, 0, 1, Duration.ofMillis(20), false),
                        Optional.empty(),
                        Optional.empty()));
        assertThat(node.store("other")).isEqualTo(node.storeDefaults());
    }

    @Test
    void read_singleMember_usesTheAddressOfTheTransport() throws IOException {
        LoadedConfig read = parse("node.id = x\ntransport { type = grpc, grpc { host = h, port = 7101 } }");

        assertThat(read.require(List.of()).self()).isEqualTo(new Member("x", new Address("h", 7101), 1, ""));
        assertThat(read.transport().config().text("host", null)).isEqualTo("h");
    }

    @Test
    void read_valuesOfUnselectedPlugins_areIgnored() throws IOException {
        LoadedConfig read = parse("""
            storage { engine = memory, memory.max-bytes = 1MiB, rocksdb { path = p, block-cache = nonsense } }
            transport { type = in-process, grpc { port = nonsense } }
            """);

        assertThat(read.problems()).isEmpty();
        assertThat(read.storage().config().declareBuiltIn("storage.memory").bytes("max-bytes"))
                .isEqualTo(1 << 20);
        assertThat(read.storage().config().problems()).isEmpty();
        assertThat(read.transport().config().problems()).isEmpty();
    }

    @Test
    void read_subtreeOfTheChosenPlugin_isValidatedByThePlugin() throws IOException {
        LoadedConfig read = parse("storage { engine = rocksdb, rocksdb { path = p, block-cache = q } }");

        read.storage().config().declareBuiltIn("storage.rocksdb");

        assertThat(read.problems()).isEmpty();
        assertThat(read.storage().config().problems())
                .singleElement()
                .asString()
                .contains("storage.rocksdb.block-cache = q", "dynamo.conf: 2", "allowed: a size");
    }

    @Test
    void read_missingPluginSetting_namesWhereThePluginIsConfigured() throws IOException {
        LoadedConfig none = parse("storage.engine = rocksdb");
        LoadedConfig some = parse("storage { engine = rocksdb\n rocksdb.block-cache = 1MiB }");

        none.storage().config().text("path", null);
        some.storage().config().text("path", null);
        some.storage().config().text("block-cache", "");

        String file = directory.resolve("dynamo.conf").toString();
        assertThat(none.storage().config().problems())
                .containsExactly("storage.rocksdb.path is required (not set; asked for by storage.engine = rocksdb ("
                        + file + ": 2)); allowed: text");
        assertThat(some.storage().config().problems())
                .containsExactly("storage.rocksdb.path is required (not set; storage.rocksdb is given at " + file
                        + ": 3); allowed: text");
    }

    @Test
    void read_secretOfAPlugin_isNotShown() throws IOException {
        LoadedConfig read = parse("storage { engine = other, other { password = hunter, key-secret = hunter } }");

        assertThat(read.problems())
                .hasSize(2)
                .allMatch(problem -> problem.contains(" = *** (") && !problem.contains("hunter"));
    }

    @Test
    void notFound_pluginWithoutItsJar_namesOriginAndAlternatives() throws IOException {
        LoadedConfig read = parse("storage.engine = rocksdb");

        assertThat(read.storage().notFoundMessage(List.of("memory")))
                .startsWith("storage.engine = rocksdb (")
                .contains("dynamo.conf: 2", "found on the class path: memory", "META-INF/services must be merged");
    }

    @Test
    void require_pluginProblems_areListedWithCoreProblems() throws IOException {
        LoadedConfig read = parse("quorum.n = 0");

        assertThatThrownBy(() -> read.require(List.of("the plug-in's")))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems()).hasSize(2).contains("the plug-in's"));
    }

    @Test
    void read_seeds_areAddressesInTheirOrder() throws IOException {
        LoadedConfig read = parse("node { id = d, zone = north, weight = 2 }, cluster.seeds = [\"h:1\", \"i:2\"]");

        assertThat(read.problems()).isEmpty();
        assertThat(read.node().cluster().seeds()).containsExactly(new Address("h", 1), new Address("i", 2));
        assertThat(read.node().self()).isEqualTo(new Member("d", new Address("127.0.0.1", 0), 2, "north"));
    }

    @Test
    void read_seedsAlone_areEnough() throws IOException {
        LoadedConfig read = parse("cluster.seeds = [\"h:1\"]");
        assertThat(read.problems()).isEmpty();
        assertThat(read.node().nodeId()).as("the name of this machine").isNotEqualTo("a");
        assertThat(read.transport().name()).isEqualTo("grpc");
    }

    @Test
    void read_commaSeparatedSeedsInAFile_areAList() throws IOException {
        assertThat(parse("node.id = a, cluster.seeds = \"h:1, i:2\"")
                        .require(List.of())
                        .cluster()
                        .seeds())
                .containsExactly(new Address("h", 1), new Address("i", 2));
    }

    @Test
    void seedTimeout_isLongByDefault_andFollowsTheReadyTimeout() throws IOException {
        DynamoConfig fiveMinutes = DynamoConfig.empty().with("cluster.ready-timeout", Duration.ofMinutes(5));

        assertThat(parse("").seedTimeout()).hasHours(1);
        assertThat(SettingsReader.read(fiveMinutes).seedTimeout()).hasMinutes(5);
        assertThat(parse("cluster.ready-timeout = 1ms").seedTimeout()).hasSeconds(10);
    }

    @Test
    void read_seedWithoutAPort_isRefused() throws IOException {
        assertThat(parse("node.id = d, cluster.seeds = [h]").problems())
                .singleElement()
                .asString()
                .contains("cluster.seeds.0 = h", "HOST:PORT");
    }

    @Test
    void read_propertiesFile_meansTheSame() throws IOException {
        Path file = Files.writeString(
                directory.resolve("dynamo.properties"), "dynamo.stores.carts.timeout=5s\ndynamo.limits.value=2MiB\n");

        NodeSettings node = SettingsReader.read(DynamoConfig.load(file)).require(List.of());

        assertThat(node.store("carts").defaults().timeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(node.limits().valueBytesMax()).isEqualTo(2 << 20);
    }

    @Test
    void read_seedsGivenInAnyOrder_areOrderedByTheirNumbers() {
        DynamoConfig config = DynamoConfig.of(Map.of("node.id", "m0"));
        for (int i = 11; i >= 0; i--) {
            config = config.with("cluster.seeds." + i, "h:" + (7101 + i));
        }

        NodeSettings node = SettingsReader.read(config).require(List.of());

        assertThat(node.cluster().seeds()).hasSize(12).extracting(Address::port).isSorted();
    }

    @Test
    void read_nodeAddress_replacesThatOfTheTransport() throws IOException {
        LoadedConfig read = parse("node.address = \"outside:9\", transport { type = grpc, grpc.port = 7101 }");

        assertThat(read.node().self().address()).isEqualTo(new Address("outside", 9));
    }

    @Test
    void read_clockTruncation_isOffByDefault() throws IOException {
        NodeSettings node = parse("""
            stores.bounded.clock-truncation = 10
            stores.open.clock-truncation = off
            """).require(List.of());

        assertThat(node.store("bounded").clockTruncation()).contains(10);
        assertThat(node.store("open").clockTruncation()).isEmpty();
        assertThat(node.store("other").clockTruncation()).isEmpty();
    }

    @Test
    void read_oneOfN_isADurability() throws IOException {
        NodeSettings node = parse("stores.s { durability = one-of-n, unsynced-writes-max = 7 }")
                .require(List.of());

        assertThat(node.store("s").durability()).contains(StoreDurability.ONE_OF_N);
        assertThat(node.store("s").writeBuffer()).contains(7);
        assertThat(node.store("other").writeBuffer()).isEmpty();
    }

    @Test
    void read_writeBuffer_isRefusedWhereWritesAreSynced() throws IOException {
        assertThat(parse("stores.s { durability = sync, unsynced-writes-max = 1000 }")
                        .problems())
                .singleElement()
                .asString()
                .contains("stores.s.unsynced-writes-max = 1000")
                .contains("allowed: off, because stores.s.durability = sync")
                .contains("not buffered or one-of-n");
        assertThat(parse("stores.s.unsynced-writes-max = 1000").problems())
                .singleElement()
                .asString()
                .contains("allowed: off, because stores.s.durability (not set");
        assertThat(parse("stores.s { durability = buffered, unsynced-writes-max = 0 }")
                        .problems())
                .singleElement()
                .asString()
                .contains("allowed: off, or a whole number from 1 to 100000");
    }

    private static String secret(String cluster) {
        return SettingsReader.read(DynamoConfig.empty().with("cluster.name", cluster))
                .node()
                .cluster()
                .secret();
    }

    private static StoreSettings store(int n, int r, int w, int pr, int pw, int durable) {
        return new StoreSettings(
                n,
                StoreDefinition.NONE,
                Optional.empty(),
                Optional.empty(),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new RequestDefaults(r, w, pr, pw, durable, Duration.ofSeconds(3), false),
                Optional.empty(),
                Optional.empty());
    }

    private LoadedConfig parse(String dynamo) throws IOException {
        return SettingsReader.read(file(dynamo));
    }

    private DynamoConfig file(String dynamo) throws IOException {
        return DynamoConfig.load(Files.writeString(directory.resolve("dynamo.conf"), "dynamo {\n" + dynamo + "\n}\n"));
    }

    @Test
    void settingOfAStore_withoutTheNameOfTheStore_showsWhereTheNameGoes() throws IOException {
        assertThat(parse("stores.durability = sync").problems())
                .singleElement()
                .asString()
                .endsWith("nearest known: stores.NAME.durability");
        assertThat(parse("storage.durability = sync").problems())
                .singleElement()
                .asString()
                .endsWith("nearest known: stores.NAME.durability");
    }

    @Test
    void read_advancedSettingOfAPlugin_reachesThePlugin() throws IOException {
        LoadedConfig read =
                parse("transport.type = grpc, advanced.transport.grpc { queue-frames = 7, keepalive = 1s }");
        PluginConfig grpc = read.transport().config().declareBuiltIn("transport.grpc");

        assertThat(read.problems()).isEmpty();
        assertThat(grpc.number("advanced.queue-frames")).isEqualTo(7);
        assertThat(grpc.problems()).singleElement().asString().startsWith("advanced.transport.grpc.keepalive = 1s");
    }

    @Test
    void read_lowLimitOfSiblings_needsNoAdvancedSetting() throws IOException {
        assertThat(parse("limits.siblings-max = 3").problems()).isEmpty();
    }
}
