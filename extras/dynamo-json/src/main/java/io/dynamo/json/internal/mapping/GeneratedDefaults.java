package io.dynamo.json.internal.mapping;

import io.dynamo.json.internal.jackson.Jackson;
import tools.jackson.databind.JsonNode;

/**
 * Refuses the update of a record whose elements are read differently each time, as when a constructor fills a new field
 * with a random id or the time. An element without {@code @Id} is identified by its whole value, so the update would
 * store each one anew, and two concurrent updates would double the collection.
 */
final class GeneratedDefaults {
    private GeneratedDefaults() {}

    /** Compares two reads of the same document. An update may still empty such a collection. */
    static void check(Shape shape, String field, JsonNode first, JsonNode second, JsonNode after) {
        // A constructor that drops elements, perhaps by their age, changes the size.
        if (after.isEmpty() || first.size() != second.size()) {
            return;
        }
        if (shape instanceof Shape.Fields record) {
            for (Shape.Field each : record.fields()) {
                String name = each.name();
                check(each.shape(), field + "." + name, first.path(name), second.path(name), after.path(name));
            }
        } else if (shape instanceof Shape.Entries map) {
            first.forEachEntry((key, value) -> check(map.values(), field, value, second.path(key), after.path(key)));
        } else if (shape instanceof Shape.Sequence list && list.id() != null) {
            for (int i = 0; i < first.size(); i++) {
                check(list.element(), field, first.get(i), second.get(i), first.get(i));
            }
        } else if ((shape instanceof Shape.Sequence || shape instanceof Shape.Elements)
                && !Jackson.hasSameText(first, second)) {
            throw new IllegalStateException("nothing is stored, because the elements of " + field
                    + " are read differently each time, so concurrent updates would duplicate them. Give a new field a default"
                    + " that never changes, as in: if (id == null) id = UUID.nameUUIDFromBytes(text.getBytes(UTF_8))."
                    + " Or store the generated values once, with a get and a put from a single writer");
        }
    }
}
