package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.ConfigException;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** Tests property sources that answer lookups but cannot list their names, as JNDI does. */
class LookupOnlySourceTest {
    private static final String SEEDS = "dynamo.client.seeds";

    @Test
    void everySetting_withAFixedName_isRead() {
        for (SettingDeclaration setting : SettingDeclaration.builtIn()) {
            String name = setting.name().replace("INDEX", "0");
            if (!name.matches(".*NAME.*|http-session.*|node.id")) {
                DynamoConfig config = config(directory(Map.of("dynamo.node.id", "a", "dynamo." + name, "1")));

                assertThat(config.get(name)).as(name).contains("1");
                assertThat(config.toString()).contains("directory");
            }
        }
    }

    @Test
    void list_inAnyForm_replacesTheWholeListOfALaterSource() {
        for (Map<String, Object> seeds : List.<Map<String, Object>>of(
                Map.of(SEEDS, "a:1,b:2"),
                Map.of(SEEDS, List.of("a:1", "b:2")),
                Map.of(SEEDS, new String[] {"a:1", "b:2"}),
                Map.of(SEEDS + "[0]", "a:1", SEEDS + "[1]", "b:2"))) {
            DynamoConfig config = config(directory(seeds), file(Map.of(SEEDS + "[0]", "x:1", SEEDS + "[2]", "z:1")));

            assertThat(config.get(SEEDS)).contains("a:1,b:2");
        }
    }

    @Test
    void sources_keepTheirPrecedence_alsoForStoresAndClientsThatAFileNames() {
        DynamoConfig config = config(
                file(Map.of("dynamo.quorum.n", "1")),
                directory(Map.of(
                        "dynamo.quorum.n", "2",
                        "dynamo.cluster.readyTimeout", "2s",
                        "dynamo.stores.myCarts.r", "2",
                        "dynamo.stores.myCarts.w", "2",
                        "dynamo.transport.grpc.access.shop.write[0]", "carts")),
                file(Map.of(
                        "dynamo.cluster.ready-timeout", "3s",
                        "dynamo.stores.myCarts.r", "3",
                        "dynamo.transport.grpc.access.shop.read", "carts")));

        assertThat(config.get("quorum.n")).contains("1");
        assertThat(config.get("cluster.ready-timeout")).contains("2s");
        assertThat(config.get("stores.myCarts.r")).contains("2");
        assertThat(config.get("stores.myCarts.w")).contains("2");
        assertThat(config.get("transport.grpc.access.shop.write")).contains("carts");
    }

    @Test
    void source_insideAComposite_orThatListsNothing_isRead() {
        CompositePropertySource composite = new CompositePropertySource("composite");
        composite.addPropertySource(directory(Map.of(SEEDS, "a:1")));
        PropertySource<?> silent = new EnumerablePropertySource<Object>("silent") {
            @Override
            public String[] getPropertyNames() {
                return new String[0];
            }

            @Override
            public @Nullable Object getProperty(String name) {
                return name.equals(SEEDS) ? "a:1" : null;
            }
        };

        assertThat(config(silent).get(SEEDS)).contains("a:1");
        assertThat(config(composite).get(SEEDS)).contains("a:1");
    }

    @Test
    void tls_besideASourceThatListsNoNames_turnsAccessControlOn() {
        Map<String, Object> tls = Map.of("dynamo.transport.grpc.tls.cert", "node.pem");

        assertThat(config(directory(Map.of()), file(tls)).settings()).containsKey("transport.grpc.access");
        assertThat(config(file(tls)).settings()).doesNotContainKey("transport.grpc.access");
        assertThat(config(directory(Map.of())).settings()).doesNotContainKey("transport.grpc.access");
    }

    @ParameterizedTest
    @CsvSource({"db.password, true", "dynamo.transport.grpc.tls.cert, false"})
    void tls_fromASourceThatListsNames_turnsAccessControlOn_ifTheListIsIncomplete(String listed, boolean isOn) {
        PropertySource<?> vault = new EnumerablePropertySource<Object>("vault") {
            @Override
            public String[] getPropertyNames() {
                return new String[] {listed};
            }

            @Override
            public @Nullable Object getProperty(String name) {
                return name.equals("dynamo.transport.grpc.tls.cert") ? "node.pem" : null;
            }
        };

        assertThat(config(vault).settings().containsKey("transport.grpc.access"))
                .isEqualTo(isOn);
    }

    @Test
    void sessionSetting_isRead() {
        PluginConfig sessions = properties(directory(Map.of("dynamo.http-session.store", "logins")))
                .sessionConfig();

        assertThat(sessions.text("store")).isEqualTo("logins");
    }

