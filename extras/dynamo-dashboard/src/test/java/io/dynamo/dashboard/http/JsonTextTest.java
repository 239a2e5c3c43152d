package io.dynamo.dashboard.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"1.10", "-0", "1e400", "null", "true", "\"é \\\" }\"", "[ 1, {} ]", "{\"a\":1, \"a\":2}"})
    void member_keepsItsText(String value) {
        for (String padding : new String[] {"", "x".repeat(100_000)}) {
            String start = "{\"other\":{\"value\":\"" + padding + "\"},\"value\": " + value;
            assertThat(JsonText.members(start + "}")).containsEntry("value", value);
            assertThat(JsonText.members(start + " ,\"z\":0}")).containsEntry("value", value);
        }
        assertThat(JsonText.members(value)).doesNotContainKey("value");
        assertThat(JsonText.of(value)).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tea", "1 2", "007", "{", "[1],"})
    void otherText_becomesAString(String text) {
        assertThat(JsonText.compact(text)).isEqualTo('"' + text + '"');
    }

    @Test
    void compact_removesOnlyTheWhitespaceBetweenTokens() {
        assertThat(JsonText.compact("[\n \"a \\\" b\\\\\" ,\t1.10 ]")).isEqualTo("[\"a \\\" b\\\\\",1.10]");
    }
}
