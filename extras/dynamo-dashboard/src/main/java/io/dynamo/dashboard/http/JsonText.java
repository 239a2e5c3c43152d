package io.dynamo.dashboard.http;

import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/** Handles stored values as JSON text. Parsing them into a tree would alter numbers, and drop duplicate names. */
public final class JsonText {

    /** Numbers are never converted, so their length needs no limit. */
    private static final JsonMapper MAPPER = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build());

    private JsonText() {}

    /** Returns the text itself if it is JSON, and otherwise a JSON string that contains it. */
    public static String of(String text) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            boolean isJson = parser.nextToken() != null && parser.skipChildren().nextToken() == null;
            return isJson ? text : Json.write(text);
        } catch (JacksonException notJson) {
            return Json.write(text);
        }
    }

    /** Returns {@link #of} without whitespace between its tokens. */
    public static String compact(String text) {
        String json = of(text);
        StringBuilder out = new StringBuilder();
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = 0; i < json.length(); i++) {
            char next = json.charAt(i);
            if (isInString || next > ' ') {
                out.append(next);
            }
            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }
        return out.toString();
    }

    /** Returns the text of a member's value; empty if {@code json} is not an object with that member. */
    public static Optional<String> member(String json, String name) {
        Optional<String> found = Optional.empty();
        try (JsonParser parser = MAPPER.createParser(json)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean isWanted = parser.currentName().equals(name);
                parser.nextToken();
                int from = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren().finishToken();
                int to = (int) parser.currentLocation().getCharOffset();
                found = isWanted ? Optional.of(json.substring(from, to)) : found;
            }
        }
        return found;
    }
}