    @Test
    void settingOfAPlugIn_isRead_whenThePlugInDeclaresIt() {
        DynamoConfig config =
                config(directory(Map.of("dynamo.storage.engine", "tape", "dynamo.storage.tape.reels", "7")));

        assertThat(SettingsReader.read(config).storage().config().number("reels", 1, 9, 1))
                .isEqualTo(7);
    }

    @Test
    void seeds_underSpringsPrefix_areRefused() {
        assertThatThrownBy(() -> config(directory(Map.of("spring." + SEEDS, "a:1"))))
                .hasMessageContainingAll("spring." + SEEDS, "the prefix dynamo");
    }

    @Test
    void store_thatIsOpenedLater_getsItsSettings_orIsRefusedIfTheyAreInvalid() {
        PropertySource<?> directory = directory(Map.of(
                "dynamo.stores.myCarts.blind-put", "refuse",
                "dynamo.stores.myCarts.w", "3",
                "dynamo.stores.notes.expires-after", "soon"));
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(DynamoAutoConfiguration.class))
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(directory))
                .run(context -> {
                    EmbeddedNode node = (EmbeddedNode) context.getBean(Dynamo.class);
                    var carts = node.store("myCarts", Codec.utf8(), Reconciler.siblings());

                    assertThatThrownBy(() -> carts.put("k", "v", Context.none()))
                            .hasMessageContaining("blind-put");
                    assertThat(node.core().routing().quorum("myCarts").w()).isEqualTo(3);
                    for (int attempt = 0; attempt < 2; attempt++) {
                        assertThatThrownBy(() -> node.store("notes", Codec.utf8(), Reconciler.siblings()))
                                .isInstanceOf(ConfigException.class)
                                .hasMessageContainingAll("stores.notes.expires-after = soon", "directory");
                    }
                });
    }

    @Test
    @Tag("deep")
    void store_thatIsOpenedLater_isCreatedWithItsModeAndN() {
        DynamoConfig config = config(directory(Map.of(
                "dynamo.request.timeout",
                "10s",
                "dynamo.stores.cache.n",
                "1",
                "dynamo.stores.cache.reconciler",
                "lww")));
        try (LocalCluster cluster = DynamoNode.local(2, config)) {
            cluster.node("a").store("cache", Codec.utf8()).put("k", "v");

            EmbeddedNode other = (EmbeddedNode) cluster.node("b");
            ChildProcess.patiently("N is agreed")
                    .until(() -> other.core().routing().quorum("cache").n() == 1);
            assertThat(other.store("cache", Codec.utf8(), Reconciler.lastWriteWins())
                            .get("k")
                            .value())
                    .contains("v");
        }
    }

    @Test
    @Tag("deep")
    void client_joinsTheClusterOfItsSeeds_andRefusesTheSettingsOfAStore() {
        int port = FreePorts.inARow(1);
        DynamoConfig server = DynamoConfig.of(Map.of("storage.engine", "memory", "request.timeout", "10s"))
                .with("transport.grpc.port", port);
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment
                .getPropertySources()
                .addLast(directory(Map.of(
                        SEEDS, "127.0.0.1:" + port, "dynamo.client.timeout", "10s", "dynamo.stores.notes.w", "3")));
        try (Dynamo node = DynamoNode.open(server);
                Dynamo client = new DynamoAutoConfiguration().dynamo(environment)) {
            client.store("orders", Codec.utf8(), Reconciler.lastWriteWins()).put("1", "tea");

            assertThat(node.store("orders", Codec.utf8(), Reconciler.lastWriteWins())
                            .get("1")
                            .value())
                    .contains("tea");
            assertThatThrownBy(() -> client.store("notes", Codec.utf8(), Reconciler.siblings()))
                    .hasMessageContainingAll("stores.notes.w", "set it on the nodes");
        }
    }

    @Test
    void replica_ofAStoreThatItHasNotOpened_getsItsSettings() {
        DynamoConfig config = config(directory(Map.of("dynamo.stores.carts.clock-truncation", "20")));

        assertThat(SettingsReader.read(config).node().store("carts").clockTruncation())
                .contains(20);
    }

    private static PropertySource<?> directory(Map<String, Object> entries) {
        return new PropertySource<Object>("directory") {
            @Override
            public @Nullable Object getProperty(String name) {
                return entries.get(name);
            }
        };
    }

    private static PropertySource<?> file(Map<String, Object> entries) {
        return new MapPropertySource("file of " + entries.size(), entries);
    }

    private static DynamoProperties properties(PropertySource<?>... sources) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        List.of(sources).forEach(environment.getPropertySources()::addLast);
        return new DynamoProperties(environment);
    }

    private static DynamoConfig config(PropertySource<?>... sources) {
        return properties(sources).config();
    }
}
