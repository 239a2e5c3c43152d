package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoNode;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.tests.repository.Typo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class DynamoPropertiesTest {
    private final ConfigurableEnvironment environment = new AbstractEnvironment() {};

    @ParameterizedTest
    @ValueSource(strings = {"ready-timeout", "readyTimeout", "ready_timeout"})
    void name_inAnyRelaxedForm_isTheLibrarysName(String spelling) throws IOException {
        yaml("dynamo.cluster." + spelling + ": 3s");

        assertThat(settings()).containsExactly(entry("cluster.ready-timeout", "3s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "[]", "null", "'${UNSET:}'", "{read: []}", "{read: }", "{admin: false}"})
    void client_withoutPermissions_turnsAccessControlOn(String value) throws IOException {
        yaml("dynamo.transport.type: grpc\ndynamo.transport.grpc.access.shop: " + value);

        assertThatThrownBy(
                        () -> new DynamoAutoConfiguration().dynamo(environment).close())
                .hasMessageContaining("access needs them")
                .hasMessageNotContaining("unknown key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.dynamo.", "spring.data.dynamo."})
    void everySetting_underSpringsPrefix_isRefusedWithoutItsValue(String prefix) {
        for (SettingDeclaration setting : SettingDeclaration.builtIn()) {
            String name = prefix + setting.name().replace("INDEX", "0");
            String variable = name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
            for (MapPropertySource source : List.of(
                    new MapPropertySource("file", Map.of(name, "sesame")),
                    new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, "sesame")))) {
                ConfigurableEnvironment own = new AbstractEnvironment() {};
                own.getPropertySources().addLast(source);

                assertThatThrownBy(() -> new DynamoProperties(own))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContainingAll(source.getPropertyNames()[0], "the prefix dynamo")
                        .hasMessageNotContaining("sesame");
            }
        }
    }

    @Test
    void similarPrefixes_ofOtherPrograms_areIgnored() throws IOException {
        variables(Map.of("SPRING_DYNAMO_SERVICE_HOST", "10.0.0.1", "SPRING_DYNAMO_PORT", "tcp://10.0.0.1:80"));
        yaml("spring.data.dynamodb.table: carts");

        assertThat(settings()).isEmpty();
    }

    @Test
    @Tag("nightly")
    void everyTypo_inAPropertyOrVariable_isRefused() {
        assertThat(Typo.allRelaxed())
                .allMatch(typo -> isRefused(new MapPropertySource("my.yaml", Map.of("dynamo." + typo.written(), "1"))))
                .allMatch(typo -> isRefused(
                        new SystemEnvironmentPropertySource("systemEnvironment", Map.of(typo.variable(), "1"))));
    }

    private static boolean isRefused(MapPropertySource source) {
        ConfigurableEnvironment own = new AbstractEnvironment() {};
        own.getPropertySources().addLast(source);
        return Typo.isRefused(
                source.getName(),
                () -> new DynamoAutoConfiguration().dynamo(own).close());
    }

    @Test
    void storeName_keepsItsSpelling() throws IOException {
        yaml("dynamo.stores.myCarts_2-b.expiresAfter: 1h");

        assertThat(settings()).containsExactly(entry("stores.myCarts_2-b.expires-after", "1h"));
    }

    @Test
    void variables_withOrWithoutUnderscoresForHyphens_overrideTheFile() throws IOException {
        variables(Map.of(
                "DYNAMO_ANTI_ENTROPY_INTERVAL",
                "5s",
                "DYNAMO_WRITEID_RETENTION",
                "20s",
                "DYNAMO_STORES_USER__SESSIONS_N",
                "2",
                "DYNAMO_STORES_CARTS_FAN_OUT",
                "all"));
        yaml("dynamo: {anti-entropy.interval: 1s, quorum.n: 5}");

        assertThat(settings())
                .containsOnly(
                        entry("anti-entropy.interval", "5s"),
                        entry("write-id.retention", "20s"),
                        entry("stores.carts.fan-out", "all"),
                        entry("stores.user-sessions.n", "2"),
                        entry("quorum.n", "5"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DYNAMO", "DYNAMO_CLIENT", "DYNAMO_NODE_0", "DYNAMO_TRANSPORT_GRPC"})
    void variables_thatKubernetesSetsForAService_areIgnored(String service) {
        variables(Map.of(
                service + "_SERVICE_HOST", "10.0.0.1",
                service + "_SERVICE_PORT", "7101",
                service + "_SERVICE_PORT_GRPC", "7101",
                service + "_PORT", "tcp://10.0.0.1:7101",
                service + "_PORT_7101_TCP", "tcp://10.0.0.1:7101",
                service + "_PORT_7101_TCP_ADDR", "10.0.0.1"));

        assertThat(settings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DYNAMO_SEEDS", "DYNAMO_CLEINT_SEEDS", "DYNAMO_CLUSTER_SEED", "DYNAMO_PORT"})
    void variable_ofNoSetting_isRefusedByItsName(String variable) {
        variables(Map.of(variable, "a:1"));

        assertThatThrownBy(() -> DynamoNode.open(new DynamoProperties(environment).config())
                        .close())
                .hasMessageContainingAll(variable, variable.contains("SEED") ? ".seeds" : "nearest known");
    }

    @Test
    void systemProperty_ofNoSetting_isPassedOn_unlessItIsForTests() {
        environment
                .getPropertySources()
                .addLast(new MapPropertySource(
                        StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
                        Map.of("dynamo.seeds", "a:1", "dynamo.seed", "7")));

        assertThat(settings()).containsOnlyKeys("seeds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "' '", "[]", "${DYNAMO_SEEDS:}"})
    void clientSeeds_thatAreEmpty_giveANode(String empty) throws IOException {
        yaml("dynamo.client.timeout: 1s\ndynamo.client.seeds: " + empty);

        assertThat(new DynamoProperties(environment).isClient()).isFalse();
        assertThat(settings()).isEmpty();
    }

    @Test
    void clientSeeds_thatAreEmpty_overrideTheFile_andHideNoTypo() throws IOException {
        variables(Map.of("DYNAMO_CLIENT_SEEDS", "", "DYNAMO_CLIENT_SEED", "b:2"));
        yaml("dynamo.client.seeds: ['a:1']");

        assertThat(settings()).containsOnlyKeys("client.seed");
    }

    @Test
    void list_ofAnEarlierSource_replacesTheWholeList() throws IOException {
        variables(Map.of("DYNAMO_CLUSTER_SEEDS", "x:1, y:2"));
        yaml("dynamo: {node.id: a, cluster.seeds: ['a:1', 'b:2', 'c:3']}");

        assertThat(settings())
                .containsOnly(entry("node.id", "a"), entry("cluster.seeds.0", "x:1"), entry("cluster.seeds.1", "y:2"));
    }

    @Test
    void list_inVariables_keepsTheOrderOfItsIndexes() {
        variables(Map.of(
                "DYNAMO_CLIENT_SEEDS_10", "c:3", "DYNAMO_CLIENT_SEEDS_2_", "b:2", "DYNAMO_CLIENT_SEEDS_0", "a:1"));

        assertThat(settings()).containsExactly(entry("client.seeds", "a:1,b:2,c:3"));
    }

    @Test
    void off_whichYamlReadsAsFalse_staysOff() throws IOException {
        yaml("dynamo.hints.max-age: off");

        assertThat(settings()).containsExactly(entry("hints.max-age", "off"));
    }

    @Test
    void placeholder_isResolved() throws IOException {
        variables(Map.of("DYNAMO_SECRET", "sesame"));
        yaml("dynamo.cluster.secret: ${DYNAMO_SECRET}");

        assertThat(settings()).containsExactly(entry("cluster.secret", "sesame"));
    }

    @Test
    void placeholder_withoutAValue_doesNotBecomeTheSecret() throws IOException {
        yaml("dynamo.cluster.secret: ${DYNAMO_SECRET}");

        assertThatThrownBy(this::settings).hasMessageContaining("DYNAMO_SECRET");
    }

    @Test
    void seeds_withoutANodeId_areRefused() throws IOException {
        yaml("dynamo.cluster.seeds: a:1");

        assertThatThrownBy(this::settings)
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("node.id (not set; cluster.seeds is given at", "1:23", "client.seeds");
    }

    private void yaml(String text) throws IOException {
        new YamlPropertySourceLoader()
                .load("file", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))
                .forEach(environment.getPropertySources()::addLast);
    }

    private void variables(Map<String, Object> variables) {
        environment
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
    }

    private Map<String, String> settings() {
        Map<String, String> texts = new TreeMap<>();
        new DynamoProperties(environment)
                .config()
                .settings()
                .forEach((name, setting) -> texts.put(name, setting.text()));
        return texts;
    }
}
