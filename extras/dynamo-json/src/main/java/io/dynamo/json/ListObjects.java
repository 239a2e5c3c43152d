package io.dynamo.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/**
 * Remembers the Java objects in the lists of a record, before and after an update's function. Their identity tells a
 * moved element from an equal new one, which JSON cannot ({@link CappedList}).
 */
final class ListObjects {
    /** The fields of a record class, by stored name. */
    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> fields = new LinkedHashMap<>();
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !Shapes.isLossless(field.getType())) {
                    fields.put(Shapes.storedName(field), field);
                }
            }
            return fields;
        }
    };

    private final IdentityHashMap<JsonNode, @Nullable Object[]> elementsByArray = new IdentityHashMap<>(4);

    /** Remembers the current elements of each list in a value, given the value's JSON. */
    void remember(@Nullable Object value, JsonNode json) {
        if (!json.isContainer() || json.isEmpty() || value instanceof Set) {
            return;
        }
        if (value instanceof Optional<?> optional) {
            remember(optional.orElse(null), json);
        } else if (value instanceof Record) {
            FIELDS.get(value.getClass())
                    .forEach((name, field) -> remember(Inventory.read(field, value), json.path(name)));
        } else if (value instanceof Map<?, ?> map) {
            rememberInOrder(map.values(), json);
        } else if (value instanceof Collection<?> list && list.size() == json.size()) {
            elementsByArray.put(json, list.toArray());
            rememberInOrder(list, json);
        }
    }

    private void rememberInOrder(Collection<?> values, JsonNode json) {
        if (values.size() == json.size()) {
            Iterator<JsonNode> parts = json.iterator();
            values.forEach(value -> remember(value, parts.next()));
        }
    }

    /**
     * Returns whether an element of the new list is one of the objects of the old list. A constant, such as an enum or a
     * small number, gives no such evidence: decoding it again yields the same object.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean isMoved(JsonNode before, JsonNode after, int index, JavaType type) {
        @Nullable Object[] old = elementsByArray.get(before);
        @Nullable Object[] wanted = elementsByArray.get(after);
        for (int i = 0; old != null && wanted != null && i < old.length; i++) {
            if (old[i] == wanted[index]) {
                return old[i] != Jackson.MAPPER.readValue(Jackson.text(before.get(i)), type);
            }
        }
        return false;
    }
}
