package io.dynamo.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.ring.Zones;
import io.dynamo.spi.Address;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value means the same however people type it, or is refused by name. */
final class SettingsAsTypedTest {

    private static final DynamoConfig NODE = DynamoConfig.empty().with("node.id", "a");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "node.zone, EU, EU",
        "node.id, Node-B, Node-B",
        "stores.s.mode, LWW, lww",
        "stores.s.durability, One-Of-N, one-of-n",
        "stores.s.blind-put, Allow, allow",
        "read.fan-out, ALL, all",
        "storage.engine, Memory, memory",
        "storage.accept-snapshot, True, true",
        "anti-entropy.interval, OFF, off"
    })
    void outerBlanks_andTheCaseOfKeywords_changeNothing(String name, String typed, String plain) {
        NodeSettings expected = read(NODE.with(name, plain));

        for (String blank : List.of("", " ", "\t", "\r", "\r\n", "\u00a0")) {
            assertThat(read(NODE.with(name, blank + typed + blank))).isEqualTo(expected);
        }
    }

    @Test
    void idsZonesPathsAndSecrets_keepTheirCase_andSecretsTheirBlanks() {
        DynamoConfig config = NODE.with("node.id", "B")
                .with("node.zone", "OFF ")
                .with("cluster.secret", " True ")
                .with("storage.engine", "RocksDB")
                .with("storage.rocksdb.path", "Data ");

        assertThat(read(config).nodeId()).isEqualTo("B");
        assertThat(read(config).self().zone()).isEqualTo("OFF");
        assertThat(read(config).cluster().secret()).isEqualTo(" True ");
        assertThat(SettingsReader.read(config).storage().name()).isEqualTo("rocksdb");
        assertThat(config.get("storage.rocksdb.path")).contains("Data");
    }

    @Test
    void store_whoseNameContainsPassword_isNoSecret() {
        assertThat(NODE.with("stores.password-resets.mode", "lww\r").get("stores.password-resets.mode"))
                .contains("lww");
    }

    @Test
    void zone_withAnInvisibleCharacter_isRefused() {
        assertThat(SettingsReader.read(NODE.with("node.zone", "e\u200bu")).problems())
                .singleElement()
                .asString()
                .contains("node.zone", "visible characters");
    }

    @Test
    void zone_thatMembersHaveStoredWithBlanks_isStillTheirZone() {
        assertThat(Zones.resolve("eu", List.of("us", "eu "))).isEqualTo("eu ");
        assertThat(Zones.resolve("eu", List.of("eu ", "eu"))).isEqualTo("eu");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"a_a:1, [::1]:2\"", "\"a_a:1,[::1]:2, \"", "[\" a_a:1\", \"[::1]:2 \",]"})
    void seeds_withBlanksOrALastComma_areRead(String seeds) throws IOException {
        assertThat(read(withSeeds(seeds)).cluster().seeds())
                .containsExactly(new Address("a_a", 1), new Address("::1", 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[\"a:1,b:2\"]", "\"a:1 b:2\"", "\"a:1;b:2\"", "\"http://a:1\"", "\",\""})
    void seeds_inAnotherForm_areRefused(String seeds) throws IOException {
        assertThat(SettingsReader.read(withSeeds(seeds)).problems())
                .singleElement()
                .asString()
                .contains("cluster.seeds.0", "HOST:PORT");
    }

    @Test
    @Tag("deep")
    void manyStores_loadInLinearTime() throws IOException {
        cpuNanosToLoad(1_000); // warms up

        assertThat(cpuNanosToLoad(8_000)).isLessThan(24 * cpuNanosToLoad(1_000));
    }

    private long cpuNanosToLoad(int stores) throws IOException {
        String text = IntStream.range(0, stores)
                .mapToObj(i -> "tenant-" + i + " { mode = lww, expires-after = 30d }\n")
                .collect(Collectors.joining("", "dynamo.stores {\n", "}"));
        Path file = Files.writeString(directory.resolve("dynamo.conf"), text);
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        assertThat(read(DynamoConfig.load(file)).stores()).hasSize(stores);
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
    }

    private DynamoConfig withSeeds(String seeds) throws IOException {
        String text = "dynamo { node.id = a, cluster.seeds = " + seeds + " }";
        return DynamoConfig.load(Files.writeString(directory.resolve("dynamo.conf"), text));
    }

    private static NodeSettings read(DynamoConfig config) {
        return SettingsReader.read(config).require(List.of());
    }
}
