package io.dynamo.api.document;

import io.dynamo.api.document.Slot.Cell;
import io.dynamo.api.document.Slot.Share;
import java.util.ArrayList;
import java.util.List;

/**
 * Drops the edits that a sibling has made to a record which another sibling has removed (ADR 0070). A {@link Merge} only
 * hides them while the record is missing, so a new record at the same path would inherit them.
 *
 * <p>A record is identified by the cell that has created it. An edit is lost if the other sibling has seen that cell,
 * and has neither kept nor renewed it.
 */
final class LostEdits {
    private LostEdits() {}

    /** Returns whether a tree only edits a document that another has deleted. Their roots suffice. */
    static boolean isDeleted(Tree tree, Tree other) {
        if (!isGone("", tree, other)) {
            return false;
        }
        if (!other.isPresent("")) {
            return LastCall.DELETE.in(other).stream().anyMatch(LastCall::hasDetails);
        }
        long deleteMillis = RemovalTimes.of(other).ofDelete();
        List<Cell> otherPuts = LastCall.PUT.in(other);
        return deleteMillis != RemovalTimes.NEVER
                && deleteMillis != RemovalTimes.of(tree).ofDelete()
                && LastCall.PUT.in(tree).stream()
                        .filter(put -> !other.hasSeen(put.dot()) || otherPuts.contains(put))
                        .noneMatch(put -> put.rank() > deleteMillis);
    }

    /** Returns the hidden cells of a tree that was cleared by its expiry. Its delete gets the time of the last real one. */
    static List<Cell> afterExpiry(Tree tree, Tree cleared) {
        long deleteMillis = RemovalTimes.of(tree).ofDelete();
        return LastCall.DELETE.in(cleared).stream()
                .filter(_ -> deleteMillis != RemovalTimes.NEVER)
                .map(delete -> new Cell(delete.dot(), deleteMillis, delete.value()))
                .toList();
    }

    /** Returns whether another tree has removals that a tree has not seen. Their roots suffice. */
    static boolean missesRemovals(Tree tree, Tree other) {
        return RemovalTimes.cells(other).stream().anyMatch(cell -> !tree.hasSeen(cell.dot()));
    }

    /** Drops from {@code result} all content of a tree that the other has not seen. */
    static void dropAll(Tree tree, Tree other, Tree result) {
        for (Slot slot : tree.slots.below("")) {
            if (!slot.path().equals(LastCall.PATH)) {
                drop(slot.path(), other, result);
            }
        }
    }

    /** Drops from {@code result} the edits of nested records that the other tree has removed. */
    static void dropNested(Tree tree, List<Slot> edited, Tree other, Tree result) {
        RemovalTimes removals = RemovalTimes.of(other);
        for (Slot slot : edited) {
            for (String path = Tree.parent(slot.path()); !path.isEmpty(); path = Tree.parent(path)) {
                if (isGone(path, tree, other)
                        && other.slots.get(path).cells().stream().allMatch(cell -> isCreation(cell, tree))
                        && removals.upperBound(path) != RemovalTimes.NEVER) {
                    drop(slot.path(), other, result);
                    break;
                }
            }
        }
    }

    /**
     * Returns the siblings after their edits were dropped, but with the entries that another sibling still has. There
     * they belong to a record that lives on, from which the merge would remove them.
     */
    static List<Tree> keepShared(List<Tree> before, List<Tree> after) {
        List<Tree> results = new ArrayList<>(after);
        for (int i = 0; i < after.size(); i++) {
            if (after.get(i) != before.get(i)) {
                Tree result = after.get(i).copy();
                for (String path : after.get(i).slots.changes.keySet()) {
                    result.slots.put(shared(before.get(i).slots.get(path), after));
                }
                results.set(i, result);
            }
        }
        return results;
    }

    private static Slot shared(Slot slot, List<Tree> siblings) {
        List<Slot> all =
                siblings.stream().map(tree -> tree.slots.get(slot.path())).toList();
        List<Cell> cells = new ArrayList<>(slot.cells());
        cells.removeIf(cell -> all.stream().allMatch(other -> other.cellOf(cell.dot()) == null));
        List<Share> shares = new ArrayList<>(slot.shares());
        shares.removeIf(share -> all.stream().allMatch(other -> other.shareOf(share.actor()) == null));
        return new Slot(slot.path(), cells, slot.base(), shares);
    }

    /** A renewal keeps the rank of the cell that it replaces. */
    private static boolean isGone(String path, Tree tree, Tree other) {
        List<Cell> ours = tree.slots.get(path).cells();
        Slot theirs = other.slots.get(path);
        return !ours.isEmpty()
                && ours.stream()
                        .allMatch(cell -> other.hasSeen(cell.dot())
                                && theirs.cellOf(cell.dot()) == null
                                && theirs.cells().stream().noneMatch(their -> their.rank() == cell.rank()));
    }

    /** A renewal has an earlier rank than its dot, and so has a default. */
    private static boolean isCreation(Cell cell, Tree unaware) {
        return cell.rank() == cell.dot().millis() && !unaware.hasSeen(cell.dot());
    }

    private static void drop(String path, Tree other, Tree result) {
        Slot slot = result.slots.get(path);
        List<Cell> cells = new ArrayList<>(slot.cells());
        cells.removeIf(cell -> !other.hasSeen(cell.dot()));
        List<Share> shares = new ArrayList<>(slot.shares());
        shares.removeIf(
                share -> share.lastCounter() > other.lastDot(share.actor()).counter()
                        && !other.hasSeen(result.lastDot(share.actor())));
        result.slots.put(new Slot(path, cells, slot.base(), shares));
    }
}
