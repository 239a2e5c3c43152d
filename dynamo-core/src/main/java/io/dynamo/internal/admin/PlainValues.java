package io.dynamo.internal.admin;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Presents a generated message as maps, lists and scalars, so that any JSON library can print it. */
public final class PlainValues {

    private PlainValues() {}

    /** Returns the fields by their JSON names. Unlike protobuf's own JSON, it keeps zeros, and longs stay numbers. */
    public static Map<String, Object> of(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = message.getField(field);
            if (!field.hasPresence() || message.hasField(field)) {
                fields.put(field.getJsonName(), field.isMapField() ? map((List<?>) value) : plain(value));
            }
        }
        return fields;
    }

    private static Map<Object, Object> map(List<?> entries) {
        Map<Object, Object> map = new LinkedHashMap<>();
        entries.stream()
                .map(entry -> (MapEntry<?, ?>) entry)
                .forEach(entry -> map.put(entry.getKey(), plain(entry.getValue())));
        return map;
    }

    private static Object plain(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(PlainValues::plain).toList();
        } else if (value instanceof EnumValueDescriptor constant) {
            return constant.getName();
        }
        return value instanceof Message message ? of(message) : value;
    }
}
