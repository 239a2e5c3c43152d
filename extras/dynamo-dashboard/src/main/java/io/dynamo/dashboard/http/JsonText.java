package io.dynamo.dashboard.http;

import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/** Handles stored values as JSON text. Parsing them into a tree would alter numbers, and drop duplicate names. */
public final class JsonText {

    /** The parser builds no values and does not recurse, so it needs no limits. One would pass JSON off as other text. */
    private static final JsonMapper MAPPER = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE)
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

    /** Returns the texts of an object's members by their names; none if {@code json} is another value. */
    public static Map<String, String> members(String json) {
        Map<String, String> members = new LinkedHashMap<>();
        try (JsonParser parser = MAPPER.createParser(json)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                int from = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren().finishToken();
                members.put(name, json.substring(from, (int)
                        parser.currentLocation().getCharOffset()));
            }
        }
        return members;
    }

    /** Returns how deeply the arrays and objects of a JSON text are nested. */
    public static int depth(String json) {
        int depth = 0;
        try (JsonParser parser = MAPPER.createParser(json)) {
            while (parser.nextToken() != null) {
                depth = Math.max(depth, parser.streamReadContext().getNestingDepth());
            }
        }
        return depth;
    }
}
