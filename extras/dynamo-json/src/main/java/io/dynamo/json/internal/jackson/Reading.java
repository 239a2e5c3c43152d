package io.dynamo.json.internal.jackson;

import io.dynamo.json.internal.jackson.Layout.Kind;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;

/**
 * Observes how a record is built, by Jackson or by {@link #construct}. It tells whether the record is exactly what was
 * stored, or whether a constructor or a conversion has altered something. Deserializers find it as an attribute.
 */
public final class Reading {
    private final Snapshotter arguments = new Snapshotter(/* isCodec= */ false);
    private final Comparison comparison = new Comparison();
    private boolean isAltered;
    private boolean hasUnknownFields;

    /**
     * The state of a record that was built.
     *
     * @param given what its constructors were given. Its maps and sets are in the stored order
     * @param actual what the record has
     * @param isPlain whether these are the same, and any later change would show in a snapshot
     * @param hasBean whether it contains an object of an application's class that is not a record
     * @param hasUnknownFields whether Jackson has skipped a stored field, or read a constant as another one, or a
     *     class may have discarded a field
     */
    public record Result(Object given, Object actual, boolean isPlain, boolean hasBean, boolean hasUnknownFields) {}

    static @Nullable Reading of(DeserializationContext context) {
        return (Reading) context.getAttribute(Reading.class);
    }

    /** Notes that the value which is being read would not be written as it is stored. */
    static void noteAltered(DeserializationContext context) {
        Reading reading = of(context);
        if (reading != null) {
            reading.isAltered = true;
        }
    }

    void noteUnknownField() {
        hasUnknownFields = true;
        isAltered = true;
    }

    /** Calls the canonical constructor of a record class. Returns null if it throws. */
    public @Nullable Object construct(Layout layout, @Nullable Object[] fields) {
        @Nullable Object[] states = before(layout, fields);
        try {
            return after(layout, states, layout.construct(fields));
        } catch (ReflectiveOperationException rejected) {
            return null;
        }
    }

    /** Returns the states of a constructor's arguments, which it might change in place. */
    @Nullable
    Object[] before(Layout layout, @Nullable Object[] fields) {
        if (isAltered || layout.kind == Kind.FLAT) {
            return fields;
        }
        @Nullable Object[] states = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            states[i] = arguments.take(fields[i]);
        }
        return states;
    }

    /** A flat record has no snapshot, so it is checked at once. The others are checked together, by {@link #finish}. */
    Object after(Layout layout, @Nullable Object[] states, Object record) {
        isAltered |= states.length != layout.parts.size();
        if (!isAltered && layout.kind != Kind.FLAT) {
            arguments.assume(record, states);
        } else if (!isAltered) {
            for (int i = 0; i < states.length; i++) {
                isAltered |= !comparison.isSame(
                        states[i], Members.read(layout.parts.get(i).field(), record));
            }
        }
        return record;
    }

    /** Ends the observation, once the outermost record is complete. */
    public Result finish(Object record) {
        Snapshotter afterwards = new Snapshotter(/* isCodec= */ false);
        Object actual = Objects.requireNonNull(afterwards.take(record));
        Object given = isAltered ? actual : Objects.requireNonNull(arguments.take(record));
        boolean isPlain = !isAltered && afterwards.isExact() && comparison.isSame(given, actual);
        return new Result(given, actual, isPlain, afterwards.hasBean(), hasUnknownFields || !afterwards.isExact());
    }
}
