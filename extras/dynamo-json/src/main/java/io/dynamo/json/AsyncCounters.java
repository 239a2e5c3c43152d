package io.dynamo.json;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.internal.observe.Calls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Offers the operations of {@link Counters} without blocking. Threading and error handling are the same as for
 * {@link AsyncStore}.
 */
public final class AsyncCounters {
    private final AsyncRecords<Counters.Counter> records;
    private final Calls calls;

    AsyncCounters(AsyncRecords<Counters.Counter> records, Calls calls) {
        this.records = records;
        this.calls = calls;
    }

    /** Adds to a counter; see {@link Counters#add}. */
    public CompletionStage<Long> add(String key, long amount, Option... options) {
        return calls.start(
                "add", () -> records.update(key, Counters.plus(amount), options).thenApply(Counters.Counter::count));
    }

    /** Adds to a counter without returning its total; see {@link Counters#increment}. */
    public CompletionStage<Void> increment(String key, long amount, Option... options) {
        return calls.start(
                "increment",
                () -> records.update(key, Counters.plus(amount), RequestOptions.ignoringValue(options))
                        .thenAccept(partial -> {}));
    }

    /** Reads a counter; see {@link Counters#get}. */
    public CompletionStage<Long> get(String key, Option... options) {
        return calls.start("get", () -> records.get(key, options).thenApply(Counters::total));
    }

    /** Counts the counters whose keys begin with a prefix; see {@link Counters#count}. */
    public CompletionStage<Long> count(String prefix, Option... options) {
        return calls.start("count", () -> records.count(prefix, options));
    }

    /** Reads the first counters whose keys begin with a prefix; see {@link AsyncStore#scan}. */
    public CompletionStage<List<Map.Entry<String, Long>>> scan(String prefix, int limit, Option... options) {
        return calls.start(
                "scan",
                () -> records.scan(prefix, limit, options)
                        .thenApply(
                                page -> page.stream().map(Counters::keyAndTotal).toList()));
    }

    /** Deletes all counters whose keys begin with a prefix; see {@link AsyncStore#deleteAll}. */
    public CompletionStage<Long> deleteAll(String prefix, Option... options) {
        return calls.start("deleteAll", () -> records.deleteAll(prefix, options));
    }

    /** Deletes a counter; see {@link Counters#delete}. */
    public CompletionStage<Void> delete(String key, Option... options) {
        return calls.start("delete", () -> records.delete(key, options));
    }
}
