package io.dynamo.json;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A change of one part of a record, as a function on JSON. A missing node stands for a part that does not exist.
 *
 * @param function what the application does, which defines the serial orders
 * @param storedAs what the change does to a concurrent one according to {@code anomaly}
 */
record Change(
        String name,
        UnaryOperator<JsonNode> function,
        @Nullable Anomaly anomaly,
        UnaryOperator<JsonNode> storedAs) {

    Change(String name, UnaryOperator<JsonNode> function) {
        this(name, function, null, function);
    }

    Change storedAs(Anomaly anomaly, UnaryOperator<JsonNode> effect) {
        return new Change(name, function, anomaly, effect);
    }

    /** Returns the same change, applied to a part of a larger value. */
    Change within(String part, UnaryOperator<UnaryOperator<JsonNode>> descend) {
        return new Change(part + " " + name, descend.apply(function), anomaly, descend.apply(storedAs));
    }
}
