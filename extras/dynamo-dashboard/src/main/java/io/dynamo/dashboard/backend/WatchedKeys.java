package io.dynamo.dashboard.backend;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The keys for which nodes emit events. Only the most recently used are kept, because each costs memory on every node.
 * Thread-safe.
 */
public final class WatchedKeys {

    public static final int KEYS_MAX = 1_000;

    private final Set<String> keys = new LinkedHashSet<>();
    private final int max;

    public WatchedKeys() {
        this(KEYS_MAX);
    }

    WatchedKeys(int max) {
        this.max = max;
    }

    /**
     * Adds a key, or marks it as recently used.
     *
     * @param watch called with the key if it is new
     * @param unwatch called with the evicted key, if any
     */
    public void add(String key, Consumer<String> watch, Consumer<String> unwatch) {
        List<String> evicted;
        synchronized (this) {
            boolean isKnown = keys.remove(key);
            keys.add(key);
            if (isKnown) {
                return;
            }
            evicted = keys.stream().limit(Math.max(0, keys.size() - max)).toList();
            evicted.forEach(keys::remove);
        }
        watch.accept(key);
        evicted.forEach(unwatch);
    }

    public synchronized List<String> all() {
        return List.copyOf(keys);
    }
}
