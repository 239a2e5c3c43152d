package io.dynamo.dashboard.model;

import io.dynamo.api.Context;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.ShownRead;
import io.dynamo.dashboard.backend.WatchedKeys;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link KeyHistory} for each watched key, which is a key whose changes the nodes report. Thread-safe.
 *
 * <p>Only the demo keeps old values. For a real cluster, a value is discarded as soon as no read can return it, and
 * events carry no values, because the {@link Journal} replays them to any client.
 */
public final class KeyHistories {

    /**
     * The history of a key.
     *
     * @param versions its versions, oldest first; in an event, only the changed ones
     * @param heads the ids of the current versions, which no write has replaced
     * @param holdings the versions that each node stores
     */
    public record View(
            String key, List<Version> versions, List<String> heads, Map<String, KeyHistory.Holding> holdings) {

        /** Returns a copy whose mergeable versions show their part of what a read has returned. */
        public View within(ShownRead read) {
            return new View(
                    key, versions.stream().map(version -> version.within(read)).toList(), heads, holdings);
        }

        public boolean hasValue() {
            return versions.stream().anyMatch(version -> version.text() != null);
        }
    }

    /** The memory limit of all histories together, in characters of at most two bytes. */
    static final long CHARS_MAX = 2_000_000;

    private final Journal journal;
    private final NodeIds ids;
    private final int keysMax;
    private final boolean keepsOldValues;
    private final InstantSource clock;
    private final Function<byte[], String> valueToText;
    private final Map<String, KeyHistory> keys = new LinkedHashMap<>();
    private final Map<String, Long> charsByKey = new HashMap<>();

    /** Keeps at most {@code keysMax} histories, which is the number of keys that the nodes can watch. */
    public KeyHistories(
            Journal journal,
            NodeIds ids,
            Function<byte[], String> text,
            int keysMax,
            boolean keepsOldValues,
            InstantSource clock) {
        this.ids = ids;
        this.keepsOldValues = keepsOldValues;
        this.clock = clock;
        this.keysMax = keysMax;
        this.journal = journal;
        this.valueToText = text;
    }

    private KeyHistory historyOf(String key) {
        return keys.computeIfAbsent(key, ignored -> new KeyHistory(ids, valueToText));
    }

    /** Records what a node stores for a key, and publishes the change. */
    synchronized void recordCopy(String node, LocalRecord record, Predicate<String> isReachable) {
        KeyHistory history = historyOf(record.key());
        if (!keepsOldValues) {
            history.forgetIfVanished(node, record, isReachable);
        }
        List<Version> changed = new ArrayList<>(history.recordCopy(node, record));
        if (!keepsOldValues) {
            changed.addAll(history.restoreValues(record, clock.millis()));
        }
        publish(record.key(), changed);
    }

    /** Publishes a change of a key, after discarding the values that it has made unreadable. */
    private void publish(String key, List<Version> changed) {
        KeyHistory history = historyOf(key);
        Map<String, Version> latest = new LinkedHashMap<>();
        Stream.concat(changed.stream(), discardUnreadableValues(history).stream())
                .forEach(version -> latest.put(version.id(), keepsOldValues ? version : version.withoutText()));
        keepWithinLimit(key);
        journal.append("key", new View(key, List.copyOf(latest.values()), history.heads(), history.holdings()));
    }

    private List<Version> discardUnreadableValues(KeyHistory history) {
        return keepsOldValues ? List.of() : history.discardUnreadableValues(clock.millis());
    }

    /** Discards the values that have expired, and publishes that. Nodes emit no event at the moment of expiry. */
    public synchronized void discardExpiredValues() {
        watchedKeys().forEach(this::discardExpiredValues);
    }

    private void discardExpiredValues(String key) {
        List<Version> expired = keys.containsKey(key) ? discardUnreadableValues(historyOf(key)) : List.of();
        if (!expired.isEmpty()) {
            publish(key, expired);
        }
    }

    /**
     * Forgets the copies on nodes that are no longer among a key's N replicas. A node that is down or has left emits no
     * event when it loses a key. {@code places} returns the current preference lists of keys.
     */
    public void forgetFormerPrimaries(Function<List<String>, List<PlacedKey>> places) {
        List<String> all = watchedKeys();
        // Query without the lock: a remote node responds only after its earlier events, whose handlers need the lock.
        Iterator<PlacedKey> place = places.apply(all).iterator();
        all.forEach(key -> forgetFormerPrimaries(key, place.next()));
    }

    private synchronized List<String> watchedKeys() {
        return List.copyOf(keys.keySet());
    }

    private synchronized void forgetFormerPrimaries(String key, PlacedKey place) {
        KeyHistory history = historyOf(key);
        if (history.forgetFormerPrimaries(place.preferenceList().subList(0, place.n()))) {
            publish(key, List.of());
        }
    }

    /**
     * Records a write of the dashboard. The future completes when a node reports the version; cancel it to stop
     * waiting.
     */
    public synchronized CompletableFuture<Version> recordWrite(
            String key, String coordinator, @Nullable String value, Context requestContext, Context responseContext) {
        KeyHistory history = historyOf(key);
        CompletableFuture<Version> version =
                history.recordWrite(coordinator, value, requestContext.toToken(), responseContext.toToken());
        if (version.isDone()) {
            publish(key, List.of(version.join()));
        }
        return version;
    }

    /** Returns the versions that a read has found, and remembers that its context stands for them. */
    public synchronized List<Version> recordRead(String key, List<String> siblings, Context context) {
        KeyHistory history = historyOf(key);
        List<String> heads = history.heads();
        // A read returns only values. Match each to the newest version with that value, preferring a current version.
        List<Version> found = new ArrayList<>();
        for (String sibling : siblings) {
            history.versions().stream()
                    .filter(version -> sibling.equals(version.text()) && !found.contains(version))
                    .reduce((older, newer) -> heads.contains(older.id()) && !heads.contains(newer.id()) ? older : newer)
                    .ifPresent(found::add);
        }
        history.rememberContext(
                context.toToken(), found.stream().map(Version::id).toList());
        keepWithinLimit(key);
        return found;
    }

    /** Updates the size of a key's history, and shrinks the largest histories until all fit within the limit. */
    private void keepWithinLimit(String key) {
        charsByKey.put(key, historyOf(key).estimatedChars());
        while (charsByKey.values().stream().mapToLong(Long::longValue).sum() > CHARS_MAX) {
            String largest = Collections.max(charsByKey.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            historyOf(largest).shrink();
            charsByKey.put(largest, historyOf(largest).estimatedChars());
        }
    }

    /** Returns the history of a key; empty if no version is known. */
    public synchronized Optional<View> view(String key) {
        discardExpiredValues(key);
        return Optional.ofNullable(keys.get(key))
                .filter(history -> !history.versions().isEmpty())
                .map(history -> new View(key, history.versions(), history.heads(), history.holdings()));
    }

    synchronized boolean isWatched(String key) {
        return keys.containsKey(key);
    }

    /** Starts to record the events of a key. Evicts the least recently used key, as {@link WatchedKeys} does. */
    public synchronized void watch(String key) {
        KeyHistory known = keys.remove(key);
        keys.put(key, known == null ? new KeyHistory(ids, valueToText) : known);
        if (keys.size() > keysMax) {
            String oldest = keys.keySet().iterator().next();
            keys.remove(oldest);
            charsByKey.remove(oldest);
        }
    }
}
