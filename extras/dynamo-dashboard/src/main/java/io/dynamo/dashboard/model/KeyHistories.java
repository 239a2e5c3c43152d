package io.dynamo.dashboard.model;

import io.dynamo.api.Context;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.dashboard.backend.WatchedKeys;
import io.dynamo.dashboard.http.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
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
 * Keeps the histories of the watched keys.
 *
 * <p>Thread-safe.
 */
public final class KeyHistories {

    /**
     * The history of a key.
     *
     * @param versions its versions, oldest first; in an event, only the changed ones
     * @param heads the dots of the versions that were not replaced
     * @param holdings the versions that each node stores
     */
    public record View(
            String key, List<Version> versions, List<String> heads, Map<String, KeyHistory.Holding> holdings) {}

    /** The limit of all histories together; a character takes two bytes at most. */
    static final long CHARS_MAX = 2_000_000;

    private final Journal journal;
    private final int keysMax;
    private final Function<byte[], String> text;
    private final Map<String, KeyHistory> keys = new LinkedHashMap<>();
    private final Map<String, Long> chars = new HashMap<>();

    /** {@code keysMax} is the number of keys that the nodes watch: any further history would go stale. */
    public KeyHistories(Journal journal, Function<byte[], String> text, int keysMax) {
        this.keysMax = keysMax;
        this.journal = journal;
        this.text = text;
    }

    private KeyHistory of(String key) {
        return keys.computeIfAbsent(key, ignored -> new KeyHistory(text));
    }

    /** Records what a node stores for a key, and publishes the change. */
    synchronized void stored(String node, LocalRecord record) {
        KeyHistory history = of(record.key());
        List<Version> changed = history.stored(node, record);
        keepWithinLimit(record.key());
        journal.append("key", new View(record.key(), changed, history.heads(), history.holdings()));
    }

    /**
     * Forgets the copies of former owners, because nodes that are down or have left emit no events.
     *
     * @param places returns the current placement of keys
     */
    public void ownersChanged(Function<List<String>, List<PlacedKey>> places) {
        List<String> all = all();
        // Outside the lock: a node in another process answers only after its events, and those need the lock.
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

    /**
     * Records a write of the dashboard. The future completes when a node reports the version; cancel it to stop
     * waiting.
     */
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
            String value = Json.normalized(sibling);
            history.versions().stream()
                    .filter(version -> Objects.equals(version.value(), value) && !found.contains(version))
                    .reduce((a, b) -> heads.contains(a.id()) && !heads.contains(b.id()) ? a : b)
                    .ifPresent(found::add);
        }
        history.remember(context.toToken(), found.stream().map(Version::id).toList());
        keepWithinLimit(key);
        return found;
    }

    /** Shrinks the largest histories, after that of a key has grown. */
    private void keepWithinLimit(String key) {
        chars.put(key, of(key).chars());
        while (chars.values().stream().mapToLong(Long::longValue).sum() > CHARS_MAX) {
            String largest = Collections.max(chars.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            of(largest).shrink();
            chars.put(largest, of(largest).chars());
        }
    }

    /** Returns the history of a key; empty if no version is known. */
    public synchronized Optional<View> view(String key) {
        return Optional.ofNullable(keys.get(key))
                .filter(history -> !history.versions().isEmpty())
                .map(history -> new View(key, history.versions(), history.heads(), history.holdings()));
    }

    synchronized boolean isWatched(String key) {
        return keys.containsKey(key);
    }

    /** Starts to record the events of a key. Evicts no key that {@link WatchedKeys} still has. */
    public synchronized void watch(String key) {
        KeyHistory known = keys.remove(key);
        keys.put(key, known == null ? new KeyHistory(text) : known);
        if (keys.size() > keysMax) {
            String oldest = keys.keySet().iterator().next();
            keys.remove(oldest);
            chars.remove(oldest);
        }
    }
}
