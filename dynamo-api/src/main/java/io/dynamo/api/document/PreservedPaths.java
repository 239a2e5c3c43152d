package io.dynamo.api.document;

import io.dynamo.api.document.Slot.Cell;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Names the paths that a put has left as they were, because its class does not declare them. If the put overrules a
 * delete, that delete still applies to them (ADR 0070).
 *
 * <p>The put stores them in its {@link LastCall} cell. They are patterns in which {@link Document#ANY_NAME} stands for
 * the keys of maps and lists, so they hold no data, and their number does not grow with the record.
 */
final class PreservedPaths {
    /** Precedes each pattern. No path contains it, because it is not a valid escape. */
    private static final String SEPARATOR = "~,";

    private PreservedPaths() {}

    static String encode(Collection<String> patterns) {
        StringBuilder text = new StringBuilder();
        new TreeSet<>(patterns).forEach(pattern -> text.append(SEPARATOR).append(pattern));
        return text.toString();
    }

    static List<String> patterns(Cell put) {
        List<String> parts = List.of(put.value().split(SEPARATOR, -1));
        return parts.subList(1, parts.size());
    }

    /** Returns the cell of a new put, and of each earlier one that was the last to write a path that it preserves. */
    static List<Cell> withEarlier(Cell put, List<Cell> earlier) {
        List<Cell> cells = new ArrayList<>(List.of(put));
        Set<String> unwritten = new TreeSet<>(patterns(put));
        for (int i = earlier.size() - 1; i >= 0; i--) {
            Set<String> common = intersection(unwritten, patterns(earlier.get(i)));
            if (!common.equals(unwritten)) {
                cells.add(earlier.get(i));
                unwritten = common;
            }
        }
        cells.sort(Cell.ORDER);
        return cells;
    }

    /** Returns the patterns of the paths that both sides cover. One side may name an ancestor of the other's path. */
    private static Set<String> intersection(Collection<String> ours, Collection<String> theirs) {
        Set<String> common = new TreeSet<>();
        for (String our : ours) {
            for (String their : theirs) {
                if (covers(their, our)) {
                    common.add(our);
                } else if (covers(our, their)) {
                    common.add(their);
                }
            }
        }
        return common;
    }

    /** Applies an overruled delete to the paths that all of the puts have preserved. */
    static Tree applyDelete(Tree tree, Tree tombstone, List<Cell> puts) {
        List<List<String>> preserved =
                puts.stream().map(PreservedPaths::patterns).toList();
        if (preserved.isEmpty() || preserved.contains(List.of())) {
            return tree;
        }
        Tree deleted = new Merge(tree, tombstone).result();
        Tree result = tree.copy();
        Set<Long> pathHashes = new HashSet<>();
        for (Slot slot : tree.slots.all()) {
            if (preserved.stream().allMatch(patterns -> covers(patterns, slot.path()))) {
                result.slots.put(withoutRestatedSum(deleted.slots.get(slot.path()), tombstone));
                pathHashes.add(Deduction.hash(slot.path()));
            }
        }
        // A share that has grown since the delete read it still includes the deleted amount.
        deleted.deductions.stream()
                .filter(deduction -> pathHashes.contains(deduction.pathHash()))
                .filter(deduction -> tree.context.containsKey(deduction.actor()))
                .forEach(result.deductions::add);
        return result;
    }

    /** A put before the delete may have rewritten a sum that the delete has seen. */
    private static Slot withoutRestatedSum(Slot slot, Tree tombstone) {
        Cell delete = LastCall.DELETE.in(tombstone).getLast();
        List<Cell> cells = new ArrayList<>(slot.cells());
        cells.removeIf(cell -> LastCall.hasDetails(delete) && Put.isRestatedSum(cell) && -cell.rank() <= delete.rank());
        return slot.with(cells);
    }

    static boolean covers(List<String> patterns, String path) {
        return !patterns.isEmpty() && patterns.stream().anyMatch(pattern -> covers(pattern, path));
    }

    /** Returns whether a pattern matches a path or one of its ancestors. */
    private static boolean covers(String pattern, String path) {
        String[] wanted = pattern.split("/", -1);
        String[] names = path.split("/", -1);
        for (int i = 0; i < wanted.length; i++) {
            if (i == names.length || !(wanted[i].equals(Document.ANY_NAME) || wanted[i].equals(names[i]))) {
                return false;
            }
        }
        return !path.equals(LastCall.PATH);
    }
}
