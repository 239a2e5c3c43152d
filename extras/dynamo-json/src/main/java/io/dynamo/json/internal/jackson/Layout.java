package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.Serializable;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.ClassUtil;

/**
 * Describes the state of the objects of one class, for a {@link Snapshot}. It comes from reflection instead of Jackson,
 * so it also has what Jackson overlooks.
 */
public final class Layout {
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
            UUID.class);

    /** Ends the search for nested flat records, because a record may contain itself. */
    private static final int FLAT_DEPTH_MAX = 4;

    private static final ClassValue<Layout> ALL = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return new Layout(type);
        }
    };

    /** The kinds of class. */
    public enum Kind {
        /** An immutable value of the JDK, or an enum. */
        SCALAR,
        /** A record of scalars and flat records, which is therefore immutable. */
        FLAT,
        /** Any other class of an application. */
        OBJECT,
        LIST,
        SET,
        /** A collection that is neither a list nor a set. */
        COLLECTION,
        MAP,
        /** An array of objects, an {@code Optional}, an {@code AtomicReference} or a map entry. */
        HOLDER,
        /** A JSON tree, or another class of the JDK, whose fields are inaccessible. */
        OPAQUE;

        boolean isCollection() {
            return this == LIST || this == SET || this == COLLECTION;
        }
    }

    /** What the declaration of a field says about storing it. */
    enum Role {
        STORED,
        /** An annotation chooses what is stored of it, such as only the year of a date. */
        CUSTOM,
        /** An annotation leaves it out. That may have been meant only for a web API. */
        IGNORED,
        /** An annotation leaves out some fields of its value, usually those that would close a cycle. */
        FILTERED,
        /** It is transient, or Jackson restores it in another way. */
        SKIPPED
    }

    /**
     * A field.
     *
     * @param type its type, unless that depends on the type arguments of its owner
     */
    record Part(
            Field field, String name, Role role, @Nullable JavaType type) {

        /** Returns the declared type, with the type arguments of its owner. */
        JavaType typeIn(JavaType declared, Object owner) {
            if (type != null) {
                return type;
            }
            TypeFactory types = Jackson.MAPPER.getTypeFactory();
            return resolve(
                    field, declared.hasRawClass(owner.getClass()) ? declared : types.constructType(owner.getClass()));
        }
    }

    public final Kind kind;
    public final boolean isWhole;
    /** Whether Jackson may store more than the fields of an {@link Kind#OBJECT} show, or store it in another way. */
    final boolean hasHiddenState;
    /** Whether the class is a collection or map that adds fields to one of the JDK. */
    final boolean extendsCollection;

    /** Whether the class may have {@link DiscardedFields} or {@link SkippedValues}, where its annotations apply. */
    final boolean mayDiscard;

    /** Whether a field may be null because its stored value was skipped. */
    final boolean mayReadNull;

    /** Whether the class lists stored fields as removed for good. */
    final boolean hasRemovedFields;

    final List<Part> parts;

    private final Class<?> type;
    private final List<String> constantNames;
    private volatile @Nullable Constructor<?> constructor;

    private Layout(Class<?> type) {
        this.type = type;
        this.kind = kindOf(type);
        // A constant with a body has a class of its own.
        Class<?> declared = Enum.class.isAssignableFrom(type) && !type.isEnum() ? type.getSuperclass() : type;
        this.isWhole = Members.isWhole(declared);
        this.constantNames = declared.isEnum()
                ? Stream.of(declared.getEnumConstants())
                        .map(each -> Members.storedName(Members.fieldOf((Enum<?>) each)))
                        .toList()
                : List.of();
        Class<?> base = type;
        while (!Members.isPlatform(base)) {
            base = base.getSuperclass();
        }
        this.parts = kind == Kind.SCALAR || kind == Kind.OPAQUE || base == type ? List.of() : partsOf(type);
        this.extendsCollection = !parts.isEmpty() && base != Object.class && ClassUtil.isConcrete(base);
        this.hasHiddenState = hasOwnForm(type)
                || (kind == Kind.OBJECT
                        && Members.allFields(base).anyMatch(field -> !Modifier.isStatic(field.getModifiers())));
        this.mayDiscard = kind == Kind.OBJECT && LenientClasses.mayDiscard(type);
        this.mayReadNull = kind == Kind.OBJECT
                && (LenientClasses.hasMemberWithNullDefault(type)
                        || parts.stream()
                                .map(part -> resolve(part.field, Jackson.MAPPER.constructType(type)))
                                .anyMatch(LenientClasses::mayReadNull));
        this.hasRemovedFields = !Members.removedFields(type).isEmpty();
        if (kind == Kind.FLAT || kind == Kind.OBJECT) {
            parts.forEach(part -> Members.opened(part.field));
        }
    }

    public static Layout of(Object value) {
        return ALL.get(value.getClass());
    }

    static Layout ofClass(Class<?> type) {
        return ALL.get(type);
    }

    /** Returns the values of the fields. Those of a record are in the order of its components. */
    public @Nullable Object[] fields(Object owner) {
        @Nullable Object[] values = new Object[parts.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = Members.read(parts.get(i).field, owner);
        }
        return values;
    }

    /** Returns the name under which {@code Records} stores a constant of this class. */
    @SuppressWarnings("EnumOrdinal") // the names were listed in that order
    String constantName(Enum<?> constant) {
        return constantNames.get(constant.ordinal());
    }

    public String fieldName(int index) {
        return parts.get(index).name;
    }

    public Class<?> fieldType(int index) {
        return parts.get(index).field.getType();
    }

    /** Calls the canonical constructor of a record. */
    Object construct(@Nullable Object[] fields) throws ReflectiveOperationException {
        Constructor<?> canonical = constructor;
        if (canonical == null) {
            canonical = Members.opened(type.getDeclaredConstructor(
                    parts.stream().map(part -> part.field.getType()).toArray(Class<?>[]::new)));
            constructor = canonical;
        }
        return canonical.newInstance(fields);
    }

    private static Kind kindOf(Class<?> type) {
        if (isScalar(type)) {
            return Kind.SCALAR;
        } else if (Map.class.isAssignableFrom(type)) {
            return Kind.MAP;
        } else if (Collection.class.isAssignableFrom(type)) {
            return Set.class.isAssignableFrom(type)
                    ? Kind.SET
                    : List.class.isAssignableFrom(type) ? Kind.LIST : Kind.COLLECTION;
        } else if (Object[].class.isAssignableFrom(type)
                || type == Optional.class
                || AtomicReference.class.isAssignableFrom(type)
                || (Members.isPlatform(type) && Map.Entry.class.isAssignableFrom(type))) {
            return Kind.HOLDER;
        } else if (Members.isPlatform(type) || JsonNode.class.isAssignableFrom(type)) {
            return Kind.OPAQUE;
        }
        return isFlat(type, FLAT_DEPTH_MAX) ? Kind.FLAT : Kind.OBJECT;
    }

    static boolean isScalar(Class<?> type) {
        return type.isPrimitive()
                || SCALARS.contains(type)
                || Enum.class.isAssignableFrom(type)
                || (!type.isArray()
                        && type.getPackageName().equals("java.time")
                        && Serializable.class.isAssignableFrom(type));
    }

    /** Jackson writes even a record of these types in another way than by its fields. */
    private static boolean hasOwnForm(Class<?> type) {
        return Map.Entry.class.isAssignableFrom(type) || JacksonSerializable.class.isAssignableFrom(type);
    }

    private static boolean isFlat(Class<?> type, int depth) {
        return type.isRecord()
                && !hasOwnForm(type)
                && depth > 0
                && !LenientClasses.mayDiscard(type)
                && Stream.of(type.getRecordComponents())
                        .allMatch(each -> isScalar(each.getType()) || isFlat(each.getType(), depth - 1));
    }

    private static List<Part> partsOf(Class<?> type) {
        List<Method> methods = Stream.<Class<?>>iterate(type, each -> !Members.isPlatform(each), Class::getSuperclass)
                .flatMap(each -> Stream.concat(Stream.of(each.getDeclaredMethods()), Stream.of(each.getMethods())))
                .filter(method -> !Members.isPlatform(method.getDeclaringClass()))
                .toList();
        // If a class serializes itself, its transient fields are not mere caches.
        boolean keepsTransients = !Collection.class.isAssignableFrom(type)
                && !Map.class.isAssignableFrom(type)
                && methods.stream().anyMatch(method -> method.getName().matches("write(Object|External)"));
        Stream<Field> fields = type.isRecord()
                ? Stream.of(type.getRecordComponents()).map(Members::fieldOf)
                : Members.allFields(type)
                        .filter(field -> !Members.isPlatform(field.getDeclaringClass()))
                        .filter(field -> !Modifier.isStatic(field.getModifiers()));
        JavaType own = type.getTypeParameters().length > 0 ? null : Jackson.MAPPER.constructType(type);
        return fields.map(field -> new Part(
                        field,
                        Members.storedName(field),
                        keepsTransients || Members.isState(field) ? roleOf(type, field, methods) : Role.SKIPPED,
                        own == null ? null : resolve(field, own)))
                .toList();
    }

    /** The fields of a collection may use any implementation, so their types say nothing. */
    private static JavaType resolve(Field field, JavaType owner) {
        Type declared = owner.isContainerType() ? Object.class : field.getGenericType();
        JavaType declaring = owner.findSuperType(field.getDeclaringClass());
        return Jackson.MAPPER.getTypeFactory().resolveMemberType(declared, declaring.getBindings());
    }

    private static Role roleOf(Class<?> type, Field field, List<Method> methods) {
        if (has(field, methods, "JsonBackReference|JacksonInject")) {
            return Role.SKIPPED;
        }
        boolean isListed = Stream.of(type, field.getDeclaringClass())
                .map(each -> each.getAnnotation(JsonIgnoreProperties.class))
                .anyMatch(ignored -> ignored != null && List.of(ignored.value()).contains(field.getName()));
        if (isListed || has(field, methods, "JsonIgnore")) {
            return Role.IGNORED;
        }
        if (has(field, methods, "Json(Format|Serialize)")) {
            return Role.CUSTOM;
        }
        return has(field, methods, "Json(Ignore|Include)Properties") ? Role.FILTERED : Role.STORED;
    }

    /** Returns whether a field or one of its accessors has an annotation whose name matches a pattern. */
    private static boolean has(Field field, List<Method> methods, String annotations) {
        String accessor = "(?i)(get|is|set)?" + Pattern.quote(field.getName());
        return Stream.<AnnotatedElement>concat(
                        Stream.of(field),
                        methods.stream().filter(each -> each.getName().matches(accessor)))
                .flatMap(each -> Stream.of(each.getAnnotations()))
                .anyMatch(each -> each.annotationType().getSimpleName().matches(annotations));
    }
}
