package io.dynamo.dashboard.http;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Parses and checks the input of requests. */
public final class Input {

    private static final int KEY_BYTES_MAX = 1024;

    private Input() {}

    /**
     * Returns the key in the path. Browsers remove the segments {@code .} and {@code ..} from URLs, so the page
     * prefixes these keys with a tilde, as it does {@code ~.}, {@code ~~.} and so on. That one tilde is removed here.
     */
    public static String key(HttpCall call) {
        return key("key", call.pathParam().replaceFirst("^~(~*\\.\\.?)\\z", "$1"));
    }

    public static String key(String field, String key) {
        int bytes = key.getBytes(StandardCharsets.UTF_8).length;
        if (key.isBlank() || bytes > KEY_BYTES_MAX) {
            throw Problem.badInput(field, key, "1 to " + KEY_BYTES_MAX + " bytes that are not all blank");
        }
        return key;
    }

    /** Returns the body as a JSON object; an empty one if there is no body. */
    public static JsonNode object(HttpCall call) {
        byte[] body = call.bodyAsBytes();
        JsonNode read = Json.read(body.length == 0 ? new byte[] {'{', '}'} : body);
        if (read == null || !read.isObject()) {
            throw Problem.badInput("body", call.body(), "a JSON object");
        }
        return read;
    }

    /** Refuses unknown fields, so that a typo does not look like success. */
    public static void onlyFields(JsonNode object, List<String> allowed) {
        onlyFields(object.propertyNames(), allowed);
    }

    public static void onlyFields(Collection<String> names, List<String> allowed) {
        for (String name : names) {
            if (!allowed.contains(name)) {
                throw Problem.badInput(Problem.truncate(name), "(unknown field)", String.join(", ", allowed));
            }
        }
    }

    public static Optional<String> text(JsonNode object, String field) {
        return field(object, field, JsonNode::isString, "a string").map(JsonNode::stringValue);
    }

    public static Optional<Integer> number(JsonNode object, String field, int min, int max) {
        Predicate<JsonNode> isInRange = value -> value.isInt() && value.intValue() >= min && value.intValue() <= max;
        return field(object, field, isInRange, "a whole number from " + min + " to " + max)
                .map(JsonNode::intValue);
    }

    public static boolean flag(JsonNode object, String field, boolean defaultValue) {
        return field(object, field, JsonNode::isBoolean, "true or false")
                .map(JsonNode::booleanValue)
                .orElse(defaultValue);
    }

    private static Optional<JsonNode> field(
            JsonNode object, String field, Predicate<JsonNode> isValid, String allowed) {
        Optional<JsonNode> value = Optional.ofNullable(object.get(field)).filter(given -> !given.isNull());
        if (value.isPresent() && !isValid.test(value.get())) {
            throw Problem.badInput(field, value.get().toString(), allowed);
        }
        return value;
    }

    /** Parses a context token; without one, returns the empty context. */
    public static Context context(Optional<String> token) {
        try {
            return token.map(Context::fromToken).orElseGet(Context::none);
        } catch (InvalidContextException e) {
            throw Problem.badInput("context", token.orElse(""), "the context of an earlier response for this key");
        }
    }
}
