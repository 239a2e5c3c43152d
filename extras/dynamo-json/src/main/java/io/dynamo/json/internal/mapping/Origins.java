package io.dynamo.json.internal.mapping;

import io.dynamo.json.internal.jackson.Comparison;
import io.dynamo.json.internal.jackson.Matching;
import io.dynamo.json.internal.jackson.Snapshot;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the elements of a new list among those that were read: by their id, or else as the same state. Overlooking one
 * costs only time, because {@link ListEdit} matches the elements again by their text.
 */
final class Origins {
    private final @Nullable Object[] old;
    private final Comparison comparison;
    /** The index of the elements' id field; negative if they have none. */
    private final int idField;

    private final BitSet found = new BitSet();
    private int next;
    private @Nullable Map<@Nullable Object, Integer> indexes;

    Origins(Shape.Sequence list, @Nullable Object[] old, Comparison comparison) {
        this.old = old;
        this.comparison = comparison;
        this.idField = list.element() instanceof Shape.Fields record
                ? record.fields().stream().map(Shape.Field::name).toList().indexOf(list.id())
                : -1;
    }

    /**
     * Returns the index of an element among the old ones, or {@link Matching#NONE}. Call it in the order of the new
     * list.
     */
    int find(@Nullable Object element) {
        int index = search(element);
        if (index != Matching.NONE) {
            NeedsFullCheck.unless(idField < 0 || !found.get(index)); // That reports a repeated id.
            found.set(index);
            next = index + 1;
        }
        return index;
    }

    private int search(@Nullable Object element) {
        // Most elements follow the previous one, or one that was replaced.
        for (int index = next; index < Math.min(old.length, next + 2); index++) {
            if (isOrigin(index, element)) {
                return index;
            }
        }
        if (old.length == 0) {
            return Matching.NONE;
        }
        if (indexes == null) {
            indexes = idField < 0 ? new IdentityHashMap<>(old.length) : new HashMap<>();
            for (int i = 0; i < old.length; i++) {
                indexes.put(keyOf(old[i]), i);
            }
        }
        int index = indexes.getOrDefault(keyOf(element), Matching.NONE);
        return index != Matching.NONE && isOrigin(index, element) ? index : Matching.NONE;
    }

    private boolean isOrigin(int index, @Nullable Object element) {
        if (old[index] == element) {
            return true;
        }
        return idField < 0
                ? comparison.isSame(old[index], element)
                : keyOf(element) != null && comparison.isSame(keyOf(old[index]), keyOf(element));
    }

    private @Nullable Object keyOf(@Nullable Object element) {
        if (idField < 0 || element == null) {
            return Snapshot.sourceOf(element);
        }
        NeedsFullCheck.unless(Snapshot.sourceOf(element) instanceof Record);
        return Snapshot.fieldsOf(element)[idField];
    }
}
