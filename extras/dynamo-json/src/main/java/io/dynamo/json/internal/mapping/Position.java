package io.dynamo.json.internal.mapping;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders the elements of a list as a fractional index, so that an insert need not renumber its neighbours (ADR 0068).
 *
 * <p>A position is a sequence of signed numbers, called <em>levels</em>, which are compared from the left. A missing
 * level counts as 0. Adding a level makes room between two positions: 5.1024 lies between 5 and 6. Elements are never
 * renumbered, because a concurrent insert would lose its neighbours. So inserts into ever smaller gaps lengthen the
 * positions there.
 */
final class Position implements Comparable<Position> {
    private static final String PREFIX = "@";

    private static final int TYPICAL_CHARS = 24;
    private static final int RADIX = 36;
    private static final long STEP = 1_024;
    /** From this level on, inserts evidently keep splitting one gap, so each new level gets much more room. */
    private static final int DEEP_LEVEL = 4;

    private static final long DEEP_STEP = 1L << 36;
    private static final int HASH_BITS = 20;
    /** The part of a gap that an insert uses up if the next one will probably be on its other side. */
    private static final int GAP_DIVISOR = 64;

    private final long[] levels;

    Position(long... levels) {
        this.levels = levels;
    }

    /** Parses the result of {@link #toString}. Any other text, such as that of a set element, yields position 0. */
    static Position parse(@Nullable String text) {
        if (text == null || !text.startsWith(PREFIX)) {
            return new Position();
        }
        long[] levels = new long[text.length() / 2];
        int count = 0;
        try {
            for (int start = 1; start < text.length() && count < levels.length; count++) {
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

    /**
     * Returns a position for each element of a list. An existing position changes only if another equals it.
     *
     * @param kept the current positions in list order; null for an element that needs a new one
     * @param names the names of the elements, whose hashes separate concurrent inserts
     */
    static Position[] assign(List<@Nullable Position> kept, List<String> names, long millis) {
        Position[] all = kept.toArray(new Position[0]);
        for (int start = 0, end; start < all.length; start = end + 1) {
            end = start; // [start, end) becomes the next run of elements that need a position
            while (end < all.length && (all[end] == null || (end > start && isTie(all, start - 1, end)))) {
                end++;
            }
            if (end > start) {
                fill(all, start, end, names, millis);
            }
        }
        return all;
    }

    /** Returns whether two elements have equal positions, between which nothing can be inserted. */
    private static boolean isTie(Position[] all, int low, int high) {
        return low >= 0 && all[low].compareTo(all[high]) == 0;
    }

    /** Positions a run under one prefix, so no concurrent insert splits it. */
    private static void fill(Position[] all, int start, int end, List<String> names, long millis) {
        Position first = between(
                start > 0 ? all[start - 1] : null, end < all.length ? all[end] : null, millis, names.get(start));
        // Two concurrent runs with the same first element get the same prefix. This offset keeps them from mixing.
        long offset = STEP * Math.floorMod(names.subList(start, end).hashCode(), STEP);
        for (int i = start; i < end; i++) {
            all[i] = i == start ? first : first.with(first.levels.length, offset + i - start);
        }
    }

    /**
     * Returns a position between two different ones; null is an end of the list. Its last level is a 20-bit hash of the
     * name, which separates concurrent inserts into one gap.
     */
    static Position between(@Nullable Position low, @Nullable Position high, long millis, String name) {
        Position prefix;
        if (high == null) {
            // An append uses the clock, so it sorts last even if its writer has missed earlier appends. Otherwise a
            // list that keeps only its last elements could drop the newest one.
            prefix = new Position(low == null ? millis : Math.max(low.at(0) + 1, millis));
        } else {
            prefix = low == null ? new Position(Math.min(high.at(0) - 1, -millis)) : low.prefixTowards(high);
        }
        int hash = (name.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - HASH_BITS); // Fibonacci hashing
        long serial = low != null && high != null && prefix.levels.length > DEEP_LEVEL
                ? Math.max(low.serial(), high.serial()) + 1
                : 0;
        return prefix.with(prefix.levels.length, serial << HASH_BITS | hash);
    }

    /** Returns how many inserts at deep levels have led to this position. The number precedes the hash. */
    private long serial() {
        return levels.length > DEEP_LEVEL ? levels[levels.length - 1] >> HASH_BITS : 0;
    }

    /** Returns a prefix that lies between this position and {@code high}, whatever levels are appended to it. */
    private Position prefixTowards(Position high) {
        int level = firstDifferingLevel(high);
        long gap = high.at(level) - at(level);
        if (gap > GAP_DIVISOR && Math.abs(high.serial() - serial()) == 1) {
            // Inserts that always fall between the last two, as in the middle of a list, alternate between the sides.
            return with(
                    level,
                    high.serial() > serial() ? at(level) + gap / GAP_DIVISOR : high.at(level) - gap / GAP_DIVISOR);
        }
        if (gap > 1) {
            return with(level, at(level) + gap / 2);
        }
        // No number is free at this level, so add one. Stay close to the longer position, which is probably the latest
        // insert. That leaves room on this level for a series of further inserts.
        long step = level < DEEP_LEVEL ? STEP : DEEP_STEP;
        return high.levels.length > levels.length
                ? high.with(level + 1, high.at(level + 1) - step)
                : with(level + 1, at(level + 1) + step);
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

    private int firstDifferingLevel(Position other) {
        int level = 0;
        while (level < Math.max(levels.length, other.levels.length) && at(level) == other.at(level)) {
            level++;
        }
        return level;
    }

    @Override
    public int compareTo(Position other) {
        int level = firstDifferingLevel(other);
        return Long.compare(at(level), other.at(level));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(TYPICAL_CHARS).append(PREFIX);
        for (int i = 0; i < levels.length; i++) {
            text.append(i == 0 ? "" : ".").append(Long.toString(levels[i], RADIX));
        }
        return text.toString();
    }
}
