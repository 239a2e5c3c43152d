package io.dynamo.json.internal.mapping;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the longest common subsequence of two lists (Hunt and Szymanski, 1977). */
final class ListDiff {
    /** The nth copy of a value is compared only with copies n ± BAND, so duplicates do not take quadratic time. */
    private static final int BAND = 16;

    /** A pair of equal elements, by old and new index, linked to the previous pair of its subsequence. */
    private record Match(int from, int to, @Nullable Match previous) {}

    private ListDiff() {}

    /**
     * Returns the old index of each wanted element; -1 if it is new or has moved. Among equal elements, the last old
     * ones are matched with the first wanted ones, as if the list were a queue that drops its head.
     *
     * @param distinct the wanted elements as a set
     */
    static int[] match(List<String> old, List<String> wanted, Set<String> distinct) {
        int[] sources = new int[wanted.size()];
        Arrays.fill(sources, -1);
        if (old.equals(wanted.subList(0, Math.min(old.size(), wanted.size())))) {
            Arrays.setAll(sources, to -> to < old.size() ? to : -1);
        } else if (distinct.size() < wanted.size() || !matchInOrder(old, wanted, distinct, sources)) {
            Arrays.fill(sources, -1);
            for (Match match = longest(old, wanted); match != null; match = match.previous) {
                sources[match.to] = match.from;
            }
        }
        return sources;
    }

    /** Matches a list without duplicates in one pass. Returns false if an element has moved. */
    private static boolean matchInOrder(List<String> old, List<String> wanted, Set<String> distinct, int[] sources) {
        int to = 0;
        for (int from = 0; from < old.size(); from++) {
            String element = old.get(from);
            if ((to < wanted.size() && element.equals(wanted.get(to))) || distinct.contains(element)) {
                while (to < wanted.size() && !element.equals(wanted.get(to))) {
                    to++;
                }
                if (to == wanted.size()) {
                    return false;
                }
                sources[to++] = from;
            }
        }
        return true;
    }

    /** Returns the last match of the longest common subsequence; null if the lists have nothing in common. */
    private static @Nullable Match longest(List<String> old, List<String> wanted) {
        Map<String, List<Integer>> wantedIndexes = new HashMap<>();
        for (int to = 0; to < wanted.size(); to++) {
            wantedIndexes
                    .computeIfAbsent(wanted.get(to), same -> new ArrayList<>(1))
                    .add(to);
        }
        Map<String, Integer> counts = new HashMap<>();
        // Of the common subsequences of length n found so far, chains[n] is the one that ends at the lowest wanted
        // index, and ends[n - 1] is that index. Each new match extends the longest chain that ends before it.
        Match[] chains = new Match[wanted.size() + 1];
        int[] ends = new int[wanted.size()];
        int length = 0;
        for (int from = 0; from < old.size(); from++) {
            List<Integer> candidates = wantedIndexes.getOrDefault(old.get(from), List.of());
            int nth = Math.min(candidates.size(), counts.merge(old.get(from), 1, Integer::sum));
            for (int i = Math.min(candidates.size(), nth + BAND) - 1; i >= Math.max(0, nth - BAND); i--) {
                int found = Arrays.binarySearch(ends, 0, length, candidates.get(i));
                int prefixLength = found < 0 ? -found - 1 : found;
                ends[prefixLength] = candidates.get(i);
                chains[prefixLength + 1] = new Match(from, ends[prefixLength], chains[prefixLength]);
                length = Math.max(length, prefixLength + 1);
            }
        }
        return chains[length];
    }
}
