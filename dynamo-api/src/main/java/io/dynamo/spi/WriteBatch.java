package io.dynamo.spi;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes that become visible and durable together. They are applied in order. One thread builds the batch and
 * passes it to the engine; it must not change afterwards.
 */
public final class WriteBatch {

    /**
     * One change: a put (key and value), a delete (key, no value) or a range delete (key and end).
     * The arrays are not copied, to save time: the caller must not use them afterwards.
     *
     * @param key the key, or the first key of a range
     * @param value the new value; null for deletes
     * @param end the first key after the range; null for single keys
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Change(KeySpace space, byte[] key, byte @Nullable [] value, byte @Nullable [] end) {}

    private final List<Change> changes = new ArrayList<>(4);

    /** Creates an empty batch. */
    public WriteBatch() {}

    /** Stores a value. The arrays are not copied. */
    public WriteBatch put(KeySpace space, byte[] key, byte[] value) {
        changes.add(new Change(space, key, value, /* end= */ null));
        return this;
    }

    /** Removes a key. */
    public WriteBatch delete(KeySpace space, byte[] key) {
        changes.add(new Change(space, key, /* value= */ null, /* end= */ null));
        return this;
    }

    /**
     * Removes all keys of a range.
     *
     * @param to the first key after the range
     */
    public WriteBatch deleteRange(KeySpace space, byte[] from, byte[] to) {
        changes.add(new Change(space, from, /* value= */ null, to));
        return this;
    }

    /**
     * Returns the changes in order.
     *
     * @return the list; do not change it
     */
    public List<Change> changes() {
        return changes;
    }

    /** {@return whether the batch has no changes} */
    public boolean isEmpty() {
        return changes.isEmpty();
    }
}
