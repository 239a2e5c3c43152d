package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import java.util.List;

/**
 * Records when a document was last put or deleted as a whole, so that a reader can let the later of two concurrent
 * calls decide (ADR 0070).
 *
 * <p>The record is an ordinary cell, whose rank is the time of the call. Its path has no parent, so no read shows it,
 * and a release that does not know it drops it as an {@linkplain Tree orphan}.
 */
enum LastCall {
    PUT("p"),
    DELETE("d");

    static final String PATH = "/\0/";

    private static final String DETAILS = "+";

    private final String value;

    LastCall(String value) {
        this.value = value;
    }

    /**
     * Returns the cell of a new call, which leaves the {@link PreservedPaths} as they are.
     *
     * @param details the {@linkplain Put#writers writers} that a put has seen
     */
    Cell at(Dot dot, long wallMillis, String details, List<String> preserved) {
        return new Cell(dot, wallMillis, value + DETAILS + details + PreservedPaths.encode(preserved));
    }

    /** Returns whether {@link ConcurrentCalls} applies to a call. Documents with other calls merge path by path. */
    static boolean hasDetails(Cell call) {
        return call.value().startsWith(DETAILS, 1);
    }

    static String details(Cell call) {
        int end = call.value().indexOf('~');
        return call.value()
                .substring(1 + DETAILS.length(), end < 0 ? call.value().length() : end);
    }

    /** Returns the cells of the calls of this kind, the latest last. */
    List<Cell> in(Tree tree) {
        return withPrefix(tree, value);
    }

    static List<Cell> withPrefix(Tree tree, String prefix) {
        List<Cell> cells = tree.slots.get(PATH).cells();
        return cells.isEmpty()
                ? cells
                : cells.stream().filter(cell -> cell.value().startsWith(prefix)).toList();
    }

    /** Returns the puts of a tree that are concurrent with the delete of a tombstone, and later than it. */
    static List<Cell> putsAfter(Tree tree, Tree tombstone) {
        List<Cell> deletes = DELETE.in(tombstone);
        if (deletes.isEmpty()) {
            return List.of();
        }
        long deleteMillis = deletes.get(deletes.size() - 1).rank();
        return PUT.in(tree).stream()
                .filter(put -> put.rank() > deleteMillis && !tombstone.hasSeen(put.dot()))
                .toList();
    }
}
