package io.dynamo.dashboard.model;

import io.dynamo.api.Context;
import io.dynamo.api.LocalRecord;
import io.dynamo.api.NodeInspector.PlacedKey;
import io.dynamo.dashboard.backend.WatchedKeys;
import io.dynamo.dashboard.http.Json;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the histories of the keys that people look at.
 *
 * <p>Thread: any.
 */
public final class KeyHistories {

    /**
     * What is known of a key.
     *
     * @param key the key
     * @param versions its versions, oldest first; of an event only those that changed
     * @param heads the dots of the versions that were not replaced
     * @param holdings what each node stores of it
     */
    public record View(
            String key, List<Version> versions, List<String> heads, Map<String, KeyHistory.Holding> holdings) {}

    private final Journal journal;
    private final Function<byte[], String> text;
    private final Map<String, KeyHistory> keys = new LinkedHashMap<>();

    public KeyHistories(Journal journal, Function<byte[], String> text) {
        this.journal = journal;
        this.text = text;
    }

    private KeyHistory of(String key) {
        return keys.computeIfAbsent(key, ignored -> new KeyHistory(text));
    }

    /** Takes what a node stores of a key, and tells the pages. */
    synchronized void stored(String node, LocalRecord record) {
        KeyHistory history = of(record.key());
        List<Version> changed = history.stored(node, record);
        journal.append("key", new View(record.key(), changed, history.heads(), history.holdings()));
    }

    /**
     * Forgets what the former owners of keys store: those that are down, or have left the cluster, tell nothing.
     *
     * @param places tells where keys lie now
     */
    public void ownersChanged(Function<List<String>, List<PlacedKey>> places) {
        List<String> all = all();
        // Not under the lock: the answer of a node in another process comes after its events, which need it.
        Iterator<PlacedKey> place = places.apply(all).iterator();
        all.forEach(key -> ownersChanged(key, place.next()));
    }

    private synchronized List<String> all() {
        return List.copyOf(keys.keySet());
    }

    private synchronized void ownersChanged(String key, PlacedKey place) {
        KeyHistory history = of(key);
        if (history.ownersChanged(place.preferenceList().subList(0, place.n()))) {
            journal.append("key", new View(key, List.of(), history.heads(), history.holdings()));
        }
    }

    /** Takes a write of the dashboard; the version is complete once a node has told of it. Cancel it to wait no more. */
    public synchronized CompletableFuture<Version> written(
            String key, String coordinator, @Nullable String value, Context given, Context got) {
        KeyHistory history = of(key);
        CompletableFuture<Version> version = history.written(coordinator, value, given.toToken(), got.toToken());
        if (version.isDone()) {
            journal.append("key", new View(key, List.of(version.join()), history.heads(), history.holdings()));
        }
        return version;
    }

    /** Returns the versions that a read has found, and remembers that its context stands for them. */
    public synchronized List<Version> found(String key, List<String> siblings, Context context) {
        KeyHistory history = of(key);
        List<String> heads = history.heads();
        List<Version> found = new ArrayList<>();
        for (String sibling : siblings) {
            var value = Json.value(sibling);
            history.versions().stream()
                    .filter(version -> Objects.equals(version.value(), value) && !found.contains(version))
                    .reduce((a, b) -> heads.contains(a.dot()) && !heads.contains(b.dot()) ? a : b)
                    .ifPresent(found::add);
        }
        history.remember(context.toToken(), found.stream().map(Version::dot).toList());
        return found;
    }

    /** Returns what is known of a key; empty if it is nothing. */
    public synchronized Optional<View> view(String key) {
        return Optional.ofNullable(keys.get(key))
                .filter(history -> !history.versions().isEmpty())
                .map(history -> new View(key, history.versions(), history.heads(), history.holdings()));
    }

    synchronized boolean isWatched(String key) {
        return keys.containsKey(key);
    }

    /** Takes a key in, so that its events are passed on from now on. The same keys stay as in {@link WatchedKeys}. */
    public synchronized void watch(String key) {
        KeyHistory known = keys.remove(key);
        keys.put(key, known == null ? new KeyHistory(text) : known);
        if (keys.size() > WatchedKeys.KEYS_MAX) {
            keys.remove(keys.keySet().iterator().next());
        }
    }
}
