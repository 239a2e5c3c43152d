package io.dynamo.api;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads and writes a store without blocking: the operations of {@link Store}, returning {@link CompletionStage}s.
 *
 * <p>Thread-safe; no method blocks. Stages complete on callback threads, which the node itself does not need. So
 * callbacks and {@code update} functions may be slow, and may wait for other operations. Extra threads run the queued
 * callbacks meanwhile. While 1,000 callbacks wait, an operation that a callback begins fails at once with
 * {@link OverloadedException}: use {@code thenCompose} instead of waiting. A callback that is added to a completed
 * stage runs on the thread that adds it.
 *
 * <p>Errors: a stage fails with the exception that the blocking call would throw. If a request is refused at once, for
 * example beyond {@code limits.in-flight}, the returned stage has already failed. Only a null argument is
 * thrown at the call.
 */
public interface AsyncStore<V> {

    /**
     * Reads a key; see {@link Store#get}.
     *
     * @return the value, its siblings and the context
     */
    CompletionStage<ReadResult<V>> get(String key, Option... options);

    /**
     * Writes a key and replaces its current value; see {@link Store#put(String, Object, Option...)}.
     *
     * @return the result, with the context for a following write
     */
    CompletionStage<WriteResult> put(String key, V value, Option... options);

    /**
     * Writes a key; see {@link Store#put(String, Object, Context, Option...)}.
     *
     * @param context the context of the read or write that this write builds on
     * @return the result, with the context for a following write
     */
    CompletionStage<WriteResult> put(String key, V value, Context context, Option... options);

    /**
     * Reads, merges, changes and writes a key; see {@link Store#update}.
     *
     * @param change computes the new value from the current one
     */
    CompletionStage<Optional<V>> update(String key, UnaryOperator<Optional<V>> change, Option... options);

    /** Deletes the current value; see {@link Store#delete(String, Option...)}. */
    CompletionStage<WriteResult> delete(String key, Option... options);

    /**
     * Deletes a key; see {@link Store#delete(String, Context, Option...)}.
     *
     * @param context the context of the read that this delete builds on
     */
    CompletionStage<WriteResult> delete(String key, Context context, Option... options);

    /** Lists all keys of the store; see {@link Store#keys}. */
    CompletionStage<List<String>> keys(Option... options);

    /**
     * Reads the first entries whose keys begin with a prefix; see {@link Store#scan}. Continue with {@link Option#after}.
     *
     * @param limit the most entries to return, at least 1
     * @return the entries; fewer than the limit only at the end of the scan
     */
    CompletionStage<List<Entry<V>>> scan(String prefix, int limit, Option... options);

    /** Reads many keys; see {@link Store#getAll}. */
    CompletionStage<BulkReadResult<V>> getAll(Collection<String> keys, Option... options);

    /**
     * Writes many entries; see {@link Store#putAll}.
     *
     * @param entries read lazily on callback threads, one at a time
     */
    CompletionStage<BulkWriteResult> putAll(
            Stream<? extends Map.Entry<String, ? extends V>> entries, Option... options);
}
