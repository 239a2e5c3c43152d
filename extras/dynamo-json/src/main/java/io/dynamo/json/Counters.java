package io.dynamo.json;

import io.dynamo.api.Dynamo;
import io.dynamo.api.Option;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores one counter for each key. Each acknowledged add counts exactly once, however many are concurrent.
 *
 * <p>It is a store of {@link Records} with the one field {@code @Sum long count}, and has their limits and errors.
 * Reading or adding to a key that holds another record throws {@link IllegalStateException}.
 */
public final class Counters {
    record Counter(@Sum long count) {}

    private final Records<Counter> records;

    private Counters(Records<Counter> records) {
        this.records = records;
    }

    /**
     * Opens a store of counters.
     *
     * @throws IllegalArgumentException if the store has the mode {@code lww}
     */
    public static Counters open(Dynamo dynamo, String name) {
        return new Counters(Records.open(dynamo, name, new Counter(0)));
    }

    /**
     * Adds to a counter. It returns no total, because concurrent adds could get the same one: a counter makes no ids.
     *
     * @param amount negative to subtract
     */
    public void add(String key, long amount, Option... options) {
        records.update(key, plus(amount), options);
    }

    /** {@return the total; 0 if the key was never added to, was deleted or has expired} */
    public long get(String key, Option... options) {
        return total(records.get(key, options));
    }

    /** Deletes a counter. A concurrent add keeps the whole counter. */
    public void delete(String key, Option... options) {
        records.delete(key, options);
    }

    /** {@return the same counters with operations that do not block} */
    public AsyncCounters async() {
        return new AsyncCounters(records.async());
    }

    static UnaryOperator<Counter> plus(long amount) {
        return old -> new Counter(old.count + amount);
    }

    static long total(Optional<Counter> counter) {
        return counter.map(Counter::count).orElse(0L);
    }
}
