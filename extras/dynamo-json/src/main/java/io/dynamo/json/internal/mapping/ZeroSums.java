package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Stores the {@code @Sum} fields that a put leaves at 0. Such a field needs no path to be read, but the put decides only
 * the paths that it has, so it would lose to the value of an earlier, concurrent put (ADR 0070).
 */
final class ZeroSums {
    private final Shape.Fields shape;
    private final boolean hasSumFields;

    ZeroSums(Shape.Fields shape) {
        this.shape = shape;
        this.hasSumFields = hasSumFields(shape, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private static boolean hasSumFields(Shape shape, Set<Shape> visited) {
        return visited.add(shape)
                && switch (shape) {
                    case Shape.Fields record ->
                        record.fields().stream()
                                .anyMatch(field ->
                                        field.shape() instanceof Shape.Count || hasSumFields(field.shape(), visited));
                    case Shape.Entries map -> hasSumFields(map.values(), visited);
                    case Shape.Sequence list -> hasSumFields(list.element(), visited);
                    case Shape.Value _, Shape.Count _, Shape.Elements _ -> false;
                };
    }

    /** Adds the missing sums to the changes of a put, given the document that it has read and its record. */
    Document addTo(Document changed, Document stored, JsonNode record) {
        if (!hasSumFields) {
            return changed;
        }
        List<String> paths = new ArrayList<>(0);
        find(shape, StoredNode.of(stored, ""), record, paths);
        Document result = changed;
        for (String path : paths) {
            // Another class may have stored the record around it in another form.
            String parent = path.substring(0, path.lastIndexOf('/'));
            if (parent.isEmpty()
                    || changed.get(parent).filter(Document.BRANCH::equals).isPresent()) {
                result = result.setDefault(path, "0");
            }
        }
        return result;
    }

    private static void find(Shape shape, StoredNode stored, JsonNode part, List<String> paths) {
        switch (shape) {
            case Shape.Fields record -> findInFields(record, stored, part, paths);
            case Shape.Entries map ->
                part.forEachEntry((key, value) -> {
                    if (value.isContainer()) {
                        find(map.values(), stored.child(key), value, paths);
                    }
                });
            case Shape.Sequence(var _, Shape.Fields record, String id)
            when id != null -> {
                for (JsonNode element : part) {
                    String name = StoredList.name(id, element);
                    if (name != null) {
                        findInFields(record, stored.child(name), element, paths);
                    }
                }
            }
            default -> {}
        }
    }

    private static void findInFields(Shape.Fields record, StoredNode stored, JsonNode part, List<String> paths) {
        for (Shape.Field field : record.byName()) {
            JsonNode value = part.path(field.name());
            if (field.shape() instanceof Shape.Count) {
                StoredNode sum = stored.child(field.name());
                if (value.isIntegralNumber() && StoredForm.count(value).signum() == 0 && !sum.hasValue()) {
                    paths.add(sum.path());
                }
            } else if (value.isContainer()) {
                find(field.shape(), stored.child(field.name()), value, paths);
            }
        }
    }
}
