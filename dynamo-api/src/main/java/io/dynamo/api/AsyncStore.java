package io.dynamo.api;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Provides the operations of a {@link Store} as non-blocking methods that return a {@link CompletionStage}.
 *
 * <pre>{@code
 * AsyncStore<String> names = dynamo.store("names", Codec.utf8(), Reconciler.lastWriteWins()).async();
 * CompletionStage<String> name = names.put("user-1", "Alice")
 *         .thenCompose(written -> names.get("user-1"))
 *         .thenApply(read -> read.value().orElse("unknown"));
 * }</pre>
 *
 * <p>These methods do not wait for the network. On an embedded node, however, they can read the local disk on the
 * calling thread, so a stalled disk can block that thread. To protect an event loop, make the call on an executor, or
 * use a remote client.
 *
 * <p>Calls that are not awaited can overtake each other, even on the same key. If their order matters, chain them as
 * shown above.
 *
 * <p>A stage completes exceptionally with the exception that the blocking method would throw. If a request is rejected
 * immediately, for example because {@code limits.in-flight} is reached, the returned stage has already failed. The
 * methods themselves throw only if an argument is null.
 *
 * <p>A stage completes within the time that the blocking method may take. For {@code keys} and {@code scan}, the
 * timeout applies to each page. Cancelling a stage stops only {@code getAll}, {@link #putAll} and {@link #deleteAll}.
 * Any other operation continues although its stage completes at once, so a cancelled write may still be applied.
 *
 * <p>A burst of writes waits in a bounded queue, which reads bypass. A write fails with {@link OverloadedException},
 * without being sent, if the queue is full or too slow for the write's timeout. A longer timeout allows a larger burst.
 * The queue also counts as full when the queued values take 1/16 of the heap. Objects that an {@code update} function
 * captures do not count towards that limit.
 *
 * <p>This interface is thread-safe. Stages complete on callback threads, which are separate from the node's internal
 * threads. Callbacks and {@code update} functions may therefore be slow, and may wait for other operations. A slow
 * function does delay the other updates of its key, on any node or client. A callback that is added to an already
 * completed stage runs on the thread that adds it.
 *
 * <p>Prefer {@code thenCompose} to waiting inside a callback. Each waiting callback occupies a thread. If too many are
 * waiting, an operation started from a callback fails immediately with {@link OverloadedException}.
 */
public interface AsyncStore<V> {

    /**
     * Reads a key; see {@link Store#get}.
     *
     * @return the value, its siblings and the context
     * @throws NullPointerException if an argument is null; all other failures are reported through the stage
     */
    CompletionStage<ReadResult<V>> get(String key, Option... options);

    /**
     * Writes a key and replaces its current value; see {@link Store#put(String, Object, Option...)}.
     *
     * @return the result, with the context for a subsequent write
     * @throws NullPointerException if an argument is null; all other failures are reported through the stage
     */
    CompletionStage<WriteResult> put(String key, V value, Option... options);

    /**
     * Writes a key; see {@link Store#put(String, Object, Context, Option...)}.
     *
     * @param context the context of the read or write that this write builds on
     * @return the result, with the context for a subsequent write
     * @throws NullPointerException if an argument is null; all other failures are reported through the stage
     */
    CompletionStage<WriteResult> put(String key, V value, Context context, Option... options);

    /**
     * Reads, merges, changes and writes a key; see {@link Store#update}.
     *
     * @param change computes the new value from the current one, and runs again if another update came first
     * @throws NullPointerException if an argument is null; all other failures are reported through the stage
     */
    CompletionStage<Optional<V>> update(String key, UnaryOperator<Optional<V>> change, Option... options);

    /**
     * Deletes the current value; see {@link Store#delete(String, Option...)}.
     *
     * @throws NullPointerException if an argument is null; all other failures are reported through the stage
     */
    CompletionStage<WriteResult> delete(String key, Option... options);

    /**
     * Deletes a key; see {@link Store#delete(String, Context, Option...)}.
     *
     * @param context the context of the read that this delete builds on
     * @throws NullPointerException if an argument is null; all other failures are reported through the stage
     */
    CompletionStage<WriteResult> delete(String key, Context context, Option... options);

    /** Lists all keys of the store; see {@link Store#keys}. */
    CompletionStage<List<String>> keys(Option... options);

    /**
     * Reads the first entries whose keys begin with a prefix; see {@link Store#scan}. To read the next page, pass the
     * last key to {@link Option#after}.
     *
     * @param limit the maximum number of entries to return, at least 1
     * @return the entries; fewer than the limit only at the end of the scan
     */
    CompletionStage<List<Entry<V>>> scan(String prefix, int limit, Option... options);

    /** Counts the entries whose keys begin with a prefix; see {@link Store#count}. */
    CompletionStage<Long> count(String prefix, Option... options);

    /** Reads many keys; see {@link Store#getAll}. Cancelling the returned stage stops further reads. */
    CompletionStage<BulkReadResult<V>> getAll(Collection<String> keys, Option... options);

    /**
     * Writes many entries; see {@link Store#putAll}.
     *
     * <p>To stop the call, use {@code toCompletableFuture().cancel(false)} on the returned stage itself, not on a stage
     * derived from it. No more writes start. Once those in flight have ended, which takes at most one timeout, the
     * stage completes with a {@link java.util.concurrent.CancellationException}. Its cause is a
     * {@link BulkWriteException} that reports what was written.
     *
     * @param entries the entries, which are consumed lazily on callback threads, one at a time
     */
    CompletionStage<Long> putAll(Stream<? extends Map.Entry<String, ? extends V>> entries, Option... options);

    /**
     * Deletes all keys that begin with a prefix; see {@link Store#deleteAll}. Cancelling the returned stage stops the
     * call after its current page of keys. A wrapper must forward this method.
     */
    default CompletionStage<Long> deleteAll(String prefix, Option... options) {
        return CompletableFuture.failedStage(new UnsupportedOperationException(
                getClass().getName() + " must forward deleteAll to the store it wraps"));
    }
}
