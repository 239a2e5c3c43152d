package io.dynamo.json.internal.jackson;

import java.util.stream.IntStream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads a stored value after its tree was altered in place, to see whether the class notices. */
final class Trial {
    /** A made-up name. */
    static final String PROBE = "\0probe";

    /** What a class makes of the altered value, compared with the stored one. */
    enum Outcome {
        SAME,
        DIFFERENT,
        REJECTED
    }

    final JsonNode stored;
    /** The stored value after a round trip through its class. */
    final JsonNode known;

    private final JsonMapper mapper;
    private final JavaType type;
    private final byte[] json;

    Trial(JsonMapper mapper, JavaType type, byte[] json, JsonNode known) {
        this.mapper = mapper;
        this.type = type;
        this.json = json;
        this.stored = ExactTrees.parse(mapper, json);
        this.known = known;
    }

    Outcome read() {
        try {
            JsonNode result = roundTrip(mapper.writeValueAsBytes(stored));
            return known.equals(result) || hasStableParts(result, known, roundTrip(json))
                    ? Outcome.SAME
                    : Outcome.DIFFERENT;
        } catch (RuntimeException rejected) {
            return Outcome.REJECTED; // The application's deserializer may throw anything.
        }
    }

    private JsonNode roundTrip(byte[] value) {
        return ExactTrees.written(mapper, type, mapper.readValue(value, type));
    }

    /** Returns whether a value has the parts on which two reads agree. A random default is not among those. */
    private static boolean hasStableParts(JsonNode value, JsonNode first, JsonNode second) {
        if (!first.isContainer()) {
            return first.equals(value) || !first.equals(second);
        }
        return value.size() == first.size()
                && (first.isArray()
                        ? IntStream.range(0, first.size())
                                .allMatch(i -> hasStableParts(value.path(i), first.get(i), second.path(i)))
                        : first.propertyNames().stream()
                                .allMatch(
                                        name -> hasStableParts(value.path(name), first.get(name), second.path(name))));
    }
}
