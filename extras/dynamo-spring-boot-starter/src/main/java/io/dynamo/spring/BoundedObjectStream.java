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
 * Deserializes a session attribute with bounded work, to prevent denial of service by crafted bytes.
 *
 * <p>A hash set hashes its elements while it is read, and {@code hashCode} visits a shared object once per path to it.
 * A few bytes of nested sets can therefore take exponential time. So this stream computes the <em>expanded size</em> of
 * each object before its parent can hash it: one, plus the expanded sizes of the objects that it refers to. It rejects
 * an object that expands too much, a collection that contains itself, and a read that takes too long.
 */
final class BoundedObjectStream extends ConfigurableObjectInputStream {
    private static final long OBJECTS_PER_BYTE_MAX = 50;
    private static final long SECONDS_MAX = 2;
    private static final String KOTLIN_BUILDERS = "kotlin.collections.builders.";
    private static final StackWalker CALLERS = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** The time limit applies only above this much estimated work, so a JVM pause cannot fail a harmless read. */
    private static final long UNTIMED_STEPS = 100_000_000;

    private final IdentityHashMap<Object, Long> expandedSizes = new IdentityHashMap<>();

    /** Objects that a JDK, Kotlin or Spring object referred to before they were fully read, which indicates a cycle. */
    private final Set<Object> unfinished = Collections.newSetFromMap(new IdentityHashMap<>());

    private final long startNanos = System.nanoTime();
    private final long sizeMax;
    private long largestSize;

    BoundedObjectStream(byte[] bytes, @Nullable ClassLoader classes, ObjectInputFilter filter) throws IOException {
        super(new ByteArrayInputStream(bytes), classes);
        sizeMax = OBJECTS_PER_BYTE_MAX * bytes.length;
        enableResolveObject(true);
        setObjectInputFilter(info -> {
            checkSize(info.arrayLength());
            // The estimated work assumes that every reference read so far is hashed, and has the largest size.
            if (info.references() * largestSize > UNTIMED_STEPS
                    && System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(SECONDS_MAX)) {
                throw new IllegalArgumentException(
                        "an HTTP session attribute takes over " + SECONDS_MAX + " s to read");
            }
            return filter.checkInput(info);
        });
    }

    /** Records and checks the expanded size of an object. The JDK calls this when it has fully read the object. */
    @Override
    protected @Nullable Object resolveObject(@Nullable Object object) {
        if (object == null) {
            return null;
        }
        String type = object.getClass().getName();
        long size = 1;
        for (Object part : referencesOf(object)) {
            size += expandedSizes.getOrDefault(part, 1L);
            if (!expandedSizes.containsKey(part)
                    && (type.startsWith("java.")
                            || type.startsWith("kotlin.")
                            || type.startsWith("org.springframework."))) {
                unfinished.add(part);
            }
        }
        if (size > 1 && unfinished.contains(object) && (object instanceof Collection || object instanceof Map)) {
            throw new IllegalArgumentException("an HTTP session attribute has a " + type + " that contains itself");
        }
        checkSize(size);
        expandedSizes.put(object, size);
        return object;
    }

    /** Checks the size of a collection of Kotlin's builders, which allocate their arrays without asking the filter. */
    @Override
    public int readInt() throws IOException {
        int value = super.readInt();
        if (value > sizeMax && CALLERS.getCallerClass().getName().startsWith(KOTLIN_BUILDERS)) {
            checkSize(value);
        }
        return value;
    }

    private void checkSize(long size) {
        largestSize = Math.max(largestSize, size);
        if (size > sizeMax) {
            throw new IllegalArgumentException("an HTTP session attribute expands to " + size + " objects; allowed: "
                    + OBJECTS_PER_BYTE_MAX + " per serialized byte");
        }
    }

    /**
     * Returns the objects that {@code hashCode} may visit. Fields of JDK classes are inaccessible to reflection, so the
     * loop stops at the first JDK superclass. If that is a container, its elements are added instead.
     */
    private static List<@Nullable Object> referencesOf(Object object) {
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
        } else if (Map.class.isAssignableFrom(type)
                || object.getClass().getName().equals(KOTLIN_BUILDERS + "MapBuilder")) {
            ((Map<?, ?>) object).forEach((key, value) -> Collections.addAll(parts, key, value));
        } else if (Collection.class.isAssignableFrom(type)) {
            // Not addAll, which would allocate whatever size a forged collection claims to have.
            ((Collection<?>) object).forEach(parts::add);
        }
        return parts;
    }
}
