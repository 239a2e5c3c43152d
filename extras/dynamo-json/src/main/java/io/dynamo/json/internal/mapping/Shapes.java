package io.dynamo.json.internal.mapping;

import io.dynamo.json.internal.jackson.Declarations;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Marker;
import io.dynamo.json.internal.jackson.Members;
import io.dynamo.json.internal.jackson.Refusals;
import java.io.Serializable;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;

/**
 * Derives the {@link Shape} of a record class from its field types, and rejects types that cannot be merged. A shape
 * says how a part of a record is stored and merged: field by field, as a collection, as a counter, or as one value.
 * Parameters named {@code field} hold a path such as {@code Cart.items}, and serve only for error messages.
 */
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
            URI.class,
            URL.class,
            Locale.class,
            Currency.class,
            TimeZone.class,
            Charset.class,
            Date.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class);

    private static final Set<Class<?>> EXACT =
            Set.of(String.class, boolean.class, Boolean.class, int.class, Integer.class, long.class, Long.class);

    /** Where a type is used, which determines what it may contain. */
    private enum Place {
        MERGED, // where concurrent changes merge field by field
        ELEMENT, // in an element of a set, an array or a list without ids, which is stored as one value
        WHOLE // inside a @Whole, which is stored as one value and may have any type
    }

    private record Use(JavaType type, Place place) {}

    // The shapes built so far. They end the recursion for a record that contains itself.
    private final Map<Use, Shape.Fields> recordShapes = new HashMap<>();

    private final Class<?> root;

    private Shapes(Class<?> root) {
        this.root = root;
    }

    static Shape.Fields of(Class<? extends Record> type) {
        Use use = new Use(Jackson.MAPPER.constructType(type), Members.isWhole(type) ? Place.WHOLE : Place.MERGED);
        Shape.Fields shape = new Shapes(type).recordShape(use, type.getSimpleName());
        Declarations.check(Jackson.MAPPER, type);
        return shape;
    }

    /** Returns whether every value of a type is read back as it was written, so that it needs no check. */
    static boolean isLossless(Class<?> type) {
        return EXACT.contains(type);
    }

    private Shape of(JavaType type, String field, Place outer) {
        Place place = Members.isWhole(type.getRawClass()) ? Place.WHOLE : outer;
        JavaType key = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
        checkOrder(field, type, key == null || key.isTypeOrSubTypeOf(Comparable.class));
        // Called even for a @Whole value, because it also validates the nested types.
        Shape parts = shapeOfParts(type, field, place);
        return place == Place.WHOLE ? new Shape.Value(type) : parts;
    }

    /** Validates a type and returns its shape, without regard to whether it is stored as one value. */
    private Shape shapeOfParts(JavaType type, String field, Place place) {
        Shape.Value value = new Shape.Value(type);
        if (isScalar(type)) {
            return value;
        }
        if (type.isRecordType()) {
            return recordShape(new Use(type, place), field);
        }
        if (type.hasRawClass(Optional.class)) {
            return of(type.getContentType(), field, place);
        }
        if (isMap(type)) {
            return new Shape.Entries(type.getKeyType(), of(type.getContentType(), field, place));
        }
        if (type.isArrayType() || (type.isCollectionLikeType() && isInPackage("java.util", type))) {
            if (place == Place.MERGED && !type.isArrayType() && !type.isTypeOrSubTypeOf(Set.class)) {
                return listShape(type.getContentType(), field);
            }
            if (place != Place.WHOLE) {
                refuseIgnoredId(type.getContentType(), field);
            }
            // This call only validates the element type.
            of(type.getContentType(), field, place == Place.WHOLE ? place : Place.ELEMENT);
            return type.isTypeOrSubTypeOf(Set.class)
                    ? new Shape.Elements(new Shape.Value(type.getContentType()))
                    : value;
        }
        if (place != Place.WHOLE) {
            throw new IllegalArgumentException(field + " has the type " + type.toCanonical()
                    + ", which cannot be merged: mark the field or its type with @Whole to store it as one value");
        }
        if (type.getRawClass().isSealed()) {
            Stream.of(type.getRawClass().getPermittedSubclasses())
                    .forEach(each -> of(Jackson.MAPPER.constructType(each), field, place));
        }
        return value;
    }

    private Shape listShape(JavaType element, String field) {
        Shape.Value value = new Shape.Value(element);
        List<String> ids = Stream.ofNullable(element.getRawClass().getRecordComponents())
                .flatMap(Stream::of)
                .filter(component -> Marker.ID.isOn(Members.fieldOf(component)))
                .map(component -> Members.storedName(Members.fieldOf(component)))
                .toList();
        Shape parts = of(element, field, ids.isEmpty() ? Place.ELEMENT : Place.MERGED);
        if (ids.isEmpty()) {
            refuseForeignId(element.getRawClass(), field);
            refuseIgnoredId(element, field);
            return new Shape.Sequence(value, value, null);
        }
        if (ids.size() > 1 || ids.get(0).contains("=") || parts instanceof Shape.Value) {
            throw new IllegalArgumentException(field + " has elements with @Id on " + ids
                    + "; allowed: one field, without '=' in its name, of a record that is not @Whole");
        }
        return new Shape.Sequence(value, parts, ids.get(0));
    }

    /** Refuses an id on elements that are identified by their whole value: concurrent edits would duplicate them. */
    private static void refuseIgnoredId(JavaType element, String field) {
        Class<?> type = (element.hasRawClass(Optional.class) ? element.getContentType() : element).getRawClass();
        if (hasId(type)) {
            throw new IllegalArgumentException(field + " has elements of the type " + type.getSimpleName()
                    + ", whose @Id has no effect there; allowed: a List of a record class with the @Id, outside sets and"
                    + " lists without @Id. Wrap any other type, as in record Entry(@Id UUID id, " + type.getSimpleName()
                    + " value)");
        }
    }

    private static boolean hasId(Class<?> type) {
        return Members.allFields(type).anyMatch(field -> Marker.ID.isOn(field))
                || (type.isSealed() && Stream.of(type.getPermittedSubclasses()).anyMatch(Shapes::hasId));
    }

    /** Rejects another package's {@code @Id}: after that mistake, the list would always be stored without ids. */
    private static void refuseForeignId(Class<?> element, String field) {
        var components = Stream.ofNullable(element.getRecordComponents()).flatMap(Stream::of);
        var parameters = Stream.of(element.getDeclaredConstructors()).flatMap(each -> Stream.of(each.getParameters()));
        var places = components.<AnnotatedElement>flatMap(
                part -> Stream.of(part, Members.fieldOf(part), part.getAccessor()));
        Stream.concat(places, parameters)
                .flatMap(place -> Stream.of(place.getAnnotations()))
                .filter(found -> found.annotationType().getSimpleName().equals("Id") && !Members.isWhole(element))
                .forEach(id -> {
                    throw new IllegalArgumentException(
                            field + " has elements with " + id + "; allowed: @io.dynamo.json.Id, alone or beside it");
                });
    }

    private Shape.Fields recordShape(Use use, String field) {
        Shape.Fields known = recordShapes.get(use);
        if (known != null) {
            return known;
        }
        List<Shape.Field> fields = new ArrayList<>();
        Shape.Fields record = new Shape.Fields(fields, new ArrayList<>());
        recordShapes.put(use, record);
        for (RecordComponent component : use.type.getRawClass().getRecordComponents()) {
            String name = field + "." + component.getName();
            JavaType type = Jackson.MAPPER
                    .getTypeFactory()
                    .resolveMemberType(component.getGenericType(), use.type.getBindings());
            boolean isSum = Marker.SUM.isOn(Members.fieldOf(component));
            Place place = Marker.WHOLE.isOn(Members.fieldOf(component)) ? Place.WHOLE : use.place;
            if (isSum && place != Place.MERGED) {
                throw new IllegalArgumentException(name
                        + " is a @Sum inside a list without @Id, a set or a @Whole, whose parts do not merge:"
                        + " use a list with @Id, a map or a record");
            }
            if (Marker.ID.isOn(Members.fieldOf(component)) && (isSum || type.isContainerType())) {
                throw new IllegalArgumentException(
                        name + " is an @Id; allowed: a plain value or a record, without @Sum");
            }
            if (Marker.INDEXED.isOn(Members.fieldOf(component)) && component.getDeclaringRecord() != root) {
                throw new IllegalArgumentException(
                        name + " is @Indexed in a nested record; allowed: a component of " + root.getSimpleName());
            }
            Shape shape = isSum ? sumShape(type, name) : of(type, name, place);
            String stored = Members.storedName(Members.fieldOf(component));
            if (stored.isEmpty()
                    || fields.stream().anyMatch(other -> other.name().equals(stored))) {
                throw new IllegalArgumentException(
                        name + " is stored as '" + stored + "'; allowed: a name that no other field uses");
            }
            fields.add(new Shape.Field(stored, type, shape));
        }
        record.byName().addAll(fields);
        record.byName().sort(Comparator.comparing(Shape.Field::name));
        return record;
    }

    private static Shape sumShape(JavaType type, String field) {
        if (isMap(type)) {
            checkOrder(field, type, /* hasNaturalOrder= */ true);
            return new Shape.Entries(type.getKeyType(), sumShape(type.getContentType(), field));
        }
        boolean isInt = type.hasRawClass(int.class) || type.hasRawClass(Integer.class);
        if (isInt || type.hasRawClass(long.class) || type.hasRawClass(Long.class)) {
            return new Shape.Count(isInt);
        }
        throw new IllegalArgumentException(
                field + " is a @Sum of " + type.toCanonical() + "; allowed: long, int, or a Map with such values");
    }

    private static void checkOrder(String field, JavaType type, boolean hasNaturalOrder) {
        if (Jackson.losesOrder(type, hasNaturalOrder)) {
            throw Refusals.unordered(field, type);
        }
    }

    private static boolean isMap(JavaType type) {
        return type.isMapLikeType() && isInPackage("java.util", type) && isScalar(type.getKeyType());
    }

    private static boolean isScalar(JavaType type) {
        return type.isPrimitive()
                || type.getRawClass().isEnum()
                || SCALARS.contains(type.getRawClass())
                || (isInPackage("java.time", type) && type.isTypeOrSubTypeOf(Serializable.class));
    }

    private static boolean isInPackage(String packageName, JavaType type) {
        return type.getRawClass().getPackageName().equals(packageName);
    }
}
