package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Marker;
import io.dynamo.json.internal.jackson.Members;
import io.dynamo.spi.internal.FieldQuery;
import io.dynamo.spi.internal.IndexTerms;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/** A component with {@code @Indexed}: turns a value into a query for the cluster, and checks the records that it finds. */
final class IndexedField {
    private static final List<Class<?>> WHOLE_NUMBERS =
            List.of(Byte.class, Short.class, Integer.class, Long.class, BigInteger.class);

    /** Each value of these types has one stored form, apart from what {@link IndexTerms} ignores. */
    private static final Set<Class<?>> OTHER_TYPES =
            Set.of(String.class, Boolean.class, Character.class, BigDecimal.class, UUID.class, LocalDate.class);

    private final RecordComponent component;
    private final String label;
    private final String storedName;
    private final Class<?> valueType;
    private final long initialTerm;
    // The terms that the constructor may produce from any stored value.
    private final Set<Long> constantTerms;

    private IndexedField(RecordComponent component, Shape.Field field, JsonNode initial) {
        JavaType type = field.type();
        boolean isWrapped = type.hasRawClass(Optional.class) || field.shape() instanceof Shape.Elements;
        this.component = component;
        this.label = component.getDeclaringRecord().getSimpleName() + "." + component.getName();
        this.storedName = field.name();
        this.valueType = MethodType.methodType((isWrapped ? type.getContentType() : type).getRawClass())
                .wrap()
                .returnType();
        boolean isPlain = WHOLE_NUMBERS.contains(valueType)
                || OTHER_TYPES.contains(valueType)
                || (valueType.isEnum() && !Members.isWhole(valueType));
        if (field.shape() instanceof Shape.Count) {
            throw new IllegalArgumentException(
                    label + " is @Indexed and a @Sum; allowed: an index of a plain value, without @Sum");
        } else if (!isPlain || Members.isWhole(component.getDeclaringRecord())) {
            throw new IllegalArgumentException(label + " is @Indexed, and has the type " + type.toCanonical()
                    + "; allowed: a String, boolean, char, whole number, BigDecimal, UUID, LocalDate or enum, or an"
                    + " Optional or Set of one, outside any @Whole");
        }
        FieldQuery.checkField(storedName);
        this.initialTerm = IndexTerms.ofJson(Jackson.text(initial.path(storedName)));
        this.constantTerms = Normalization.findConstants(component, valueType).stream()
                .map(constant -> IndexTerms.ofJson(Jackson.text(Jackson.MAPPER.valueToTree(constant))))
                .collect(Collectors.toSet());
    }

    /** Returns the indexed components of a class by their names in Java, or refuses one that no index can cover. */
    static Map<String, IndexedField> of(Class<? extends Record> type, Shape.Fields shape, JsonNode initial) {
        Map<String, IndexedField> fields = new LinkedHashMap<>();
        RecordComponent[] components = type.getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            if (Marker.INDEXED.isOn(Members.fieldOf(components[i]))) {
                fields.put(
                        components[i].getName(),
                        new IndexedField(components[i], shape.fields().get(i), initial));
            }
        }
        return fields;
    }

    String storedName() {
        return storedName;
    }

    /** Returns a value in the type of the field or of its elements. Only a whole number may have another type. */
    Object convert(Object value) {
        if (valueType.isInstance(value)) {
            return value;
        } else if (WHOLE_NUMBERS.contains(valueType) && WHOLE_NUMBERS.contains(value.getClass())) {
            BigInteger number = new BigInteger(value.toString());
            for (Object narrowed : List.<Object>of(
                    number.byteValue(), number.shortValue(), number.intValue(), number.longValue(), number)) {
                if (valueType.isInstance(narrowed) && narrowed.toString().equals(number.toString())) {
                    return narrowed;
                }
            }
        }
        // Only a number is shown, because any other value may be personal data.
        throw new IllegalArgumentException(
                "value " + (value instanceof Number ? "= " + value + " " : "") + "has the type "
                        + (value instanceof Set ? "Set" : value.getClass().getSimpleName()) + "; allowed for " + label
                        + ": one " + valueType.getSimpleName());
    }

    FieldQuery query(Object value) {
        String json = Jackson.text(Jackson.tree(Jackson.MAPPER.constructType(valueType), value));
        return new FieldQuery(storedName, json, /* includesAbsent= */ IndexTerms.ofJson(json) == initialTerm);
    }

    /** Returns whether any record may read as matching a query, so that the index does not help. */
    boolean needsScan(FieldQuery query) {
        return !constantTerms.isEmpty() && constantTerms.contains(IndexTerms.ofJson(query.json()));
    }

    boolean matches(Record record, Object value) {
        return switch (Members.access(component, record)) {
            case null -> false;
            case Set<?> elements -> elements.contains(value);
            case Optional<?> optional -> optional.equals(Optional.of(value));
            case Object plain -> plain.equals(value);
        };
    }

    /** Returns whether a document that the class cannot read may have been meant. */
    static boolean mayMatch(Document document, FieldQuery query) {
        return !Collections.disjoint(query.terms(), IndexTerms.of(document, query.field()));
    }
}
