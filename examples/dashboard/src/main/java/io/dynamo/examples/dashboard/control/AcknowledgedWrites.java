package io.dynamo.examples.dashboard.control;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the acknowledged writes of the background workload, and which of them are missing.
 *
 * <p>Thread-safe.
 */
final class AcknowledgedWrites {

    /** How long a write may be missing from all replicas of a healthy cluster. By then every hint is delivered. */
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
     * Records the result of reading a key from all its replicas.
     *
     * @param due the writes that were acknowledged before the read
     * @param found the writes that the replicas store, or have replaced with successors
     * @return how many of the due writes were found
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

    /** Restarts the clock of missing writes, because a fault may hide them. Lost writes stay lost. */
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
