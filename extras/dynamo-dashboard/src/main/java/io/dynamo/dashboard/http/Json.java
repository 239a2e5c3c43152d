package io.dynamo.dashboard.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes responses and events as JSON, and parses request bodies. */
public final class Json {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .changeDefaultPropertyInclusion(
                    all -> JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    private Json() {}

    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot write the value as JSON", e);
        }
    }

    /** Returns null if the bytes are not JSON. */
    public static @Nullable JsonNode read(byte[] bytes) {
        try {
            JsonNode read = MAPPER.readTree(bytes);
            return read.isMissingNode() ? null : read;
        } catch (JacksonException e) {
            return null;
        }
    }

    /** Parses a text as JSON; any other text becomes a JSON string. */
    public static JsonNode value(String text) {
        JsonNode read = read(text.getBytes(StandardCharsets.UTF_8));
        return read == null ? MAPPER.getNodeFactory().stringNode(text) : read;
    }

    /** Returns the JSON text of {@link #value}, on one line. */
    public static String normalized(String text) {
        return value(text).toString();
    }
}
