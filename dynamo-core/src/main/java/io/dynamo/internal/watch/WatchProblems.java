package io.dynamo.internal.watch;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts the watches that have a problem, and logs when a problem begins and ends. The watches of one key have the same
 * name, so only the first to fail and the last to recover are logged. Thread-safe.
 */
final class WatchProblems {
    private final Consumer<String> log;
    private final Map<String, Integer> countByName = new HashMap<>();

    WatchProblems(Consumer<String> log) {
        this.log = log;
    }

    synchronized void begin(String name, RuntimeException problem) {
        if (countByName.merge(name, 1, Integer::sum) == 1) {
            log.accept(name + " cannot deliver the current value, and keeps retrying: " + problem);
        }
    }

    synchronized void end(String name, boolean isClosed) {
        if (countByName.computeIfPresent(name, (same, count) -> count == 1 ? null : count - 1) == null) {
            log.accept(name + (isClosed ? " was closed before it recovered" : " has recovered"));
        }
    }

    synchronized int count() {
        return countByName.values().stream().mapToInt(Integer::intValue).sum();
    }
}
