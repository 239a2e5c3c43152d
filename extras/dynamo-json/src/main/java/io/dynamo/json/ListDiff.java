package io.dynamo.json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the longest common subsequence of two lists (Hunt and Szymanski, 1977). */
final class ListDiff {
    /** How many equal elements on either side are tried. Without a limit, a list of booleans takes quadratic time. */
    private static final int BAND = 16;

    private record Match(int from, int to, @Nullable Match previous) {}

    private ListDiff() {}

    /**
     * Returns the old index of each wanted element; -1 if it is new or has moved. Of equal elements, it matches the
     * last old ones with the first wanted ones, as a queue does.
     */
    static int[] match(List<String> old, List<String> wanted) {
        boolean isAppend = old.equals(wanted.subList(0, Math.min(old.size(), wanted.size())));
        int[] sources = new int[wanted.size()];
        Arrays.setAll(sources, to -> isAppend && to < old.size() ? to : -1);
        for (Match match = isAppend ? null : longest(old, wanted); match != null; match = match.previous) {
            sources[match.to] = match.from;
        }
        return sources;
    }

    private static @Nullable Match longest(List<String> old, List<String> wanted) {
        Map<String, List<Integer>> places = new HashMap<>();
        for (int to = 0; to < wanted.size(); to++) {
            places.computeIfAbsent(wanted.get(to), same -> new ArrayList<>(1)).add(to);
        }
        Map<String, Integer> counts = new HashMap<>();
        // The best subsequence of length n is chains[n], and ends at the wanted index ends[n - 1].
        Match[] chains = new Match[wanted.size() + 1];
        int[] ends = new int[wanted.size()];
        int length = 0;
        for (int from = 0; from < old.size(); from++) {
            List<Integer> equal = places.getOrDefault(old.get(from), List.of());
            int nth = Math.min(equal.size(), counts.merge(old.get(from), 1, Integer::sum));
            for (int i = Math.min(equal.size(), nth + BAND) - 1; i >= Math.max(0, nth - BAND); i--) {
                int found = Arrays.binarySearch(ends, 0, length, equal.get(i));
                int at = found < 0 ? -found - 1 : found;
                ends[at] = equal.get(i);
                chains[at + 1] = new Match(from, ends[at], chains[at]);
                length = Math.max(length, at + 1);
            }
        }
        return chains[length];
    }
}
