package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.introspect.VisibilityChecker;
import tools.jackson.databind.util.ClassUtil;

/** Teaches Jackson to store fields, to name record components by {@code @StoredAs}, and to name sealed subtypes. */
@SuppressWarnings("serial") // never serialized
class Annotations extends JacksonAnnotationIntrospector {
    /** Refuses an annotation of Jackson 2's databind where its twin of Jackson 3 would apply, and is missing. */
    @Override
    protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> kind) {
        A found = element.getAnnotation(kind);
        if (found == null && kind.getName().startsWith("tools.") && hasJackson2Twin(element, kind)) {
            String owner = element instanceof AnnotatedMember member
                    ? member.getDeclaringClass().getName() + "."
                    : "";
            throw new IllegalArgumentException(owner + element.getName() + " has @" + kind.getSimpleName()
                    + " of Jackson 2, which would be ignored; allowed: @" + kind.getName() + " beside it,"
                    + " or Codec.of with your own mapper");
        }
        return found;
    }

    private static boolean hasJackson2Twin(Annotated element, Class<?> kind) {
        String twin = kind.getName().replace("tools.", "com.fasterxml.");
        return kindsOn(element).anyMatch(each -> each.getName().equals(twin));
    }

    /** Hides an application's getters and setters, which may filter or change a field. A builder needs its setters. */
    @Override
    public VisibilityChecker findAutoDetectVisibility(
            MapperConfig<?> config, AnnotatedClass type, VisibilityChecker defaults) {
        VisibilityChecker fields = defaults.withGetterVisibility(Visibility.NONE)
                .withIsGetterVisibility(Visibility.NONE)
                .withSetterVisibility(Visibility.NONE);
        JsonAutoDetect rules = _findAnnotation(type, JsonAutoDetect.class);
        boolean hidesFields =
                rules != null && !Set.of(Visibility.DEFAULT, Visibility.ANY).contains(rules.fieldVisibility());
        boolean usesMethods = hidesFields || ClassUtil.isJDKClass(type.getRawType()) || isBuilder(type);
        return super.findAutoDetectVisibility(config, type, usesMethods ? defaults : fields);
    }

    private static boolean isBuilder(AnnotatedClass type) {
        AnnotatedMethod build = type.findMethod("build", null);
        return type.hasAnnotation(JsonPOJOBuilder.class)
                || (build != null && build.getRawType().isAnnotationPresent(JsonDeserialize.class));
    }

    /** Makes a method visible by any Jackson annotation but JsonIgnore. If hidden, it would lose its JsonAlias. */
    @Override
    protected boolean _hasOneOf(Annotated element, Class<? extends Annotation>[] kinds) {
        Stream<Class<? extends Annotation>> ofMethod = element instanceof AnnotatedMethod
                ? kindsOn(element).filter(kind -> kind.isAnnotationPresent(JacksonAnnotation.class))
                : Stream.empty();
        return Stream.concat(Stream.of(kinds), ofMethod)
                .anyMatch(kind -> kind != JsonIgnore.class && _findAnnotation(element, kind) != null);
    }

    static Stream<Class<? extends Annotation>> kindsOn(Annotated element) {
        try {
            return element.annotations().map(Annotation::annotationType);
        } catch (NullPointerException e) {
            return Stream.empty(); // Jackson 3.0 throws this for a member without annotations.
        }
    }

    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated element) {
        // To read a record, Jackson takes the name from the accessor. To write it, that would replace the field.
        boolean isAccessor = element instanceof AnnotatedMethod;
        boolean carriesName = config instanceof SerializationConfig ? !isAccessor : isAccessor;
        if (carriesName
                && element instanceof AnnotatedMember member
                && member.getDeclaringClass().isRecord()) {
            for (Field field : member.getDeclaringClass().getDeclaredFields()) {
                if (field.getName().equals(member.getName()) && Marker.STORED_AS.isOn(field)) {
                    return PropertyName.construct(Members.storedName(field));
                }
            }
        }
        return super.findNameForSerialization(config, element);
    }

    /** Checks each field that Jackson meets, since some subclasses are unknown until a value is written. */
    @Override
    public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
        if (member.getMember() instanceof Field field) {
            Declarations.checkField(field, !(this instanceof OfRecords));
        }
        return super.findImplicitPropertyName(config, member);
    }

    /** Stores the class name with a value of an application's sealed type, unless it has its own deserializer. */
    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated element) {
        JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, element);
        boolean needsName = declared == null
                && element instanceof AnnotatedClass type
                && type.getRawType().isSealed()
                && !type.getRawType().isEnum()
                && !type.getName().startsWith("java.")
                && !type.hasAnnotation(JsonDeserialize.class)
                && type.getFactoryMethods().stream().noneMatch(method -> method.hasAnnotation(JsonCreator.class));
        return needsName ? JsonTypeInfo.Value.from(Named.class.getAnnotation(JsonTypeInfo.class)) : declared;
    }

    /** Returns whether the application has chosen what is stored of a field, such as only the year of a date. */
    boolean hasCustomForm(Annotated field) {
        return Stream.of(JsonFormat.class, JsonSerialize.class)
                .anyMatch(kind -> field.hasAnnotation(kind) && _findAnnotation(field, kind) != null);
    }

    /**
     * Reports unknown fields to {@link UnknownFields} even if a class declares that it ignores them, as Jackson does
     * anyway.
     */
    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated element) {
        return super.findPropertyIgnoralByName(config, element).withoutIgnoreUnknown();
    }

    @Override
    public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated element) {
        return Omissions.ofNullsOnly(super.findPropertyInclusion(config, element));
    }

    @Override
    public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] values, String[] names) {
        return withStoredNames(values, super.findEnumValues(config, type, values, names));
    }

    private static String[] withStoredNames(Enum<?>[] values, String[] names) {
        for (int i = 0; i < values.length; i++) {
            String renamed = Marker.STORED_AS.valueOn(Members.fieldOf(values[i]));
            names[i] = renamed == null ? names[i] : renamed;
        }
        return names;
    }

    /** Only carries the annotation that is applied to sealed types. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    private interface Named {}

    /** Ignores most Jackson annotations on records and enums: those meant for a web API must not alter stored data. */
    static final class OfRecords extends Annotations {
        private static final Set<Class<?>> CONVERSIONS =
                Set.of(JsonValue.class, JsonCreator.class, JsonSerialize.class, JsonDeserialize.class);

        @Override
        protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> kind) {
            Class<?> owner =
                    element instanceof AnnotatedMember member ? member.getDeclaringClass() : element.getRawType();
            // A record or enum keeps only its type name and, if it is @Whole (stored as one value), its conversions.
            boolean applies = (!owner.isRecord() && !Enum.class.isAssignableFrom(owner))
                    || kind == JsonTypeName.class
                    || (CONVERSIONS.contains(kind) && Members.isWhole(owner));
            return applies ? super._findAnnotation(element, kind) : null;
        }

        @Override
        public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] values, String[] names) {
            return withStoredNames(values, names);
        }
    }
}
