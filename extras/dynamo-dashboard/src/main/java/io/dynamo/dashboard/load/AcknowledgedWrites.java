package io.dynamo.dashboard.load;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers which writes of the background workload were acknowledged, and which of them are nowhere to be found.
 *
 * <p>Thread: any.
 */
final class AcknowledgedWrites {

    /** How long a write may be missing from all its replicas while nothing is broken. By then every hint is delivered. */
    static final long MISSING_MILLIS_MAX = 60_000;

    private final Map<String, Set<Long>> writes = new LinkedHashMap<>();
    private final Map<Long, Long> missingSince = new TreeMap<>();

    synchronized void add(String key, long write) {
        writes.computeIfAbsent(key, ignored -> new TreeSet<>()).add(write);
    }

    /** Returns the keys, oldest first. */
    synchronized List<String> keys() {
        return new ArrayList<>(writes.keySet());
    }

    synchronized Set<Long> of(String key) {
        return new TreeSet<>(writes.getOrDefault(key, Set.of()));
    }

    /**
     * Takes what all replicas of a key together hold.
     *
     * @param due the writes that had been acknowledged when they were asked
     * @param found the writes that they hold, or have replaced by others that had seen them
     * @param millis the time
     * @return how many of them were found
     */
    synchronized int checked(Set<Long> due, Set<Long> found, long millis) {
        int count = 0;
        for (long write : due) {
            if (found.contains(write)) {
                missingSince.remove(write);
                count++;
            } else {
                missingSince.putIfAbsent(write, millis);
            }
        }
        return count;
    }

    /** Something is broken: what is missing may only be out of reach. What was lost before stays so. */
    synchronized void excuse(long millis) {
        missingSince.values().removeIf(since -> millis - since < MISSING_MILLIS_MAX);
    }

    /** Returns how many acknowledged writes are lost. */
    synchronized long lost(long millis) {
        return missingSince.values().stream()
                .filter(since -> millis - since >= MISSING_MILLIS_MAX)
                .count();
    }

    synchronized void forget(String key) {
        writes.remove(key);
    }
}
