package io.dynamo.json.internal.jackson;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Builds JSON trees that keep the text of each number. Jackson's own would lose the sign of -0.0, or a decimal's digits. */
final class ExactTrees {
    private ExactTrees() {}

    static JsonNode written(JsonMapper mapper, JavaType type, @Nullable Object value) {
        return parse(mapper, mapper.writeValueAsBytes(Jackson.tree(mapper, type, value)));
    }

    static JsonNode parse(JsonMapper mapper, byte[] json) {
        try (JsonParser in = mapper.createParser(json)) {
            in.nextToken();
            return parse(in);
        }
    }

    private static JsonNode parse(JsonParser in) {
        if (in.hasToken(JsonToken.START_OBJECT)) {
            ObjectNode object = Jackson.NODES.objectNode();
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                in.nextToken();
                object.set(name, parse(in));
            }
            return object;
        } else if (in.hasToken(JsonToken.START_ARRAY)) {
            ArrayNode array = Jackson.NODES.arrayNode();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                array.add(parse(in));
            }
            return array;
        } else if (in.hasToken(JsonToken.VALUE_STRING)) {
            return Jackson.NODES.stringNode(in.getString());
        }
        return in.hasToken(JsonToken.VALUE_NULL)
                ? Jackson.NODES.nullNode()
                : Jackson.NODES.rawValueNode(new RawValue(in.getString()));
    }
}
