package io.dynamo.dashboard.http;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Parses and checks the input of requests. */
public final class Input {

    private static final int KEY_BYTES_MAX = 1024;

    private Input() {}

    /** Returns the key of the path. A URL cannot name {@code .} and {@code ..}, so they come with a tilde in front. */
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
        for (String name : object.propertyNames()) {
            if (!allowed.contains(name)) {
                throw Problem.badInput(Problem.sanitize(name), "(unknown field)", String.join(", ", allowed));
            }
        }
    }

    public static Optional<String> text(JsonNode object, String field) {
        JsonNode value = object.get(field);
        if (value == null || value.isNull()) {
            return Optional.empty();
        }
        if (!value.isString()) {
            throw Problem.badInput(field, value.toString(), "a string");
        }
        return Optional.of(value.stringValue());
    }

    public static Optional<Integer> number(JsonNode object, String field, int min, int max) {
        JsonNode value = object.get(field);
        if (value == null || value.isNull()) {
            return Optional.empty();
        }
        if (!value.isInt() || value.intValue() < min || value.intValue() > max) {
            throw Problem.badInput(field, value.toString(), "a whole number from " + min + " to " + max);
        }
        return Optional.of(value.intValue());
    }

    public static boolean flag(JsonNode object, String field, boolean defaultValue) {
        JsonNode value = object.get(field);
        if (value == null || value.isNull()) {
            return defaultValue;
        }
        if (!value.isBoolean()) {
            throw Problem.badInput(field, value.toString(), "true or false");
        }
        return value.booleanValue();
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
