package io.dynamo.json.internal.mapping;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes an update that adds elements at one end of a list and drops elements at the other (ADR 0068). If an added
 * element equals a dropped one, a diff finds a move instead, and two concurrent moves of an element count once.
 */
final class CappedList {
    /** Bounds the search, which compares the lists once for each number of added elements. */
    private static final int ADDED_MAX = 256;

    private CappedList() {}

    /**
     * Returns the old index of each wanted element, and -1 for an added one. Returns null if the update has another
     * form, or if most of the new list would count as added.
     *
     * @param isMoved whether the wanted element with this index is known to come from the old list
     */
    static int @Nullable [] match(List<String> old, List<String> wanted, IntPredicate isMoved) {
        int size = wanted.size();
        for (int added = Math.max(1, size - old.size()); added <= Math.min(size / 2, ADDED_MAX); added++) {
            int kept = size - added;
            int dropped = old.size() - kept;
            if (old.subList(dropped, old.size()).equals(wanted.subList(0, kept))
                    && IntStream.range(kept, size).noneMatch(isMoved)) {
                return shifted(size, dropped, old.size());
            }
            if (old.subList(0, kept).equals(wanted.subList(added, size))
                    && IntStream.range(0, added).noneMatch(isMoved)) {
                return shifted(size, -added, old.size());
            }
        }
        return null;
    }

    private static int[] shifted(int size, int offset, int oldSize) {
        int[] oldIndexes = new int[size];
        Arrays.setAll(oldIndexes, i -> i + offset >= 0 && i + offset < oldSize ? i + offset : -1);
        return oldIndexes;
    }
}
