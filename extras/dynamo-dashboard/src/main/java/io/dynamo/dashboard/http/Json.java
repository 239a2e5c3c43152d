package io.dynamo.dashboard.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes responses and events as JSON, and parses request bodies. */
public final class Json {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    private Json() {}

    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write the value as JSON", e);
        }
    }

    /** Returns null if the bytes are not JSON. */
    public static @Nullable JsonNode read(byte[] bytes) {
        try {
            JsonNode read = MAPPER.readTree(bytes);
            return read.isMissingNode() ? null : read;
        } catch (IOException e) {
            return null;
        }
    }

    /** Parses a text as JSON; any other text becomes a JSON string. */
    public static JsonNode value(String text) {
        JsonNode read = read(text.getBytes(StandardCharsets.UTF_8));
        return read == null ? MAPPER.getNodeFactory().textNode(text) : read;
    }

    /** Returns the JSON text of {@link #value}, on one line. */
    public static String normalized(String text) {
        return value(text).toString();
    }
}
