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

    private final String value;

    LastCall(String value) {
        this.value = value;
    }

    /** Returns the cell of a new call. */
    List<Cell> at(Dot dot, long wallMillis) {
        return List.of(new Cell(dot, wallMillis, value));
    }

    /** Returns the cells of the concurrent calls of this kind, the latest last. */
    List<Cell> in(Tree tree) {
        List<Cell> cells = tree.slots.get(PATH).cells();
        return cells.isEmpty()
                ? cells
                : cells.stream().filter(cell -> cell.value().equals(value)).toList();
    }

    /** Returns whether a tree has a put that is concurrent with the delete of a tombstone, and later than it. */
    static boolean isPutAfter(Tree tree, Tree tombstone) {
        List<Cell> deletes = DELETE.in(tombstone);
        if (deletes.isEmpty()) {
            return false;
        }
        long deleteMillis = deletes.get(deletes.size() - 1).rank();
        return PUT.in(tree).stream().anyMatch(put -> put.rank() > deleteMillis && !tombstone.hasSeen(put.dot()));
    }
}
