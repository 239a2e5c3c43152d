package io.dynamo.json.internal.jackson;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.exc.MismatchedInputException;

/**
 * Finds the stored values that Jackson skips in silence, wholly or in part: objects of an unknown subtype that are read
 * as null, and the arrays of a class with fewer fields than they have elements.
 */
final class SkippedValues {
    private final Set<String> nulled = new HashSet<>();
    private final Set<String> shortened = new HashSet<>();

    private SkippedValues() {}

    /**
     * Returns the texts of those parts of a stored value.
     *
     * @param known that value after a round trip through its class
     * @param mayReadNull whether it has a field whose unknown subtypes are read as null
     */
    static Set<String> find(ObjectReader reader, byte[] json, JsonNode stored, JsonNode known, boolean mayReadNull) {
        SkippedValues found = new SkippedValues();
        found.collect(stored, known);
        // A constructor may also drop a value, or cap a list.
        Set<String> skipped = new HashSet<>(mayReadNull ? found.nulled : Set.of());
        if (!found.shortened.isEmpty() && hasSurplus(reader, json)) {
            skipped.addAll(found.shortened);
        }
        return skipped;
    }

    /** Unknown fields do not fail this read, because {@link UnknownFields#HANDLER} takes them. */
    private static boolean hasSurplus(ObjectReader reader, byte[] json) {
        try {
            reader.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).readValue(json);
            return false;
        } catch (MismatchedInputException surplus) {
            return true;
        }
    }

    private void collect(JsonNode stored, JsonNode known) {
        if (known.isNull() && !stored.isEmpty()) {
            nulled.add(Jackson.text(stored));
        } else if (stored.isArray() && known.isArray()) {
            if (stored.size() > known.size()) {
                shortened.add(Jackson.text(stored));
            }
            IntStream.range(0, known.size()).forEach(i -> collect(stored.path(i), known.get(i)));
        } else {
            stored.forEachEntry((name, member) -> collect(member, known.path(name)));
        }
    }
}
