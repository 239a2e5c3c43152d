package io.dynamo.json.internal.jackson;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Finds the stored values that Jackson skips in silence, wholly or in part: those that are read as null, and the arrays
 * of a class with fewer fields than they have elements.
 */
final class SkippedValues {
    private final Set<String> texts = new HashSet<>();
    /** The arrays that are written back shorter, by the name of the member that holds them. */
    private final Map<String, List<ArrayNode>> shortened = new LinkedHashMap<>();

    private SkippedValues() {}

    /** Returns their JSON texts. */
    static Set<String> find(Trial trial) {
        SkippedValues found = new SkippedValues();
        found.collect("", trial.stored, trial.known);
        for (List<ArrayNode> group : found.shortened.values()) {
            // A collection that drops duplicates, or that a constructor caps, would reject this element.
            group.forEach(array -> array.addArray().addArray().addObject().putArray(Trial.PROBE));
            boolean isSkipped = trial.read() == Trial.Outcome.SAME;
            group.forEach(array -> array.remove(array.size() - 1));
            if (isSkipped) {
                group.forEach(array -> found.texts.add(Jackson.text(array)));
            }
        }
        return found.texts;
    }

    private void collect(String holder, JsonNode stored, JsonNode known) {
        if (known.isNull() && !stored.isEmpty()) {
            texts.add(Jackson.text(stored));
        } else if (stored instanceof ArrayNode array && known.isArray()) {
            if (array.size() > known.size()) {
                shortened.computeIfAbsent(holder, _ -> new ArrayList<>()).add(array);
            }
            IntStream.range(0, known.size()).forEach(i -> collect(holder + "[]", array.path(i), known.get(i)));
        } else {
            stored.forEachEntry((name, member) -> collect(name, member, known.path(name)));
        }
    }
}
