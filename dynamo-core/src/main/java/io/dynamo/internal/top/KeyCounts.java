package io.dynamo.internal.top;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the busiest keys of one member or of several. No count is too high.
 *
 * @param keys the keys, with the busiest first
 * @param total the reads and writes of all keys, whether they are listed or not
 * @param missedMax the most calls that any key, listed or not, may have had beyond its count; 0 if the counts are exact
 */
public record KeyCounts(List<Count> keys, long total, long missedMax) {

    private static final Comparator<Count> BUSIEST_FIRST = Comparator.comparingLong(Count::calls)
            .reversed()
            .thenComparing(count -> count.key().store())
            .thenComparing(count -> count.key().text());

    public KeyCounts {
        keys = keys.stream().sorted(BUSIEST_FIRST).toList();
    }

    /**
     * A key of a store.
     *
     * @param text the key, or the beginning of a long one
     * @param hash a hash of the whole key if {@code text} is only its beginning; otherwise 0
     */
    public record Key(String store, String text, long hash) {
        public boolean isShortened() {
            return hash != 0;
        }
    }

    /** The calls of a key. */
    public record Count(Key key, long reads, long writes) {
        public long calls() {
            return reads + writes;
        }

        private Count plus(Count other) {
            return new Count(key, reads + other.reads, writes + other.writes);
        }
    }

    /** Adds up the counts of several members. */
    public static KeyCounts sum(Collection<KeyCounts> members) {
        Map<Key, Count> sums = new LinkedHashMap<>();
        members.forEach(member -> member.keys.forEach(count -> sums.merge(count.key(), count, Count::plus)));
        return new KeyCounts(
                List.copyOf(sums.values()),
                members.stream().mapToLong(KeyCounts::total).sum(),
                members.stream().mapToLong(KeyCounts::missedMax).sum());
    }
}
