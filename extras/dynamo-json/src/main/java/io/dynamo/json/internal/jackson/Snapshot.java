package io.dynamo.json.internal.jackson;

import org.jspecify.annotations.Nullable;

/**
 * Holds the state that a mutable object had when a {@link Snapshotter} visited it. Null and immutable objects need no
 * snapshot, so a <em>state</em> is either one of those, or an instance of this class.
 */
public final class Snapshot {
    static final @Nullable Object[] NO_PARTS = {};

    /** The object, which may have changed since. */
    public final Object source;

    public final Layout layout;
    /** The states of its fields, of its elements, or of the values of a map. */
    public @Nullable Object[] parts = NO_PARTS;
    /** The states of the keys of a map. */
    public @Nullable Object[] keys = NO_PARTS;

    /** For an opaque object: a copy of its content, or what else can be compared. */
    @Nullable
    Object content;
    /** Whether the object was not looked into, because it need not be stored, and may lead to a huge graph. */
    boolean isSkipped;
    /** Whether the parts lack some of the object's state. */
    boolean isPartial;
    /** Whether the object is referenced more than once. */
    boolean isShared;
    /** Whether a collection holds the object, and something else refers to it too. */
    boolean isSharedElement;
    /** The collection or map in which the object was first met; null if that was a field. */
    @Nullable
    Object holder;
    /** Caches the hash of {@link Matching}; 0 until it is known. */
    long hash;

    Snapshot(Object source, Layout layout) {
        this.source = source;
        this.layout = layout;
    }

    /** Returns the object of which a state was taken. */
    public static @Nullable Object sourceOf(@Nullable Object state) {
        return state instanceof Snapshot snapshot ? snapshot.source : state;
    }

    /** Returns the states of the fields of a record, given its state. */
    public static @Nullable Object[] fieldsOf(Object state) {
        return state instanceof Snapshot snapshot
                ? snapshot.parts
                : Layout.of(state).fields(state);
    }
}
