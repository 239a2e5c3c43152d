package io.dynamo.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DynamoConfigTest {

    @Test
    void toString_hidesSecretsAndPasswords() {
        for (String word : List.of("secret", "Secret", "password", "PASSWORD")) {
            for (String key : List.of(word, "db" + word, word + "-key", word + "s.0")) {
                DynamoConfig config = DynamoConfig.of(Map.of("storage.mine." + key, "sesame", "quorum.n", "5"));

                assertThat(config.toString())
                        .contains(key + " = ***", "quorum.n = 5")
                        .doesNotContain("sesame");
            }
        }
    }

    @Test
    void of_nullValue_isRefusedByName() {
        Map<String, String> settings = new HashMap<>();
        settings.put("quorum.n", null);
        assertThatThrownBy(() -> DynamoConfig.of(settings))
                .isInstanceOf(NullPointerException.class)
                .hasMessage("the value of quorum.n");
    }

    @Test
    void with_listInAnyForm_replacesAllEarlierElements() {
        DynamoConfig three = DynamoConfig.of(Map.of("cluster.seeds", "a:1,b:2,c:3", "client.seeds.0", "a:1"));

        for (Object seeds : List.of("x:1, y:2", List.of("x:1", "y:2"), new String[] {"x:1", "y:2"})) {
            DynamoConfig two = three.with("cluster.seeds", seeds).with("client.seeds", seeds);
            assertThat(two.settings()).containsOnlyKeys("cluster.seeds.0", "cluster.seeds.1", "client.seeds");
            assertThat(two.get("cluster.seeds.1")).contains("y:2");
        }
        assertThat(three.with("cluster.seeds", List.of()).settings()).containsOnlyKeys("client.seeds.0");
    }

    @Test
    void withSystemProperties_seeds_replaceTheList() {
        System.setProperty("dynamo.cluster.seeds", "x:1");
        try {
            DynamoConfig config =
                    DynamoConfig.empty().with("cluster.seeds", "a:1,b:2").withSystemProperties();

            assertThat(config.get("cluster.seeds.0")).contains("x:1");
            assertThat(config.get("cluster.seeds.1")).isEmpty();
        } finally {
            System.clearProperty("dynamo.cluster.seeds");
        }
    }

    @Test
    void storageEngine_followsTheRocksDbSettings_unlessItIsNamed() {
        DynamoConfig withPath = DynamoConfig.empty().with("storage.rocksdb.path", "data");

        assertThat(DynamoConfig.empty().storageEngine()).isEqualTo("memory");
        assertThat(withPath.storageEngine()).isEqualTo("rocksdb");
        assertThat(withPath.with("storage.engine", "memory").storageEngine()).isEqualTo("memory");
        assertThat(DynamoConfig.empty().with("storage.rocksdb.pth", "data").storageEngine())
                .isEqualTo("rocksdb");
    }
}
