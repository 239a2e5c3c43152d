package io.dynamo.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.lang.annotation.Annotation;
import java.lang.reflect.RecordComponent;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/** Adds {@link StoredAs} and sealed types to what Jackson reads from annotations. */
@SuppressWarnings("serial") // never serialized
class Annotations extends JacksonAnnotationIntrospector {
    private static final Set<Class<? extends Annotation>> FORMS = Set.of(
            JsonFormat.class,
            JsonSerialize.class,
            JsonIdentityInfo.class,
            JsonIgnoreProperties.class,
            JsonIncludeProperties.class);

    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated element) {
        if (element instanceof AnnotatedMethod method
                && method.getDeclaringClass().isRecord()) {
            for (RecordComponent field : method.getDeclaringClass().getRecordComponents()) {
                if (field.getName().equals(method.getName())
                        && Shapes.fieldOf(field).isAnnotationPresent(StoredAs.class)) {
                    return PropertyName.construct(Shapes.storedName(field));
                }
            }
        }
        return super.findNameForSerialization(config, element);
    }

    /** Stores the class of a value of an application's sealed type, unless the type says how it is read. */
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
        return FORMS.stream().anyMatch(kind -> _findAnnotation(field, kind) != null);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    private interface Named {}

    /** Ignores annotations of records and enums: those that shape HTTP responses must not drop or rename stored fields. */
    static final class OfRecords extends Annotations {
        private static final Set<Class<?>> CONVERSIONS =
                Set.of(JsonValue.class, JsonCreator.class, JsonSerialize.class, JsonDeserialize.class);

        @Override
        protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> kind) {
            Class<?> owner =
                    element instanceof AnnotatedMember member ? member.getDeclaringClass() : element.getRawType();
            boolean applies = (!owner.isRecord() && !Enum.class.isAssignableFrom(owner))
                    || kind == JsonTypeName.class
                    || (CONVERSIONS.contains(kind) && Shapes.isWhole(owner));
            return applies ? element.getAnnotation(kind) : null;
        }

        @Override
        public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] values, String[] names) {
            return names;
        }
    }
}
