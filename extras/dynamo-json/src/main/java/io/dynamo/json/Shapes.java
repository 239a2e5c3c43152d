package io.dynamo.json;

import java.io.Serializable;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Derives the shape of a record class from the types of its fields, and refuses those that cannot be merged. */
final class Shapes {
    private static final Set<Class<?>> SCALARS = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            URI.class);

    /** A record class, and whether it lies inside a value that is replaced whole. */
    private record Use(JavaType type, boolean isInsideValue) {}

    // Ends the descent into a record that contains itself.
    private final Map<Use, Shape> records = new HashMap<>();

    private Shapes() {}

    static Shape of(Class<? extends Record> type) {
        return new Shapes().of(Jackson.MAPPER.constructType(type), type.getSimpleName(), false);
    }

    private Shape of(JavaType type, String field, boolean isInsideValue) {
        if (isScalar(type)) {
            return Shape.Whole.VALUE;
        }
        if (type.isRecordType()) {
            return fields(new Use(type, isInsideValue), field);
        }
        if (type.hasRawClass(Optional.class)) {
            return of(type.getContentType(), field, isInsideValue);
        }
        if (isMap(type)) {
            return new Shape.Entries(of(type.getContentType(), field, isInsideValue));
        }
        if (type.isArrayType() || type.isCollectionLikeType() && isIn("java.util", type)) {
            of(type.getContentType(), field, true);
            return type.isTypeOrSubTypeOf(Set.class) ? new Shape.Elements(type.getContentType()) : Shape.Whole.VALUE;
        }
        throw new IllegalArgumentException(
                field + " has the type " + type.toCanonical()
                        + ", which cannot be merged; allowed: primitives, String, BigInteger, BigDecimal, UUID, URI, java.time"
                        + " and enums; records, arrays, List, Set and Optional of what is allowed; Map with keys of the first kind");
    }

    private Shape fields(Use use, String field) {
        Shape known = records.get(use);
        if (known != null) {
            return known;
        }
        List<Shape.Field> fields = new ArrayList<>();
        Shape record = new Shape.Fields(fields);
        records.put(use, record);
        for (RecordComponent component : use.type.getRawClass().getRecordComponents()) {
            String name = field + "." + component.getName();
            JavaType type = Jackson.MAPPER
                    .getTypeFactory()
                    .resolveMemberType(component.getGenericType(), use.type.getBindings());
            boolean isSum = component.isAnnotationPresent(Sum.class);
            if (isSum && use.isInsideValue) {
                throw new IllegalArgumentException(
                        name + " is a @Sum inside a list or set, whose elements do not merge: use a map");
            }
            Shape shape = isSum ? sum(type, name) : of(type, name, use.isInsideValue);
            fields.add(new Shape.Field(component.getName(), shape, empty(type)));
        }
        return record;
    }

    private static Shape sum(JavaType type, String field) {
        if (isMap(type)) {
            return new Shape.Entries(sum(type.getContentType(), field));
        }
        boolean isInt = type.hasRawClass(int.class) || type.hasRawClass(Integer.class);
        if (isInt || type.hasRawClass(long.class) || type.hasRawClass(Long.class)) {
            return new Shape.Count(isInt);
        }
        throw new IllegalArgumentException(
                field + " is a @Sum of " + type.toCanonical() + "; allowed: long, int, or a Map with such values");
    }

    private static JsonNode empty(JavaType type) {
        if (type.isMapLikeType()) {
            return Jackson.NODES.objectNode();
        }
        return type.isContainerType() ? Jackson.NODES.arrayNode() : NullNode.getInstance();
    }

    private static boolean isMap(JavaType type) {
        return type.isMapLikeType() && isIn("java.util", type) && isScalar(type.getKeyType());
    }

    private static boolean isScalar(JavaType type) {
        return type.isPrimitive()
                || type.getRawClass().isEnum()
                || SCALARS.contains(type.getRawClass())
                || isIn("java.time", type) && type.isTypeOrSubTypeOf(Serializable.class);
    }

    private static boolean isIn(String packageName, JavaType type) {
        return type.getRawClass().getPackageName().equals(packageName);
    }
}
