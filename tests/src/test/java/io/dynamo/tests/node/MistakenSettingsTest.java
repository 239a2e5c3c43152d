package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.tests.repository.Typo;
import io.dynamo.testsupport.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings that could be read in a way that their author did not mean are refused. */
class MistakenSettingsTest {
    /** The deep tier tries each typo with one of the three selections, in turn. */
    @ParameterizedTest
    @Tag("deep")
    @Tag("nightly")
    @CsvSource({"node.id, a, 0", "storage.engine, memory, 1", "transport.type, grpc, 2"})
    void everyTypo_isRefusedByANode_whicheverPlugInsAreSelected(String name, String value, int turn) {
        List<Typo> typos = Typo.all();
        assertThat(typos).hasSizeGreaterThan(1_500);
        DynamoConfig config = DynamoConfig.empty().with(name, value).with("transport.grpc.port", 0);

        assertThat(IntStream.range(0, typos.size())
                        .filter(i -> (i + turn) % Tier.size(3, 1) == 0)
                        .mapToObj(typos::get))
                .allMatch(typo -> Typo.isRefused(
                        "my.conf",
                        () -> DynamoNode.open(config.with(typo.written(), "1", "my.conf"))
                                .close()));
    }

    @Test
    void everyTypo_isRefusedByAClient() {
        DynamoConfig config = DynamoConfig.empty().with("client.seeds", "127.0.0.1:1");

        assertThat(Typo.all())
                .allMatch(typo -> Typo.isRefused(
                        "my.conf", () -> DynamoClient.connectIfRunning(config.with(typo.written(), "1", "my.conf"))));
    }

    @ParameterizedTest
    @CsvSource({
        "storage.rockdb.path, storage.rocksdb.path",
        "storage.ROCKSDB.path, storage.rocksdb.path",
        "storage.rocksdb, storage.rocksdb.path",
        "cluster.seed, cluster.seeds",
        "cluster.seeds.first, cluster.seeds",
        "storage.type, storage.engine",
        "storage.path, storage.rocksdb.path",
        "storage.helt.size, storage.held.size",
        "transport.tls.cert, transport.grpc.tls.cert",
        "transport.access.shop.read, transport.grpc.access.shop.read"
    })
    void typo_isAnsweredWithTheNameThatWasMeant(String written, String meant) {
        assertThatThrownBy(() ->
                        DynamoNode.open(DynamoConfig.empty().with(written, "x")).close())
                .hasMessageEndingWith("nearest known: " + meant);
    }

    @Test
    void everyTypo_ofASecret_keepsItsValueOutOfTheMessage() {
        assertThat(Typo.all())
                .filteredOn(typo ->
                        typo.meant().equals("cluster.secret") && !typo.written().equals("cluster"))
                .allSatisfy(typo -> assertThatThrownBy(
                                () -> DynamoNode.open(DynamoConfig.empty().with(typo.written(), "hunter2")))
                        .hasMessageNotContaining("hunter2"));
    }

    @Test
    void property_thatIsAlsoASection_isRefused(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("my.properties"), "dynamo.storage=rocksdb\ndynamo.storage.accept-snapshot=false");

        assertThatThrownBy(() -> DynamoNode.open(file).close()).hasMessageContainingAll("storage = ", "storage.engine");
    }

    @Test
    void settingsOfKnownPlugIns_mayStay_whileAnotherIsSelected() {
        DynamoConfig config = DynamoConfig.empty()
                .with("transport.type", "in-process")
                .with("storage.held.size", 1)
                .with("transport.lossy.rate", 1)
                .with("transport.grpc.access.\"shop.example.com\".read.0", "carts");
        for (SettingDeclaration setting : SettingDeclaration.builtIn()) {
            if (setting.name().matches(".*(rocksdb|grpc).*")) {
                config = config.with(setting.name(), ""); // as from an environment variable that is not set
            }
        }

        DynamoNode.open(config.with("storage.engine", "memory")).close();
    }

    @Test
    void settingsOfAnEngine_withoutSelectingAny_doNotLeaveTheDataInMemory() {
        assertThatThrownBy(() -> DynamoNode.open(DynamoConfig.empty().with("storage.held.path", "data"))
                        .close())
                .hasMessageContainingAll("storage.held.path = data (code)", "storage.engine = held");
    }

    @Test
    void emptyListOfStores_stillTurnsAccessControlOn(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("my.conf"),
                "dynamo.transport { type = grpc, grpc.port = 0, grpc.access.shop.write = [] }");

        assertThatThrownBy(() -> DynamoNode.open(file).close())
                .hasMessageContaining("access needs them")
                .hasMessageNotContaining("shop.write =");
    }

    @Test
    void everyDuration_needsAUnit() {
        assertThat(SettingDeclaration.builtIn())
                .filteredOn(setting -> setting.allowed().contains("a duration"))
                .isNotEmpty()
                .noneMatch(setting -> setting.allows("0") || setting.allows("3600") || setting.allows("60000"));
    }

    @Test
    void numberAsADuration_isRefusedByNodeAndClient_withTheUnits() {
        assertThatThrownBy(() -> DynamoNode.open(DynamoConfig.empty().with("stores.carts.expires-after", 3600)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("expires-after = 3600", "us, ms, s, m, h, d");
        DynamoConfig client = DynamoConfig.empty().with("client.seeds", "127.0.0.1:1");
        assertThatThrownBy(() -> DynamoClient.connectIfRunning(client.with("client.timeout", 30)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("client.timeout = 30", "us, ms, s, m, h, d");
    }

    @ParameterizedTest
    @CsvSource({
        "storage.rocksdb.path, '', not empty",
        "storage.rocksdb.path, ' ', not empty",
        "storage.rocksdb.path, ~/data, leading ~",
        "stores.*.expires-after, 1h, a store name"
    })
    void mistake_isRefusedByANodeAndALocalCluster(String name, String value, String advice) {
        DynamoConfig config = DynamoConfig.empty().with(name, value);

        assertThatThrownBy(() -> DynamoNode.open(config).close())
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(name, advice);
        assertThatThrownBy(() -> DynamoNode.local(1, config).close())
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(name, advice);
    }
}
