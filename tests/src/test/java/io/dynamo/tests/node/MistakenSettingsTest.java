package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import io.dynamo.spi.SettingDeclaration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings that could be read in a way that their author did not mean are refused. */
class MistakenSettingsTest {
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
