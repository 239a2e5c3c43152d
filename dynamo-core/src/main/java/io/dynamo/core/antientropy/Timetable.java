package io.dynamo.core.antientropy;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The time of the next exchange of each partition with each other owner. Ordered by time, as a lane may have a hundred
 * thousand such pairs and asks for the next one before each exchange.
 */
final class Timetable {

    private static final Comparator<Pair> BY_NAME =
            Comparator.comparingInt(Pair::partition).thenComparing(Pair::peer);
    private static final Comparator<Entry> BY_TIME = (one, other) -> Long.signum(one.nanos - other.nanos);

    private final Map<Pair, Entry> byPair = new TreeMap<>(BY_NAME);
    private final NavigableSet<Entry> byTime = new TreeSet<>(BY_TIME.thenComparing(Entry::pair, BY_NAME));

    /** A partition, and the id of another owner. */
    record Pair(int partition, String peer) {}

    private record Entry(Pair pair, long nanos) {}

    /** Sets the time of a pair. */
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

    /** Returns the time of a pair, or {@code otherNanos} if it has none. */
    long nanosOr(Pair pair, long otherNanos) {
        Entry entry = byPair.get(pair);
        return entry == null ? otherNanos : entry.nanos;
    }

    boolean isEmpty() {
        return byTime.isEmpty();
    }

    /** Returns the earliest time; the timetable must not be empty. */
    long firstNanos() {
        return byTime.first().nanos;
    }

    /**
     * Returns the pair that has been due longest and can compare now; null if there is none.
     *
     * @param delayNanos how long to postpone earlier pairs that cannot compare; positive
     */
    @Nullable
    Pair due(long nowNanos, Predicate<Pair> canCompare, long delayNanos) {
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
