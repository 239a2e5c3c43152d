package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Prepares the siblings of one read for their {@link Merge}, by the rules that concern whole calls (ADR 0070):
 *
 * <ol>
 *   <li>The edits of a deleted document are {@linkplain LostEdits lost}, even if it was created again.
 *   <li>The latest {@link Put} decides the paths that it has.
 *   <li>The edits of a removed nested record are lost, unless that put has restored it.
 *   <li>A delete takes from {@link CompactedSums} only what it has seen.
 * </ol>
 *
 * <p>These rules discard entries, so a merge that included them would not be associative. Instead, each step derives all
 * siblings from the results of the step before. The outcome does not depend on their order, and all readers agree.
 */
final class ConcurrentCalls {
    private ConcurrentCalls() {}

    /** Returns whether {@link #resolve} may change one of these values or tombstones. Their roots suffice. */
    static boolean mayConflict(List<Tree> siblings) {
        for (Tree tree : siblings) {
            for (Tree other : siblings) {
                if (tree != other && tree.isPresent("") && mayConflict(tree, other)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean mayConflict(Tree tree, Tree other) {
        boolean hasRemovals = !RemovalTimes.cells(other).isEmpty();
        return LostEdits.missesRemovals(tree, other)
                || LostEdits.isDeleted(tree, other)
                || CompactedSums.applies(tree, other)
                || LastCall.PUT.in(other).stream()
                        .anyMatch(put -> LastCall.hasDetails(put) && (hasRemovals || !tree.hasSeen(put.dot())));
    }

    /** Returns the siblings in the same order. Those without a root stay as they are. */
    static List<Tree> resolve(List<Tree> siblings) {
        List<Tree> trees = new ArrayList<>(siblings);
        List<Tree> alive = new ArrayList<>();
        for (int i = 0; i < trees.size(); i++) {
            Tree tree = siblings.get(i);
            List<Tree> deleting = others(siblings, tree, LostEdits::isDeleted);
            if (deleting.isEmpty()) {
                alive.add(tree);
            } else {
                Tree result = tree.copy();
                deleting.forEach(other -> LostEdits.dropAll(tree, other, result));
                trees.set(i, result);
            }
        }
        List<Tree> afterPuts = LostEdits.keepShared(siblings, trees).stream()
                .map(tree -> afterPuts(tree, alive))
                .toList();
        List<Tree> afterRemovals =
                afterPuts.stream().map(tree -> afterRemovals(tree, afterPuts)).toList();
        return keepFields(LostEdits.keepShared(afterPuts, afterRemovals)).stream()
                .map(tree -> afterDeletes(tree, siblings))
                .toList();
    }

    private static Tree ifChanged(Tree copy, Tree original) {
        return copy.slots.changes.isEmpty() ? original : copy;
    }

    private static List<Tree> others(List<Tree> siblings, Tree tree, BiPredicate<Tree, Tree> test) {
        return siblings.stream()
                .filter(other -> other != tree && tree.isPresent("") && test.test(tree, other))
                .toList();
    }

    /** An earlier put decides only the paths that the class of each later one does not declare. */
    private static Tree afterPuts(Tree tree, List<Tree> siblings) {
        NavigableSet<Cell> calls = new TreeSet<>(Cell.ORDER);
        siblings.forEach(sibling -> calls.addAll(LastCall.PUT.in(sibling)));
        if (calls.isEmpty() || !tree.isPresent("")) {
            return tree;
        }
        Tree result = tree.copy();
        others(siblings, tree, LostEdits::missesRemovals).forEach(other -> Put.yieldToRemovals(tree, other, result));
        Predicate<String> isOpen = _ -> true;
        for (Cell call : calls.descendingSet()) {
            List<String> preserved = PreservedPaths.patterns(call);
            Predicate<String> isPreserved = path -> PreservedPaths.covers(preserved, path);
            if (LastCall.hasDetails(call)) {
                apply(call, isOpen.and(isPreserved.negate()), tree, siblings, result);
            }
            if (preserved.isEmpty()) {
                break;
            }
            isOpen = isOpen.and(isPreserved);
        }
        return ifChanged(result, tree);
    }

    private static void apply(Cell call, Predicate<String> isDecided, Tree tree, List<Tree> siblings, Tree result) {
        for (Tree other : siblings) {
            if (!tree.hasSeen(call.dot()) && LastCall.PUT.in(other).contains(call)) {
                new Put(call, other).overrule(tree, result, isDecided);
            }
        }
    }

    private static Tree afterRemovals(Tree tree, List<Tree> siblings) {
        List<Tree> removing =
                others(siblings, tree, (_, other) -> other.isPresent("") && LostEdits.missesRemovals(tree, other));
        if (removing.isEmpty()) {
            return tree;
        }
        Predicate<Dot> isNews = dot -> removing.stream().anyMatch(other -> !other.hasSeen(dot));
        List<Slot> edited = tree.slots.below("");
        edited.removeIf(slot -> slot.path().equals(LastCall.PATH)
                || (slot.shares().isEmpty() && slot.cells().stream().noneMatch(cell -> isNews.test(cell.dot()))));
        Tree result = tree.copy();
        removing.forEach(other -> LostEdits.dropNested(tree, edited, other, result));
        return ifChanged(result, tree);
    }

    /**
     * One sibling may have an edit that has replaced a field's cell, while another has dropped that edit with its record
     * and got the cell back from a put. The merge would then drop both, and leave the record without the field.
     */
    private static List<Tree> keepFields(List<Tree> siblings) {
        List<Tree> present =
                siblings.stream().filter(tree -> tree.isPresent("")).toList();
        Set<String> contested = new TreeSet<>();
        for (Tree tree : present) {
            tree.slots.below("").stream()
                    .filter(slot -> !slot.cells()
                            .equals(present.getFirst().slots.get(slot.path()).cells()))
                    .forEach(slot -> contested.add(slot.path()));
        }
        contested.remove(LastCall.PATH);
        return siblings.stream()
                .map(tree -> keepFields(tree, present, contested))
                .toList();
    }

    private static Tree keepFields(Tree tree, List<Tree> siblings, Set<String> paths) {
        Tree result = tree.copy();
        for (String path : paths) {
            Slot ours = tree.slots.get(path);
            for (Tree other : siblings) {
                Slot theirs = other.slots.get(path);
                if (isReplaced(ours, other, theirs) && isReplaced(theirs, tree, ours)) {
                    theirs.cells()
                            .forEach(cell ->
                                    result.slots.put(result.slots.get(path).plus(cell)));
                }
            }
        }
        return ifChanged(result, tree);
    }

    private static boolean isReplaced(Slot slot, Tree other, Slot theirs) {
        return !slot.cells().isEmpty()
                && slot.cells().stream()
                        .allMatch(cell -> other.hasSeen(cell.dot()) && theirs.cellOf(cell.dot()) == null);
    }

    /** Deletes whose reads were compacted differently have amounts that cannot be compared. */
    private static Tree afterDeletes(Tree tree, List<Tree> siblings) {
        List<Tree> tombstones = others(siblings, tree, CompactedSums::applies);
        if (tombstones.stream().map(one -> one.compactedMillis).distinct().count() != 1) {
            return tree;
        }
        return CompactedSums.merge(
                tree,
                tombstones.stream().reduce((a, b) -> new Merge(a, b).result()).orElseThrow());
    }
}
