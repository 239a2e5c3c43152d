package io.dynamo.json.internal.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/** Answers questions about an application's classes and their fields, by reflection. */
public final class Members {
    private Members() {}

    public static boolean isWhole(Class<?> type) {
        return Marker.WHOLE.isOn(type)
                || Stream.of(type.getInterfaces()).anyMatch(Members::isWhole);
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

    /** Reads a field that is {@link #opened}. */
    static @Nullable Object read(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " is not accessible", e);
        }
    }

    /** Returns whether a static final field of its own class holds an object. */
    static boolean isConstant(Object value) {
        int constant = Modifier.STATIC | Modifier.FINAL;
        return allFields(value.getClass())
                .filter(field -> (field.getModifiers() & constant) == constant && !isPlatform(field.getDeclaringClass()))
                .anyMatch(field -> read(opened(field), /* owner= */ null) == value);
    }
}
