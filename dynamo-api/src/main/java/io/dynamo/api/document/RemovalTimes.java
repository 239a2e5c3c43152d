package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Records when the paths of a document were last removed, in a bounded size. A removal leaves no cell, so a reader needs
 * these times to order it against a concurrent put or delete (ADR 0070).
 *
 * <p>A key is a short hash of a path's parent, followed by one of the path. When there are too many keys, the oldest is
 * shortened, first to stand for all children of that parent, and then for all paths. So a time is an upper bound: it is
 * never earlier than the removal. The times are stored in a hidden cell beside those of {@link LastCall}.
 */
final class RemovalTimes {
    /** The time of a path that was never removed. */
    static final long NEVER = Long.MIN_VALUE;

    private static final String PREFIX = "r";
    private static final String ALL_PATHS = "";
    private static final String DELETE = "!";
    private static final int KEYS_MAX = 8;
    private static final int HASH_CHARS = 3;
    private static final int CHAR_BITS = 5;
    private static final int RADIX = 1 << CHAR_BITS;

    private final NavigableMap<String, Long> millisByKey = new TreeMap<>();

    static List<Cell> cells(Tree tree) {
        return LastCall.withPrefix(tree, PREFIX);
    }

    /** Returns the times of a tree. Its root suffices. */
    static RemovalTimes of(Tree tree) {
        RemovalTimes times = new RemovalTimes();
        cells(tree).forEach(times::parse);
        return times;
    }

    private void parse(Cell cell) {
        String text = cell.value();
        for (int start = PREFIX.length(); start < text.length(); ) {
            int colon = text.indexOf(':', start);
            int end = text.indexOf(' ', colon);
            if (colon < 0 || end < 0) {
                throw new IllegalArgumentException("malformed document: its removal times are truncated");
            }
            record(text.substring(start, colon), -cell.rank() - Long.parseLong(text, colon + 1, end, RADIX));
            start = end + 1;
        }
    }

    /** Returns the cell that stores these times; none if there are none. */
    List<Cell> toCells(Dot dot) {
        if (millisByKey.isEmpty()) {
            return List.of();
        }
        long latest = latest();
        StringBuilder text = new StringBuilder(PREFIX);
        millisByKey.forEach((key, millis) -> text.append(key)
                .append(':')
                .append(Long.toString(latest - millis, RADIX))
                .append(' '));
        // The rank is negative, so that it differs from that of a call with the same dot.
        return List.of(new Cell(dot, -latest, text.toString()));
    }

    /** Records the removals of one update. They are later than all that it has seen, whatever its clock says. */
    void addRemovals(List<String> paths, long wallMillis) {
        long millis = Math.max(wallMillis, latest() + 1);
        for (String path : paths) {
            record(path.isEmpty() ? ALL_PATHS : key(path), millis);
            shorten();
        }
        shorten();
    }

    /** Records that the document has outlived a delete of its key. */
    void addDelete(long millis) {
        record(DELETE, millis);
    }

    /** Returns only the latest time, which reveals nothing about a name. */
    RemovalTimes withoutPaths() {
        RemovalTimes times = new RemovalTimes();
        if (!millisByKey.isEmpty()) {
            times.record(ALL_PATHS, latest());
        }
        return times;
    }

    private void record(String key, long millis) {
        millisByKey.merge(key, millis, Math::max);
    }

    private void shorten() {
        while (millisByKey.size() > KEYS_MAX) {
            String oldest = ALL_PATHS;
            long oldestMillis = 0;
            for (Map.Entry<String, Long> entry : millisByKey.entrySet()) {
                int longer = entry.getKey().length() - oldest.length();
                if (longer > 0 || (longer == 0 && entry.getValue() < oldestMillis)) {
                    oldest = entry.getKey();
                    oldestMillis = entry.getValue();
                }
            }
            millisByKey.remove(oldest);
            record(oldest.substring(0, Math.max(0, oldest.length() - HASH_CHARS)), oldestMillis);
        }
    }

    long latest() {
        long latest = NEVER;
        for (long millis : millisByKey.values()) {
            latest = Math.max(latest, millis);
        }
        return latest;
    }

    long ofDelete() {
        return time(DELETE);
    }

    /** Returns the time of a removal of exactly this path, if that is still known. */
    long ofExactly(String path) {
        return time(key(path));
    }

    /** Returns a time after which neither the path nor one of its ancestors was removed. */
    long upperBound(String path) {
        long millis = Math.max(ofDelete(), time(ALL_PATHS));
        for (String each = path; !each.isEmpty() && !millisByKey.isEmpty(); each = Tree.parent(each)) {
            String key = key(each);
            millis = Math.max(millis, Math.max(time(key), time(key.substring(0, HASH_CHARS))));
        }
        return millis;
    }

    private long time(String key) {
        return millisByKey.getOrDefault(key, NEVER);
    }

    private static String key(String path) {
        return hash(Tree.parent(path)) + hash(path);
    }

    private static String hash(String path) {
        long bits = (Deduction.hash(path) * Deduction.FIBONACCI) >>> (Long.SIZE - HASH_CHARS * CHAR_BITS);
        // The extra bit keeps the leading zeros.
        return Long.toString(bits | 1L << (HASH_CHARS * CHAR_BITS), RADIX).substring(1);
    }
}
