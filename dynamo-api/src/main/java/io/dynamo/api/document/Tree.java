package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a document: cells and sums by path. A path is visible while all its ancestors have a value; the others
 * are <em>orphans</em>. Changed only while it is built.
 */
final class Tree {
    static final int DEPTH_MAX = 64;
    private static final Pattern BAD_ESCAPE = Pattern.compile("~(?![01])");

    /** The tree has seen every change from before this time, so what it lacks of them was removed. */
    final long settledMillis;

    final NavigableMap<String, Cell> cells = new TreeMap<>();
    final NavigableMap<String, Sum> sums = new TreeMap<>();

    Tree(long settledMillis) {
        this.settledMillis = settledMillis;
    }

    static boolean isPath(String text) {
        return text.startsWith("/")
                && text.chars().filter(c -> c == '/').count() <= DEPTH_MAX
                && (text.indexOf('~') < 0 || !BAD_ESCAPE.matcher(text).find());
    }

    static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    /** Returns a view of the entries below a path. '0' is the character after '/'. */
    static <T> SortedMap<String, T> below(NavigableMap<String, T> entries, String path) {
        return entries.subMap(path + '/', path + '0');
    }

    /** Returns whether a path is the root, or has a visible value. */
    boolean isPresent(String path) {
        return path.isEmpty() || value(path) != null;
    }

    @Nullable
    String value(String path) {
        Cell cell = cells.get(path);
        return cell != null && isPresent(parent(path)) ? cell.value() : null;
    }

    long sum(String path) {
        return isPresent(parent(path)) ? sums.getOrDefault(path, Sum.NONE).value() : 0;
    }

    /** Returns the last part of each visible path directly below this one. */
    List<String> children(String path) {
        int start = path.length() + 1;
        return Stream.concat(below(cells, path).keySet().stream(), below(sums, path).keySet().stream())
                .filter(child -> child.indexOf('/', start) < 0 && (value(child) != null || sum(child) != 0))
                .distinct()
                .map(child -> child.substring(start))
                .toList();
    }

    boolean has(Dot dot) {
        return sums.values().stream().anyMatch(sum -> sum.has(dot));
    }

    /** Sets a sum; an empty one is left out, so that equal states have one form. */
    void put(String path, Sum sum) {
        sums.compute(path, (same, old) -> sum.equals(Sum.NONE) ? null : sum);
    }

    /** Returns the number of removals and shares that settling at this time would drop. */
    int entriesBefore(long millis) {
        int count = 0;
        for (Cell cell : cells.values()) {
            count += cell.value() == null && cell.tag().millis() < millis ? 1 : 0;
        }
        for (Sum sum : sums.values()) {
            count += sum.entriesBefore(Tag.first(millis));
        }
        return count;
    }

    /** Drops the removed cells, orphans and shares from before a time. */
    Tree settled(long millis) {
        if (millis <= settledMillis) {
            return this;
        }
        Tree next = new Tree(millis);
        Tag time = Tag.first(millis);
        cells.forEach((path, cell) -> {
            if (cell.tag().millis() >= millis || value(path) != null) {
                next.cells.put(path, cell);
            }
        });
        sums.forEach((path, sum) -> next.put(path, isPresent(parent(path)) ? sum.settled(time) : sum.since(time)));
        return next;
    }

    /** Of the tree that is less settled, only the changes that the other one may not have seen count. */
    static Tree merge(Tree a, Tree b) {
        Tree merged = new Tree(Math.max(a.settledMillis, b.settledMillis));
        Tag time = Tag.first(merged.settledMillis);
        for (Tree side : List.of(a, b)) {
            boolean isBehind = side.settledMillis < merged.settledMillis;
            side.cells.forEach((path, cell) -> {
                if (!isBehind || cell.tag().millis() >= merged.settledMillis) {
                    merged.cells.merge(path, cell, Cell::later);
                }
            });
            side.sums.forEach((path, sum) -> merged.put(
                    path, Sum.merge(merged.sums.getOrDefault(path, Sum.NONE), isBehind ? sum.since(time) : sum)));
        }
        return merged;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Tree that
                && settledMillis == that.settledMillis
                && cells.equals(that.cells)
                && sums.equals(that.sums);
    }

    @Override
    public int hashCode() {
        return Objects.hash(settledMillis, cells, sums);
    }

    @Override
    public String toString() {
        Map<String, String> shown = new TreeMap<>();
        cells.keySet().forEach(path -> shown.compute(path, (same, none) -> value(path)));
        sums.keySet().stream()
                .filter(path -> sum(path) != 0)
                .forEach(path -> shown.merge(path, Long.toString(sum(path)), (value, sum) -> value + " + " + sum));
        return shown.toString();
    }
}
