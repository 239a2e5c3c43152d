package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes of one update to a copy of a tree. All cells that it writes get the same tag, so of two concurrent
 * updates, one wins at all paths that both have set.
 */
final class Draft {
    private final Tree before;
    private final Tree tree;
    private final Tag update;
    private final Dot dot;
    private final Set<String> written = new HashSet<>();
    // Applied last: an actor has one total for each update, and a removal must not take a part of it.
    private final NavigableMap<String, Long> adds = new TreeMap<>();

    Draft(Tree before, Tag update, Dot dot) {
        this.before = before;
        this.update = update;
        this.dot = dot;
        this.tree = new Tree(before.settledMillis);
        tree.cells.putAll(before.cells);
        tree.sums.putAll(before.sums);
    }

    void set(String path, String value) {
        createParent(path);
        remove(path);
        write(path, value);
    }

    void add(String path, long amount) {
        createParent(path);
        adds.merge(path, amount, Long::sum);
    }

    /** Also removes the orphans below the path, which would return when it is set again. */
    void remove(String path) {
        List<String> paths = new ArrayList<>(List.of(path));
        for (NavigableMap<String, ?> entries : List.of(tree.cells, tree.sums, adds)) {
            paths.addAll(Tree.below(entries, path).keySet());
        }
        for (String each : paths) {
            Cell cell = tree.cells.get(each);
            if (cell != null && cell.value() != null) {
                write(each, null);
            }
            tree.sums.computeIfPresent(each, (same, sum) -> sum.removed(dot));
            adds.remove(each);
        }
    }

    private void createParent(String path) {
        String parent = Tree.parent(path);
        if (!tree.isPresent(parent)) {
            set(parent, Document.BRANCH);
        }
    }

    private void write(String path, @Nullable String value) {
        tree.cells.put(path, new Cell(update, value));
        written.add(path);
    }

    /** Returns the changed tree. Its new cells win over those that they replace, whatever the clocks say. */
    Tree finish() {
        Tag tag = written.stream()
                .filter(before.cells::containsKey)
                .map(path -> Objects.requireNonNull(before.cells.get(path)).tag())
                .max(Tag::compareTo)
                .map(update::above)
                .orElse(update);
        written.forEach(path -> tree.cells.computeIfPresent(path, (same, cell) -> new Cell(tag, cell.value())));
        adds.forEach((path, amount) ->
                tree.put(path, tree.sums.getOrDefault(path, Sum.NONE).plus(dot, amount)));
        return tree;
    }
}
