package io.dynamo.json;

import io.dynamo.api.Dynamo;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.document.Document;
import io.dynamo.internal.observe.Calls;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.json.internal.mapping.CounterRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A store of distributed counters, one per key. The counters are CRDTs: each acknowledged increment is counted exactly
 * once, even if increments are concurrent. Increments commute, so unlike the updates of {@link Records}, they take no
 * turns with those of other nodes and clients.
 *
 * <p>Counters are stored as {@link Records} with the single field {@code @Sum long count}, and have the same limits and
 * exceptions. Reading or incrementing a key that holds another kind of record throws {@link IllegalStateException}.
 */
public final class Counters {
    record Counter(@Sum long count) implements CounterRecord {}

    private static final int SAMPLE_KEYS = 16;
    // The stores that open() has found to hold no other records, so that each store is sampled only once.
    private static final Set<Store<Document>> CHECKED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Records<Counter> records;
    private final Calls calls;

    private Counters(Records<Counter> records) {
        this.records = records.forCounters();
        this.calls = records.calls;
    }

    /**
     * Opens a store of counters. If the cluster is reachable, the first call samples a few keys to verify that they
     * hold counters. If a request fails or times out, the check is skipped and the store opens anyway.
     *
     * @throws IllegalArgumentException if the store holds other records, or has the mode {@code lww}
     */
    public static Counters open(Dynamo dynamo, String name) {
        Counters counters = new Counters(Records.open(dynamo, name, new Counter(0)));
        Store<Document> store = dynamo.store(name, Document.CODEC, Document.RECONCILER);
        if (!CHECKED.contains(store)) {
            List<String> fields = sampleOtherFields(TypedStore.of(store));
            if (!fields.isEmpty()) {
                throw new IllegalArgumentException("store " + name + " holds records with the fields " + fields
                        + ", not counters: give the counters a store of their own");
            }
            CHECKED.add(store);
        }
        return counters;
    }

    /** Returns the field names of a sampled record; empty if the sample contains a counter or cannot be read. */
    private static List<String> sampleOtherFields(Store<Document> store) {
        List<String> fields = List.of();
        try {
            // Ask only one replica: a quorum could cost a round trip to another region for each partition.
            for (var sample = store.scan("", Option.r(1), Option.pr(0))
                            .limit(SAMPLE_KEYS)
                            .iterator();
                    sample.hasNext(); ) {
                List<String> found = sample.next().read().value().orElseThrow().children("");
                if (found.equals(List.of("count"))) {
                    return List.of();
                }
                // Earlier releases stored no field for a sum of 0, so a record without fields shows nothing.
                fields = found.isEmpty() ? fields : found;
            }
            return fields;
        } catch (RuntimeException e) {
            // The cluster may be down, or this thread may not block. Open anyway: each call checks its own key.
            return List.of();
        }
    }

    /**
     * Adds to a counter, and returns its total. The counter keeps its expiry time unless an option sets one. If you do
     * not need the total, use {@link #increment}, which also works while no primary replica is reachable.
     *
     * @param amount the amount to add; negative to subtract
     * @return the total after this increment, excluding concurrent increments. Two calls may return the same total, so
     *     do not use it as a unique id
     */
    public long add(String key, long amount, Option... options) {
        return calls.block("add", () -> records.update(key, plus(amount), options).count);
    }

    /**
     * Adds to a counter like {@link #add}, but returns no total. It therefore needs no primary replica: fallback nodes
     * accept the increment, and it is added to the total when the network recovers.
     *
     * @param amount the amount to add; negative to subtract
     */
    public void increment(String key, long amount, Option... options) {
        calls.run("increment", () -> records.update(key, plus(amount), RequestOptions.ignoringValue(options)));
    }

    /** {@return the total; 0 if the key was never added to, was deleted or has expired} */
    public long get(String key, Option... options) {
        return calls.block("get", () -> total(records.get(key, options)));
    }

    /**
     * Deletes a counter; see {@link Records#delete}. If an increment is concurrent with the delete, only the amount of
     * that increment remains.
     */
    public void delete(String key, Option... options) {
        calls.run("delete", () -> records.delete(key, options));
    }

    /**
     * Deletes all counters whose keys begin with a prefix; see {@link Store#deleteAll}. After a failure, call it again.
     *
     * @return the number of counters deleted
     * @throws IllegalArgumentException if the prefix is empty
     */
    public long deleteAll(String prefix, Option... options) {
        return calls.block("deleteAll", () -> records.deleteAll(prefix, options));
    }

    /**
     * Reads the counters whose keys begin with a prefix; see {@link Store#scan}. The empty prefix selects all counters.
     *
     * @return keys and totals, read lazily. The stream throws when it reaches a key that does not hold a counter
     */
    public Stream<Map.Entry<String, Long>> scan(String prefix, Option... options) {
        return calls.stream("scan", () -> records.scan(prefix, options).map(Counters::keyAndTotal));
    }

    /** Counts the counters whose keys begin with a prefix; see {@link Store#count}. It does not add up their totals. */
    public long count(String prefix, Option... options) {
        return calls.block("count", () -> records.count(prefix, options));
    }

    /** Watches a counter. The listener receives the current total and then its changes; see {@link Records#watch}. */
    public Watch watch(String key, LongConsumer listener, Option... options) {
        Objects.requireNonNull(listener, "listener");
        return calls.block("watch", () -> records.watch(key, counter -> listener.accept(total(counter)), options));
    }

    /**
     * Watches all counters whose keys begin with a prefix; see {@link Records#watchGroup}. The listener receives the
     * key and its total, which is 0 after a delete or expiry.
     */
    public Watch watchGroup(String prefix, ObjLongConsumer<String> listener, Option... options) {
        Objects.requireNonNull(listener, "listener");
        return calls.block(
                "watchGroup",
                () -> records.watchGroup(prefix, (key, counter) -> listener.accept(key, total(counter)), options));
    }

    /** {@return an asynchronous view of these counters} It blocks only as {@link io.dynamo.api.AsyncStore} does. */
    public AsyncCounters async() {
        return new AsyncCounters(records.async(), calls);
    }

    static UnaryOperator<Counter> plus(long amount) {
        return old -> new Counter(old.count + amount);
    }

    static Map.Entry<String, Long> keyAndTotal(Map.Entry<String, Counter> entry) {
        return Map.entry(entry.getKey(), entry.getValue().count);
    }

    static long total(Optional<Counter> counter) {
        return counter.map(Counter::count).orElse(0L);
    }
}
