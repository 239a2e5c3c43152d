package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.util.ClassUtil;

/** Walks all the types that a class stores, and refuses annotations without effect and subtypes with equal names. */
public record Declarations(SerializationContext context, Set<String> visited) {
    public static void check(JsonMapper mapper, Class<?> type) {
        try {
            new Declarations(mapper._serializationContext(), new HashSet<>())
                    .visit(mapper.constructType(type), /* mayMerge= */ true);
        } catch (JacksonException e) {
            throw Refusals.unstorable(type.getSimpleName(), e);
        }
    }

    /** Refuses the annotations of a field that is not a record component. A codec ignores those for merging. */
    static void checkField(Field field, boolean isCodec) {
        if (!field.getDeclaringClass().isRecord() || Modifier.isStatic(field.getModifiers())) {
            for (var kind : isCodec
                    ? List.of(Marker.STORED_AS, Marker.WHOLE)
                    : List.of(Marker.STORED_AS, Marker.WHOLE, Marker.SUM, Marker.ID, Marker.INDEXED)) {
                boolean applies = kind == Marker.STORED_AS && field.isEnumConstant();
                refuseIf(kind.isOn(field) && !applies, field, kind, "(in Kotlin, a @JvmRecord class)");
            }
        }
    }

    private static void refuseIf(boolean isIgnored, Field field, Marker kind, String allowed) {
        if (isIgnored) {
            throw new IllegalArgumentException(
                    field.getDeclaringClass().getSimpleName() + "." + field.getName() + " has @" + kind.label
                            + ", which has no effect there; allowed: on a component of a record " + allowed);
        }
    }

    private void visit(@Nullable JavaType type, boolean mayMerge) {
        if (type == null || !visited.add(type.toCanonical() + mayMerge)) {
            return;
        }
        visit(type.getKeyType(), /* mayMerge= */ false);
        visit(type.getContentType(), mayMerge);
        if (type.isPrimitive() || ClassUtil.isJDKClass(type.getRawClass())) {
            return;
        }
        var annotations = context.getAnnotationIntrospector();
        // Looking up deserializers refuses Jackson 2's JsonDeserialize now, instead of at the first read.
        annotations.findDeserializer(context.getConfig(), context.introspectClassAnnotations(type));
        Set<String> names = new HashSet<>();
        context.findValueSerializer(type).properties().forEachRemaining(part -> {
            names.add(part.getName());
            annotations.findDeserializer(context.getConfig(), part.getMember());
            if (annotations.findSerializer(context.getConfig(), part.getMember()) == null) {
                visit(part.getType(), mayMerge && type.isRecordType());
            }
        });
        boolean isCodec = !(annotations instanceof Annotations.OfRecords);
        Members.allFields(type.getRawClass()).forEach(field -> {
            checkField(field, isCodec);
            String name = field.isEnumConstant() ? null : Marker.STORED_AS.valueOn(field);
            refuseIf(name != null && !names.contains(name), field, Marker.STORED_AS, "that stores it by name");
            refuseIf(!isCodec && !mayMerge && Marker.SUM.isOn(field), field, Marker.SUM, "outside @Whole");
        });
        if (type.getRawClass().isEnum()) {
            checkConstants(type.getRawClass());
        }
        visitSubtypes(type);
    }

    /** Refuses a {@code @StoredAs} that is ambiguous, or that a conversion such as {@code JsonValue} overrides. */
    private void checkConstants(Class<?> type) {
        List<Field> constants = Stream.of(type.getEnumConstants())
                .map(each -> Members.fieldOf((Enum<?>) each))
                .toList();
        for (int i = 0; i < constants.size(); i++) {
            Field constant = constants.get(i);
            if (Marker.STORED_AS.isOn(constant)) {
                String name = Members.storedName(constant);
                boolean isAmbiguous = name.isBlank()
                        || constants.stream()
                                        .filter(each -> Members.storedName(each).equals(name))
                                        .count()
                                > 1;
                if (isAmbiguous) {
                    throw new IllegalArgumentException(type.getSimpleName() + "." + constant.getName()
                            + " is stored as '" + name + "'; allowed: a name that no other constant uses");
                }
                JsonMapper mapper = context.getAnnotationIntrospector() instanceof Annotations.OfRecords
                        ? Jackson.MAPPER
                        : JsonCodec.MAPPER;
                JsonNode written = mapper.valueToTree(type.getEnumConstants()[i]);
                refuseIf(
                        !written.isString() || !written.asString().equals(name),
                        constant,
                        Marker.STORED_AS,
                        "or a constant, without a conversion");
            }
        }
    }

    private void visitSubtypes(JavaType type) {
        var writer = context.findTypeSerializer(type);
        var ids = writer == null ? null : writer.getTypeIdResolver();
        Map<String, Class<?>> byName = new HashMap<>();
        var config = context.getConfig();
        for (NamedType each : config.getSubtypeResolver()
                .collectAndResolveSubtypesByClass(config, context.introspectClassAnnotations(type))) {
            Class<?> subtype = each.getType();
            boolean hasValues = subtype.isEnum() || (ClassUtil.isConcrete(subtype) && !subtype.isAnonymousClass());
            if (hasValues
                    && ids != null
                    && (ids.getMechanism() == JsonTypeInfo.Id.NAME
                            || ids.getMechanism() == JsonTypeInfo.Id.SIMPLE_NAME)) {
                String name = ids.idFromValueAndType(context, null, subtype);
                Class<?> other = byName.put(name, subtype);
                if (other != null && other != subtype) {
                    throw new IllegalArgumentException(other.getName() + " and " + subtype.getName()
                            + " are both stored as '" + name + "': give the newer one another name with @JsonTypeName");
                }
            }
            if (!type.isRecordType()) {
                visit(context.constructType(subtype), /* mayMerge= */ false);
            }
        }
    }
}
