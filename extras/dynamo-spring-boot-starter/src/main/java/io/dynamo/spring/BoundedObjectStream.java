package io.dynamo.spring;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ConfigurableObjectInputStream;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Deserializes an attribute with bounded work. A set hashes its elements as it is read, and a hash visits a shared part
 * once for each path to it. So each object is measured as an unfolded tree, before its parent can hash it.
 */
final class BoundedObjectStream extends ConfigurableObjectInputStream {
    private static final long OBJECTS_PER_BYTE_MAX = 50;
    private static final long SECONDS_MAX = 2;

    /** An attribute that cannot need more steps than these is not timed, so that a pause of the JVM logs nobody out. */
    private static final long UNTIMED_STEPS = 100_000_000;

    private final IdentityHashMap<Object, Long> sizes = new IdentityHashMap<>();

    /** Objects that were still being read when a class of the JDK or of Spring referred to them. */
    private final Set<Object> unfinished = Collections.newSetFromMap(new IdentityHashMap<>());

    private final long startNanos = System.nanoTime();
    private final long sizeMax;
    private long largest;

    BoundedObjectStream(byte[] bytes, @Nullable ClassLoader classes, ObjectInputFilter filter) throws IOException {
        super(new ByteArrayInputStream(bytes), classes);
        sizeMax = OBJECTS_PER_BYTE_MAX * bytes.length;
        enableResolveObject(true);
        setObjectInputFilter(info -> {
            checkSize(info.arrayLength());
            if (info.references() * largest > UNTIMED_STEPS
                    && System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(SECONDS_MAX)) {
                throw new IllegalArgumentException(
                        "an HTTP session attribute takes over " + SECONDS_MAX + " s to read");
            }
            return filter.checkInput(info);
        });
    }

    @Override
    protected @Nullable Object resolveObject(@Nullable Object object) {
        if (object == null) {
            return null;
        }
        String type = object.getClass().getName();
        long size = 1;
        for (Object part : parts(object)) {
            size += sizes.getOrDefault(part, 1L);
            if (!sizes.containsKey(part) && (type.startsWith("java.") || type.startsWith("org.springframework."))) {
                unfinished.add(part);
            }
        }
        if (size > 1 && unfinished.contains(object) && (object instanceof Collection || object instanceof Map)) {
            throw new IllegalArgumentException("an HTTP session attribute has a " + type + " that contains itself");
        }
        checkSize(size);
        sizes.put(object, size);
        return object;
    }

    private void checkSize(long size) {
        largest = Math.max(largest, size);
        if (size > sizeMax) {
            throw new IllegalArgumentException("an HTTP session attribute expands to " + size + " objects; allowed: "
                    + OBJECTS_PER_BYTE_MAX + " per serialized byte");
        }
    }

    /** Returns the objects that a hash may visit next. The JDK's fields are closed, so its containers are iterated. */
    private static List<@Nullable Object> parts(Object object) {
        List<@Nullable Object> parts = new ArrayList<>();
        Class<?> type = object.getClass();
        boolean hasOwnHash = ClassUtils.getMethod(type, "hashCode").getDeclaringClass() != Object.class;
        for (; !type.getName().startsWith("java."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (hasOwnHash
                        && !field.isSynthetic()
                        && !Modifier.isStatic(field.getModifiers())
                        && field.trySetAccessible()) {
                    parts.add(ReflectionUtils.getField(field, object));
                }
            }
        }
        if (object instanceof Object[] array) {
            Collections.addAll(parts, array);
        } else if (object instanceof Map.Entry<?, ?> entry) {
            Collections.addAll(parts, entry.getKey(), entry.getValue());
        } else if (Map.class.isAssignableFrom(type)) {
            ((Map<?, ?>) object).forEach((key, value) -> Collections.addAll(parts, key, value));
        } else if (Collection.class.isAssignableFrom(type)) {
            parts.addAll((Collection<?>) object);
        }
        return parts;
    }
}
