package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import io.dynamo.tests.repository.Typo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {

    private static final DynamoConfig NONE = DynamoConfig.empty();

    @ParameterizedTest
    @CsvSource({
        "DYNAMO_QUORUM_N, quorum.n",
        "DYNAMO_ANTI_ENTROPY_INTERVAL, anti-entropy.interval",
        "DYNAMO_ADVANCED_TRANSPORT_GRPC_QUEUE_FRAMES, advanced.transport.grpc.queue-frames",
        "DYNAMO_TRANSPORT_GRPC_TLS_MAX_AGE, transport.grpc.tls.max-age",
        "DYNAMO_STORES_CARTS_EXPIRES_AFTER, stores.carts.expires-after",
        "DYNAMO_STORES_USER__SESSIONS_N, stores.user-sessions.n",
        "DYNAMO_STORAGE_OTHER_PAGE__SIZE, storage.other.page-size",
    })
    void variable_standsForItsSetting(String variable, String name) {
        assertThat(variables(Map.of(variable, "x", "PATH", "y")).forNode().settings())
                .containsExactly(Map.entry(name, new DynamoConfig.Setting("x", variable)));
    }

    @Test
    void variable_overridesTheFile_andAPropertyOverridesBoth() {
        DynamoConfig config = new Settings(
                        DynamoConfig.of(Map.of("quorum.n", "file", "quorum.r", "file", "quorum.w", "file")),
                        Map.of("DYNAMO_QUORUM_R", "variable", "DYNAMO_QUORUM_W", "variable"),
                        given -> given.with("quorum.w", "property"))
                .forNode();

        assertThat(texts(config)).containsOnly("quorum.n=file", "quorum.r=variable", "quorum.w=property");
    }

    @Test
    void serve_suppliesAPath_onlyForRocksDb() {
        DynamoConfig inMemory = DynamoConfig.empty().with("storage.engine", "memory");

        assertThat(ServeCommand.withDefaults(DynamoConfig.empty()).get("storage.rocksdb.path"))
                .contains("data");
        assertThat(ServeCommand.withDefaults(inMemory).get("storage.rocksdb.path"))
                .isEmpty();
    }

    @Test
    void seeds_withCommas_replaceTheWholeList() {
        DynamoConfig file = DynamoConfig.of(Map.of("cluster.seeds.0", "a:1", "cluster.seeds.2", "c:3"));

        assertThat(texts(new Settings(file, Map.of("DYNAMO_CLUSTER_SEEDS", "x:1, y:2"), given -> given).forNode()))
                .containsExactly("cluster.seeds.0=x:1", "cluster.seeds.1=y:2");
        assertThat(texts(new Settings(file, Map.of(), given -> given.with("cluster.seeds", "")).forNode()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DYNAMO", "DYNAMO_CLIENT", "DYNAMO_TRANSPORT_GRPC"})
    void variables_thatKubernetesSetsForAService_areIgnored(String service) {
        Settings settings = variables(Map.of(
                service + "_SERVICE_HOST", "10.0.0.1",
                service + "_SERVICE_PORT", "7101",
                service + "_SERVICE_PORT_GRPC", "7101",
                service + "_PORT", "tcp://10.0.0.1:7101",
                service + "_PORT_7101_TCP", "tcp://10.0.0.1:7101",
                service + "_PORT_7101_TCP_ADDR", "10.0.0.1",
                service + "_PORT_7101_TCP_PORT", "7101",
                service + "_PORT_7101_TCP_PROTO", "tcp"));

        assertThat(texts(settings.forNode())).isEmpty();
        assertThat(texts(settings.forClient())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DYNAMO_QUOROM_N", "DYNAMO_PORT"})
    void variable_ofNoSetting_isRefusedByNodeAndClient(String variable) {
        Settings settings = variables(Map.of(variable, "7102"));

        assertThatThrownBy(() -> DynamoNode.open(settings.forNode()))
                .hasMessageContainingAll(variable, "nearest known");
        assertThatThrownBy(() -> DynamoClient.connect(settings.forClient())).hasMessageContaining(variable);
    }

    @Test
    @Tag("nightly")
    void everyTypo_inAVariable_isRefusedByANode() {
        assertThat(Typo.allRelaxed())
                .allMatch(typo -> Typo.isRefused(
                        typo.variable(),
                        () -> DynamoNode.open(
                                        variables(Map.of(typo.variable(), "1")).forNode())
                                .close()));
    }

    @Test
    void everyTypo_inAVariableOrPropertyOfAClient_isRefusedByTheCommands() {
        assertThat(Typo.allRelaxed())
                .filteredOn(Typo::isOfAClient)
                .allMatch(typo -> Typo.isRefused(
                        typo.variable(),
                        () -> DynamoClient.connect(
                                variables(Map.of(typo.variable(), "1")).forClient())))
                .allMatch(typo -> Typo.isRefused(
                        "-Ddynamo",
                        () -> DynamoClient.connect(
                                new Settings(NONE, Map.of(), given -> given.with(typo.written(), "1", "-Ddynamo"))
                                        .forClient())));
    }

    @Test
    void clientSetting_inTheFileOfANode_isRefused() {
        Settings settings = new Settings(NONE.with("client.tls.cert", "a.pem", "my.conf"), Map.of(), given -> given);

        assertThatThrownBy(() -> DynamoNode.open(settings.forNode()).close()).hasMessageContaining("my.conf");
    }

    @Test
    void variables_ofANodeAndAClient_reachOnlyTheirOwn() {
        Settings settings = variables(Map.of("DYNAMO_NODE_ID", "b", "DYNAMO_CLIENT_CONNECT_TIMEOUT", "1s"));

        assertThat(texts(settings.forNode())).containsExactly("node.id=b");
        assertThat(texts(settings.forClient())).containsExactly("client.connect-timeout=1s");
    }

    private static Settings variables(Map<String, String> variables) {
        return new Settings(NONE, variables, given -> given);
    }

    private static List<String> texts(DynamoConfig config) {
        return config.settings().entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue().text())
                .toList();
    }
}
