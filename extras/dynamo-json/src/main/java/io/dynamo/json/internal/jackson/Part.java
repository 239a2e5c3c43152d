package io.dynamo.json.internal.jackson;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.BeanPropertyWriter;

/**
 * Follows the Java objects behind the nested objects of a JSON value. JSON does not show whether an object is a map, or
 * whether it is {@code @Whole}. All values of a map are one part, and so are the old and the new state of a field.
 */
final class Part {
    private final JsonMapper mapper;
    private final List<Object> values = new ArrayList<>(2);
    private boolean isWhole;

    private final Map<String, Part> fields = new HashMap<>(0);
    /** The part behind a name that is no field: a map key, or the type name of a wrapper object. */
    private @Nullable Part others;

    private Part(JsonMapper mapper, boolean isWhole) {
        this.mapper = mapper;
        this.isWhole = isWhole;
    }

    static Part of(JsonMapper mapper, boolean isWhole, @Nullable Object before, @Nullable Object after) {
        Part root = new Part(mapper, isWhole);
        root.add(before);
        root.add(after);
        return root;
    }

    private void add(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            add(optional.orElse(null));
        } else if (value != null) {
            values.add(value);
            isWhole |= Members.isWhole(value.getClass());
        }
    }

    /** Returns whether this part, or one around it, is {@code @Whole}. */
    boolean isWhole() {
        return isWhole;
    }

    boolean isMap() {
        return !values.isEmpty()
                && values.stream().allMatch(value -> value instanceof Map && !Members.isWhole(value.getClass()));
    }

    /** Returns the name under which this part writes a stored member. It may differ for a map key. */
    String normalize(String name) {
        for (Object value : values) {
            if (value instanceof Map<?, ?> map && !map.isEmpty()) {
                Object key = map.keySet().iterator().next();
                return key == null ? name : MapKeys.normalize(mapper, mapper.constructType(key.getClass()), name);
            }
        }
        return name;
    }

    Part member(String name) {
        if (others == null) {
            others = new Part(mapper, isWhole);
            for (Object value : values) {
                if (value instanceof Map<?, ?> map) {
                    map.values().forEach(others::add);
                } else {
                    others.add(value);
                    addFields(value);
                }
            }
        }
        return fields.getOrDefault(name, others);
    }

    private void addFields(Object owner) {
        var writers = mapper._serializationContext()
                .findValueSerializer(owner.getClass())
                .properties();
        while (writers.hasNext()) {
            if (writers.next() instanceof BeanPropertyWriter writer) {
                Part field = fields.computeIfAbsent(writer.getName(), _ -> new Part(mapper, isWhole));
                field.isWhole |= Annotations.kindsOn(writer.getMember()).anyMatch(Marker.WHOLE::isMeantBy);
                Object value = writer.getMember().getValue(owner);
                field.add(value);
                if (writer.isUnwrapping() && value != null) {
                    addFields(value);
                }
            }
        }
    }
}
