package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.dynamo.internal.operation.Failures;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/** Answers questions about an application's classes and their fields, by reflection. */
public final class Members {
    private Members() {}

    public static boolean isWhole(Class<?> type) {
        return Marker.WHOLE.isOn(type) || Stream.of(type.getInterfaces()).anyMatch(Members::isWhole);
    }

    /** Returns the field that holds a component. Java and Kotlin both put annotations there. */
    public static Field fieldOf(RecordComponent component) {
        return field(component.getDeclaringRecord(), component.getName());
    }

    static Field fieldOf(Enum<?> constant) {
        return field(constant.getDeclaringClass(), constant.name());
    }

    private static Field field(Class<?> owner, String name) {
        try {
            return owner.getDeclaredField(name);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(owner.getName() + " has no field " + name, e);
        }
    }

    public static String storedName(Field field) {
        return Objects.requireNonNullElse(Marker.STORED_AS.valueOn(field), field.getName());
    }

    /** Returns the stored fields that a class lists as removed for good. Records honours this on a record too. */
    static List<String> removedFields(Class<?> type) {
        JsonIgnoreProperties removed = type.getAnnotation(JsonIgnoreProperties.class);
        Class<?> parent = type.getSuperclass();
        return removed != null ? List.of(removed.value()) : parent == null ? List.of() : removedFields(parent);
    }

    /** Returns the fields of a class, including inherited ones. */
    public static Stream<Field> allFields(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()));
    }

    static boolean isState(Field field) {
        return !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    }

    static boolean isPlatform(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    /** Makes a member accessible. Applications open their packages to Jackson, not to this module. */
    static <M extends Member> M opened(M member) {
        ClassUtil.checkAndFixAccess(member, true);
        return member;
    }

    /** Returns what the accessor of a component returns. */
    public static @Nullable Object access(RecordComponent component, Record owner) {
        try {
            return opened(component.getAccessor()).invoke(owner);
        } catch (InvocationTargetException e) {
            throw Failures.unchecked(Objects.requireNonNull(e.getCause()));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(component + " is not accessible", e);
        }
    }

    /** Reads a field that is {@link #opened}. */
    static @Nullable Object read(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " is not accessible", e);
        }
    }

    /**
     * Returns whether an object of an application's class looks as if it can be changed. A constant of that class does
     * not, nor does an object with only private fields and getters.
     */
    @SuppressWarnings("ReferenceEquality")
    static boolean isMutable(Object value) {
        List<Field> fields = allFields(value.getClass())
                .filter(field -> !isPlatform(field.getDeclaringClass()))
                .toList();
        int constant = Modifier.STATIC | Modifier.FINAL;
        if (fields.stream()
                .anyMatch(field -> (field.getModifiers() & constant) == constant
                        && read(opened(field), /* owner= */ null) == value)) {
            return false;
        }
        boolean hasOnlyGetters = Stream.<Class<?>>iterate(
                        value.getClass(), each -> !isPlatform(each), Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(method -> !Modifier.isStatic(method.getModifiers())
                        && !method.getName().matches("equals|canEqual|compareTo"))
                .allMatch(method -> method.getParameterCount() == 0 && method.getReturnType() != void.class);
        return fields.stream().filter(Members::isState).anyMatch(field -> {
            boolean isPrivate = Modifier.isPrivate(field.getModifiers());
            return Modifier.isFinal(field.getModifiers())
                    ? !isPrivate && isMutableContainer(read(opened(field), value))
                    : !isPrivate || !hasOnlyGetters;
        });
    }

    /** The JDK's unmodifiable collections have no public class. */
    private static boolean isMutableContainer(@Nullable Object value) {
        return (value instanceof Collection || value instanceof Map)
                && isPlatform(value.getClass())
                && Modifier.isPublic(value.getClass().getModifiers());
    }
}
