package io.dynamo.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DynamoConfigTest {

    @Test
    void of_nullValue_isRefusedByName() {
        Map<String, String> settings = new HashMap<>();
        settings.put("quorum.n", null);
        assertThatThrownBy(() -> DynamoConfig.of(settings))
                .isInstanceOf(NullPointerException.class)
                .hasMessage("the value of quorum.n");
    }
}
