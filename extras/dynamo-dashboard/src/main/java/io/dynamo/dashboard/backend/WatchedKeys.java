package io.dynamo.dashboard.backend;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The keys of which the nodes tell what they store: those that people looked at last, as each takes memory on every node.
 *
 * <p>Thread: any.
 */
public final class WatchedKeys {

    public static final int KEYS_MAX = 1_000;

    private final Set<String> keys = new LinkedHashSet<>();

    /**
     * Adds a key, or notes that somebody looks at it again.
     *
     * @param key the key
     * @param watch takes the key if it is new
     * @param unwatch takes the key that has to go for it, if there is one
     */
    public void add(String key, Consumer<String> watch, Consumer<String> unwatch) {
        List<String> gone;
        synchronized (this) {
            boolean isKnown = keys.remove(key);
            keys.add(key);
            if (isKnown) {
                return;
            }
            gone = keys.stream().limit(Math.max(0, keys.size() - KEYS_MAX)).toList();
            gone.forEach(keys::remove);
        }
        watch.accept(key);
        gone.forEach(unwatch);
    }

    public synchronized List<String> all() {
        return List.copyOf(keys);
    }
}
