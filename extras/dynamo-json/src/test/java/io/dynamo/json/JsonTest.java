package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dynamo.api.Codec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JsonTest {
    record Order(@JsonProperty("nr") int number, Set<String> tags, Map<String, Instant> steps) {}

    private final Codec<Order> codec = Json.codec(Order.class);

    @Test
    void codec_equalValuesInAnotherOrder_haveEqualBytes() {
        Map<String, Instant> steps = new LinkedHashMap<>();
        steps.put("sent", Instant.EPOCH);
        steps.put("paid", null);
        Order order = new Order(7, new LinkedHashSet<>(List.of("b", "a")), steps);

        assertThat(new String(codec.encode(order), StandardCharsets.UTF_8).replace('"', '\''))
                .isEqualTo("{'nr':7,'steps':{'paid':null,'sent':'1970-01-01T00:00:00Z'},'tags':['a','b']}");
        assertThat(codec.decode(codec.encode(order))).isEqualTo(order);
    }

    @Test
    void codec_readsTheValuesOfOlderAndNewerClasses() {
        assertThat(codec.decode("{\"tags\":[],\"added\":1}".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(new Order(0, Set.of(), null));
    }

    @Test
    void codec_ofOneClass_isOneObject_soThatAStoreCanBeOpenedAgain() {
        assertThat(Json.codec(Order.class)).isSameAs(codec);
    }
}
