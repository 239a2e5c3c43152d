package io.dynamo.json;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * Compares a value with its stored copy by reflection. It shares no code with the check that it judges. A collection
 * may change its class, and a set or map its order.
 */
final class DeepComparison {
    /** Marks a field that its class computes again when needed, so that a copy may lack it. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Cache {}

    /** The pairs that are being compared, so that a cycle ends. */
    private final IdentityHashMap<Object, Object> open = new IdentityHashMap<>();

    private DeepComparison() {}

    /** Describes the first difference, if there is one. */
    static Optional<String> difference(Object value, Object copy) {
        try {
            return new DeepComparison().compare("value", value, copy);
        } catch (RuntimeException e) {
            // For example, a list that has kept its size and lost its elements.
            return Optional.of("the copy is broken: " + e);
        }
    }

    private Optional<String> compare(String path, Object value, Object copy) {
        if (value == null || copy == null) {
            return expect(value == null && copy == null, path, value, copy);
        }
        if (open.put(value, copy) != null) {
            return Optional.empty();
        }
        Optional<String> difference = compareObjects(path, value, copy);
        open.remove(value);
        return difference;
    }

    private Optional<String> compareObjects(String path, Object value, Object copy) {
        if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
            return unordered(path, map.entrySet(), other.entrySet()).or(() -> besideElements(path, value, copy));
        }
        if (value instanceof Set<?> set && copy instanceof Set<?> other) {
            return unordered(path, set, other).or(() -> besideElements(path, value, copy));
        }
        if (value instanceof Collection<?> elements && copy instanceof Collection<?> other) {
            return ordered(path, elements.toArray(), other.toArray()).or(() -> besideElements(path, value, copy));
        }
        if (value instanceof Map.Entry<?, ?> entry && copy instanceof Map.Entry<?, ?> other) {
            return compare(path + ".key", entry.getKey(), other.getKey())
                    .or(() -> compare(path + ".value", entry.getValue(), other.getValue()));
        }
        Class<?> type = value.getClass();
        if (type != copy.getClass()) {
            return expect(false, path, type, copy.getClass());
        }
        if (type.isArray()) {
            return ordered(path, value, copy);
        }
        if (value instanceof Optional<?> optional) {
            return compare(path, optional.orElse(null), ((Optional<?>) copy).orElse(null));
        }
        if (value instanceof AtomicReference<?> reference) {
            return compare(path, reference.get(), ((AtomicReference<?>) copy).get());
        }
        if (value instanceof Enum || isOfJdk(type)) {
            return expect(looksTheSame(value, copy), path, value, copy);
        }
        // Transient fields hold either caches or the contents. Only the class's own methods know which.
        boolean hasTransient = fields(type).stream().anyMatch(field -> Modifier.isTransient(field.getModifiers()));
        return byFields(path, value, copy)
                .or(() -> expect(!hasTransient || claimsSame(value, copy), path, value, copy));
    }

    private Optional<String> ordered(String path, Object array, Object copy) {
        int length = Array.getLength(array);
        return expect(length == Array.getLength(copy), path + ".length", length, Array.getLength(copy))
                .or(() -> IntStream.range(0, length)
                        .mapToObj(i -> compare(path + "[" + i + "]", Array.get(array, i), Array.get(copy, i)))
                        .flatMap(Optional::stream)
                        .findFirst());
    }

    private Optional<String> unordered(String path, Set<?> elements, Set<?> copies) {
        boolean isSame = elements.size() == copies.size();
        for (Object element : elements) {
            isSame &= copies.stream()
                    .anyMatch(copy -> compare(path, element, copy).isEmpty());
        }
        return expect(isSame, path, elements, copies);
    }

    /** Compares what a collection has besides its elements: a comparator, defaults, or the fields of a subclass. */
    private Optional<String> besideElements(String path, Object value, Object copy) {
        if (value instanceof Properties properties && copy instanceof Properties other) {
            return unordered(path, properties.stringPropertyNames(), other.stringPropertyNames());
        }
        Class<?> parent = value.getClass().getSuperclass();
        boolean extendsJdkCollection =
                isOfJdk(parent) && parent != Object.class && !Modifier.isAbstract(parent.getModifiers());
        if (extendsJdkCollection && value.getClass() == copy.getClass() && !isOfJdk(value.getClass())) {
            return byFields(path, value, copy);
        }
        return expect(Objects.equals(comparator(value), comparator(copy)), path, comparator(value), comparator(copy));
    }

    private static Object comparator(Object collection) {
        if (collection instanceof SortedSet<?> set) {
            return set.comparator();
        }
        return collection instanceof SortedMap<?, ?> map ? map.comparator() : null;
    }

    private Optional<String> byFields(String path, Object value, Object copy) {
        return fields(value.getClass()).stream()
                .filter(field -> !isLeftOutOnPurpose(field))
                .map(field -> compare(path + "." + field.getName(), read(field, value), read(field, copy)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static boolean isLeftOutOnPurpose(Field field) {
        JsonProperty property = field.getAnnotation(JsonProperty.class);
        return Modifier.isTransient(field.getModifiers())
                || field.isAnnotationPresent(Cache.class)
                || field.isAnnotationPresent(JsonIgnore.class)
                || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY);
    }

    /** The JDK's fields are closed to reflection. Its {@code equals} may ignore a zone or a prefix, which the text shows. */
    private static boolean looksTheSame(Object value, Object copy) {
        if (value.getClass() == Object.class) {
            return true;
        }
        // The text of a calendar shows which fields it has computed so far.
        boolean isSameText = value instanceof Calendar || description(value).equals(description(copy));
        return isSameText && claimsSame(value, copy);
    }

    private static boolean claimsSame(Object value, Object copy) {
        if (overrides(value, "equals", Object.class)) {
            return value.equals(copy);
        }
        return !overrides(value, "toString") || description(value).equals(description(copy));
    }

    /** Leaves out the identity hash, unless the text has nothing else: such an object cannot be shown to be kept. */
    private static String description(Object value) {
        String identity = "@" + Integer.toHexString(System.identityHashCode(value));
        return overrides(value, "toString") ? value.toString().replace(identity, "") : value.toString();
    }

    private static boolean overrides(Object value, String method, Class<?>... parameters) {
        try {
            return value.getClass().getMethod(method, parameters).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; !isOfJdk(owner); owner = owner.getSuperclass()) {
            fields.addAll(Arrays.asList(owner.getDeclaredFields()));
        }
        fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
        return fields;
    }

    private static Object read(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    /** The tests and their libraries are on the class path, so only the JDK has named modules. */
    private static boolean isOfJdk(Class<?> type) {
        return type.getModule().isNamed();
    }

    private static Optional<String> expect(boolean isSame, String path, Object value, Object copy) {
        return isSame ? Optional.empty() : Optional.of(path + " was " + value + ", and is " + copy);
    }
}
