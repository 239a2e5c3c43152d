package io.dynamo.api.document;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The last change of a path; a last-writer-wins register.
 *
 * @param value null if the path was removed
 */
record Cell(Tag tag, @Nullable String value) {
    private static final Comparator<Cell> ORDER = Comparator.comparing(Cell::tag)
            .thenComparing(cell -> cell.value, Comparator.nullsFirst(Comparator.naturalOrder()));

    static Cell later(Cell a, Cell b) {
        return ORDER.compare(a, b) >= 0 ? a : b;
    }
}
