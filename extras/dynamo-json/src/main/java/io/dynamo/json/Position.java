package io.dynamo.json;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Orders the elements of a list as a fractional index (ADR 0068). Its levels are signed numbers, which are compared
 * from the left. A missing level counts as 0.
 */
final class Position implements Comparable<Position> {
    private static final String PREFIX = "@";

    private static final int RADIX = 36;
    private static final long STEP = 1_024;
    private static final int LEVELS_MAX = 16;

    private final long[] levels;

    Position(long... levels) {
        this.levels = levels;
    }

    /** Returns 0 for any other text. An element of a former set has no position. */
    static Position parse(@Nullable String text) {
        if (text == null || !text.startsWith(PREFIX)) {
            return new Position();
        }
        long[] levels = new long[LEVELS_MAX];
        int count = 0;
        try {
            for (int start = 1; start < text.length() && count < LEVELS_MAX; count++) {
                int dot = text.indexOf('.', start);
                int end = dot < 0 ? text.length() : dot;
                levels[count] = Long.parseLong(text, start, end, RADIX);
                start = end + 1;
            }
        } catch (NumberFormatException e) {
            return new Position();
        }
        return new Position(Arrays.copyOf(levels, count));
    }

    /** Returns a position for each name. An element keeps the one that it has, unless its neighbours need the room. */
    static Position[] assign(List<@Nullable Position> kept, List<String> names, long millis) {
        Position[] all = kept.toArray(new Position[0]);
        for (int start = 0, end; start < all.length; start = end + 1) {
            end = start;
            while (end < all.length && (all[end] == null || (end > start && isTie(all, start - 1, end)))) {
                end++;
            }
            if (end > start && !fill(all, start, end, names, millis)) {
                // The gap is exhausted, so widen it until both ends are short.
                while (start > 0 && all[start - 1].isLong()) {
                    start--;
                }
                while (end < all.length && (all[end] == null || all[end].isLong() || isTie(all, start - 1, end))) {
                    end++;
                }
                fill(all, start, end, names, millis);
            }
        }
        return all;
    }

    /** Nothing fits between equal positions. */
    private static boolean isTie(Position[] all, int low, int high) {
        return low >= 0 && all[low].compareTo(all[high]) == 0;
    }

    private boolean isLong() {
        return levels.length > LEVELS_MAX / 2;
    }

    /** Gives a range one prefix, so that no concurrent insert splits it. Returns whether that is short enough. */
    private static boolean fill(Position[] all, int start, int end, List<String> names, long millis) {
        Position first = between(
                start > 0 ? all[start - 1] : null, end < all.length ? all[end] : null, millis, names.get(start));
        // Concurrent ranges may begin with the same element.
        long offset = STEP * Math.floorMod(names.subList(start, end).hashCode(), STEP);
        for (int i = start; i < end; i++) {
            all[i] = i == start ? first : first.with(first.levels.length, offset + i - start);
        }
        return first.levels.length < LEVELS_MAX;
    }

    /**
     * Returns a position between two different ones; null is an end of the list. Its last level is a 20-bit hash of the
     * name, which separates concurrent inserts into one gap.
     */
    static Position between(@Nullable Position low, @Nullable Position high, long millis, String name) {
        Position prefix;
        if (high == null) {
            // Without the clock, an append after a stale read would land in front, where a capped list evicts it.
            prefix = new Position(low == null ? millis : Math.max(low.at(0) + 1, millis));
        } else {
            prefix = low == null ? new Position(Math.min(high.at(0) - 1, -millis)) : low.towards(high);
        }
        return prefix.with(prefix.levels.length, (name.hashCode() * 0x9E3779B9) >>> 12);
    }

    /** The result stays between the two positions, whatever levels are appended to it. */
    private Position towards(Position high) {
        int level = mismatch(high);
        long gap = high.at(level) - at(level);
        if (gap > 1) {
            return with(level, at(level) + gap / 2);
        }
        // The longer one is probably the last insert. Stepping away from it keeps a series on one level.
        return high.levels.length > levels.length
                ? high.with(level + 1, high.at(level + 1) - STEP)
                : with(level + 1, at(level + 1) + STEP);
    }

    /** Returns a copy that ends with the given level. */
    private Position with(int level, long number) {
        long[] copy = Arrays.copyOf(levels, level + 1);
        copy[level] = number;
        return new Position(copy);
    }

    private long at(int level) {
        return level < levels.length ? levels[level] : 0;
    }

    private int mismatch(Position other) {
        int level = 0;
        while (level < Math.max(levels.length, other.levels.length) && at(level) == other.at(level)) {
            level++;
        }
        return level;
    }

    @Override
    public int compareTo(Position other) {
        int level = mismatch(other);
        return Long.compare(at(level), other.at(level));
    }

    @Override
    public String toString() {
        return Arrays.stream(levels)
                .mapToObj(number -> Long.toString(number, RADIX))
                .collect(Collectors.joining(".", PREFIX, ""));
    }
}
