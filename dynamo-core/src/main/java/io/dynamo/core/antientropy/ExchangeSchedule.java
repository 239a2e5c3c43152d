package io.dynamo.core.antientropy;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores when each partition is next compared with each of its other primary replicas. The entries are also ordered by
 * time, because there may be a hundred thousand of them, and the earliest is looked up before each comparison.
 */
final class ExchangeSchedule {

    private static final Comparator<Pair> BY_NAME =
            Comparator.comparingInt(Pair::partition).thenComparing(Pair::peer);
    private static final Comparator<Entry> BY_TIME = (one, other) -> Long.signum(one.nanos - other.nanos);

    private final Map<Pair, Entry> byPair = new TreeMap<>(BY_NAME);
    private final NavigableSet<Entry> byTime = new TreeSet<>(BY_TIME.thenComparing(Entry::pair, BY_NAME));

    /** A partition, and the id of another primary. */
    record Pair(int partition, String peer) {}

    private record Entry(Pair pair, long nanos) {}

    void put(Pair pair, long nanos) {
        remove(pair);
        Entry entry = new Entry(pair, nanos);
        byPair.put(pair, entry);
        byTime.add(entry);
    }

    void remove(Pair pair) {
        Entry entry = byPair.remove(pair);
        if (entry != null) {
            byTime.remove(entry);
        }
    }

    /** Returns the time of a pair, or {@code defaultNanos} if it has none. */
    long nanosOrDefault(Pair pair, long defaultNanos) {
        Entry entry = byPair.get(pair);
        return entry == null ? defaultNanos : entry.nanos;
    }

    boolean isEmpty() {
        return byTime.isEmpty();
    }

    /** Returns the earliest time; the schedule must not be empty. */
    long firstNanos() {
        return byTime.first().nanos;
    }

    /**
     * Returns the pair that has been due longest and passes {@code canCompare}; null if there is none.
     *
     * @param delayNanos how long to postpone the due pairs that fail the test; positive
     */
    @Nullable
    Pair findDueOrPostpone(long nowNanos, Predicate<Pair> canCompare, long delayNanos) {
        while (!isEmpty() && firstNanos() - nowNanos <= 0) {
            Pair first = byTime.first().pair;
            if (canCompare.test(first)) {
                return first;
            }
            put(first, nowNanos + delayNanos);
        }
        return null;
    }
}
