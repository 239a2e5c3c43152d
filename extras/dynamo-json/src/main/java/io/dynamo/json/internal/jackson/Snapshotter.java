package io.dynamo.json.internal.jackson;

import io.dynamo.json.internal.jackson.Layout.Kind;
import io.dynamo.json.internal.jackson.Layout.Role;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.net.InetAddress;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Takes the {@link Snapshot}s of one value. An application's object that is referenced several times has one snapshot,
 * so time and memory grow with the size of a graph, not with its number of paths.
 */
public final class Snapshotter {
    private static final int LARGE_PARTS = 100_000;

    /** The opaque classes whose {@link #contentOf} is their whole state, besides arrays. */
    private static final Set<Class<?>> TRANSPARENT = Set.of(
            Date.class, Locale.class, Currency.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    private final boolean isCodec;
    private final Runnable onLarge;
    private @Nullable IdentityHashMap<Object, Snapshot> known;
    private long partCount;
    private boolean isExact = true;
    private boolean hasBean;
    private boolean mayReadNull;
    private @Nullable List<Object> withRemovedFields;

    /**
     * Creates one for a value of {@code Records}, which ignores the Jackson annotations of a record.
     *
     * @param onLarge runs once if the value turns out to have very many parts, so that it can throw before they are
     *     copied
     */
    public Snapshotter(Runnable onLarge) {
        this.isCodec = false;
        this.onLarge = onLarge;
    }

    Snapshotter(boolean isCodec) {
        this.isCodec = isCodec;
        this.onLarge = () -> {};
    }

    /** Returns whether the snapshots so far form a tree, would differ after any change, and hide no stored field. */
    public boolean isExact() {
        return isExact;
    }

    /** Returns whether any object so far has an application's class that is not a record. */
    public boolean hasBean() {
        return hasBean;
    }

    /** Returns whether any object so far has a field whose unknown subtypes are read as null. */
    boolean mayReadNull() {
        return mayReadNull;
    }

    /** Returns the objects so far whose classes list stored fields as removed. */
    List<Object> withRemovedFields() {
        return Objects.requireNonNullElse(withRemovedFields, List.of());
    }

    /** Returns the state of a value. */
    public @Nullable Object take(@Nullable Object value) {
        try {
            return take(value, /* holder= */ null);
        } catch (StackOverflowError e) {
            // References by id can make a graph much deeper than its JSON, so no limit on that applies here.
            throw Refusals.tooDeep("the value");
        }
    }

    /** Makes the given states those of a record's fields, wherever the record is met later. */
    void assume(Object record, @Nullable Object[] fields) {
        Snapshot snapshot = new Snapshot(record, Layout.of(record));
        snapshot.parts = fields;
        known().put(record, snapshot);
    }

    private IdentityHashMap<Object, Snapshot> known() {
        if (known == null) {
            known = new IdentityHashMap<>(8);
        }
        return known;
    }

    private @Nullable Object take(@Nullable Object value, @Nullable Object holder) {
        // Tested first for speed: most parts are strings.
        if (value == null || value instanceof String) {
            return value;
        }
        Layout layout = Layout.of(value);
        if (layout.hasRemovedFields) {
            withRemovedFields = Objects.requireNonNullElseGet(withRemovedFields, ArrayList::new);
            withRemovedFields.add(value);
        }
        if (layout.kind == Kind.SCALAR || layout.kind == Kind.FLAT) {
            return value;
        }
        boolean hasIdentity = !(value instanceof Record) && (layout.kind == Kind.OBJECT || !layout.parts.isEmpty());
        Snapshot snapshot = known == null || layout.parts.isEmpty() ? null : known.get(value);
        if (snapshot != null) {
            snapshot.isShared |= hasIdentity;
            snapshot.isSharedElement |= hasIdentity && snapshot.holder != holder;
            isExact &= !hasIdentity;
            return snapshot;
        }
        snapshot = new Snapshot(value, layout);
        snapshot.holder = holder;
        if (hasIdentity) {
            hasBean = true;
            known().put(value, snapshot);
        }
        fill(snapshot);
        isExact &= !snapshot.isPartial;
        return snapshot;
    }

    private void fill(Snapshot snapshot) {
        Object value = snapshot.source;
        switch (snapshot.layout.kind) {
            case OBJECT -> {
                snapshot.parts = takeFields(value, snapshot.layout);
                snapshot.isPartial = snapshot.layout.hasHiddenState;
                boolean hasAnnotations = isCodec || snapshot.layout.isWhole || !(value instanceof Record);
                mayReadNull |= snapshot.layout.mayReadNull;
                isExact &= !mayReadNull && !(snapshot.layout.mayDiscard && hasAnnotations);
            }
            case LIST, SET, COLLECTION -> {
                Collection<?> elements = (Collection<?>) value;
                count(elements.size());
                snapshot.parts = takeAll(elements.toArray(new Object[0]), value);
                snapshot.isPartial = !snapshot.layout.parts.isEmpty() || orderOf(value) != null;
            }
            case MAP -> {
                Map<?, ?> map = (Map<?, ?>) value;
                count(map.size());
                snapshot.keys = takeAll(map.keySet().toArray(new Object[0]), value);
                snapshot.parts = takeAll(map.values().toArray(new Object[0]), value);
                snapshot.content = value instanceof Properties withDefaults ? withDefaults.stringPropertyNames() : null;
                snapshot.isPartial =
                        !snapshot.layout.parts.isEmpty() || orderOf(value) != null || snapshot.content != null;
            }
            case HOLDER ->
                snapshot.parts =
                        value instanceof Object[] array ? takeArray(array) : takeAll(held(value), snapshot.holder);
            default -> {
                snapshot.content = contentOf(value);
                snapshot.isPartial = !value.getClass().isArray() && !TRANSPARENT.contains(value.getClass());
            }
        }
    }

    /** Returns the states of the fields of an object. */
    @Nullable
    Object[] takeFields(Object owner, Layout layout) {
        count(layout.parts.size());
        @Nullable Object[] fields = layout.fields(owner);
        for (int i = 0; i < fields.length; i++) {
            Object field = fields[i];
            if (field != null) {
                boolean isSkipped = roleOf(layout.parts.get(i), owner, isCodec) != Role.STORED && !isSmall(field);
                fields[i] = isSkipped ? skip(field) : take(field, /* holder= */ null);
            }
        }
        return fields;
    }

    static Role roleOf(Layout.Part part, Object owner, boolean isCodec) {
        return isCodec || !(owner instanceof Record) ? part.role() : Role.STORED;
    }

    private static boolean isSmall(Object value) {
        Kind kind = Layout.of(value).kind;
        return kind == Kind.SCALAR || kind == Kind.FLAT || TRANSPARENT.contains(value.getClass());
    }

    private Snapshot skip(Object value) {
        Snapshot snapshot = new Snapshot(value, Layout.of(value));
        snapshot.isSkipped = true;
        isExact = false;
        return snapshot;
    }

    private @Nullable Object[] takeArray(Object[] array) {
        count(array.length);
        return takeAll(Arrays.copyOf(array, array.length, Object[].class), array);
    }

    /** Replaces values by their states. */
    private @Nullable Object[] takeAll(@Nullable Object[] values, @Nullable Object holder) {
        for (int i = 0; i < values.length; i++) {
            if (!(values[i] instanceof String)) {
                values[i] = take(values[i], holder);
            }
        }
        return values;
    }

    private void count(int parts) {
        boolean wasSmall = partCount <= LARGE_PARTS;
        partCount += parts;
        if (wasSmall && partCount > LARGE_PARTS) {
            onLarge.run();
        }
    }

    private static @Nullable Object[] held(Object holder) {
        if (holder instanceof Map.Entry<?, ?> entry) {
            return new Object[] {entry.getKey(), entry.getValue()};
        }
        return new Object[] {
            holder instanceof Optional<?> optional ? optional.orElse(null) : ((AtomicReference<?>) holder).get()
        };
    }

    /** Returns the class of a collection's comparator; null if it has none, or that of the natural order. */
    static @Nullable Class<?> orderOf(Object collection) {
        Comparator<?> order = collection instanceof SortedMap<?, ?> map ? map.comparator() : null;
        order = collection instanceof SortedSet<?> set ? set.comparator() : order;
        order = collection instanceof PriorityQueue<?> queue ? queue.comparator() : order;
        return order == null || order.equals(Comparator.naturalOrder()) ? null : order.getClass();
    }

    /** Returns something to compare for an opaque object. Only the JSON text can show what a tree contains. */
    @SuppressWarnings("JavaUtilDate") // an application's value
    private static Object contentOf(Object value) {
        if (value.getClass().isArray()) {
            int length = Array.getLength(value);
            Object copy = Array.newInstance(value.getClass().getComponentType(), length);
            System.arraycopy(value, 0, copy, 0, length);
            return copy;
        } else if (value instanceof Date date) {
            return date.clone();
        } else if (value instanceof JsonNode) {
            return JsonNode.class;
        } else if (value instanceof Pattern) {
            return serialized(value); // Pattern.flags() would mix inline flags with the given ones.
        }
        boolean hasEquals =
                (value instanceof Comparable && !(value instanceof CharSequence || value instanceof Temporal))
                        || (value instanceof TimeZone || value instanceof Locale || value instanceof InetAddress);
        return hasEquals
                ? value
                : value.toString().replace("@" + Integer.toHexString(System.identityHashCode(value)), "");
    }

    private static byte[] serialized(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
