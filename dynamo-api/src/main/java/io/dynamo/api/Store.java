package io.dynamo.api;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads and writes a named set of keys, with values of one type, replicated on N nodes.
 *
 * <p>Thread: any thread of the application, callbacks of {@link AsyncStore} included. A call blocks for at most the
 * request timeout, plus one second if the node itself is stuck. A caller with too little stack left gets a
 * {@link StackOverflowError} before anything is begun. An interrupt ends the wait and keeps the interrupt flag; an interrupted write has the
 * outcome {@link Outcome#UNKNOWN} and reports its write id.
 *
 * <p>Limits: while {@code limits.in-flight} operations are running on the node, a call fails at once with
 * {@link OverloadedException}.
 *
 * <p>Errors: {@link IllegalArgumentException} for a key or value that is empty or too long, or an option that is impossible or does not apply; a
 * subtype of {@link DynamoException} for a failed operation.
 */
public interface Store<V> {

    /**
     * Reads a key (Dynamo §4.5): asks R replicas and merges their answers.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @return the value, its siblings and the context
     */
    ReadResult<V> get(String key, Option... options);

    /**
     * Writes a key and replaces its current value, as a map does: reads the key's context, and writes with it. A
     * concurrent write through another node survives as a sibling. So does the old value if no owner of the key is
     * reachable.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @param value the new value, encoded to at most the configured {@code limits.value}
     * @return the result, with the context for a following write
     */
    WriteResult put(String key, V value, Option... options);

    /**
     * Writes a key (Dynamo §4.5): replaces the versions that the context covers, and nothing else.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @param value the new value, encoded to at most the configured {@code limits.value}
     * @param context the context of the read or write that this write builds on
     * @return the result, with the context for a following write
     */
    WriteResult put(String key, V value, Context context, Option... options);

    /**
     * Reads a key, merges its siblings, applies a change and writes the result. If the write was certainly not applied,
     * the function runs again on a new read, so it must have no side effects.
     *
     * <p>Updates of a key through one node or client run in order of arrival. Up to 64 that wait with the same options,
     * timeouts aside, share one read and one write. So the function may see changes that are not written yet. Each update
     * has its own result, outcome and write id.
     *
     * <p>An update stays available while no owner of the key is reachable. The function then sees only what the fallbacks
     * have, usually a missing key, and can delete no more than that. With {@code Option.pr(1)} the update fails instead.
     *
     * <p>The value keeps its time of expiry unless an option sets another; merged siblings keep the latest. Nothing is
     * written if the function changes nothing, there are no siblings, and the replicas that answered agree.
     *
     * <p>A write whose outcome is {@link Outcome#UNKNOWN} is repeated until the timeout ends. If the update still fails
     * with that outcome, call it again with {@link Option#retryOf}. That sends the first write once more,
     * without running the function, so the change counts once. Through another node or client, or after {@code
     * write-id.retention}, the retry changes nothing and throws {@link WriteIdException}.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @param change computes the new value from the current one; an empty value means a missing key, or deletes it
     */
    Optional<V> update(String key, UnaryOperator<Optional<V>> change, Option... options);

    /**
     * Deletes the current value: reads the key's context, and deletes with it. A concurrent write survives. If the
     * value is a {@link io.dynamo.api.document.Document}, only the changes made by the concurrent update survive.
     *
     * <p>The read needs an answer from an owner of the key, except in an {@code lww} store. A write that the answering
     * owners lack counts as concurrent, which cannot happen to an acknowledged write if {@code pr + pw > N}.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @throws QuorumException if too few replicas answer. If no owner answers the read, the outcome is {@link
     *     Outcome#NOT_APPLIED}, unless this call retries an earlier attempt
     */
    WriteResult delete(String key, Option... options);

    /**
     * Deletes the versions that the context covers. A concurrent write survives.
     *
     * <p>If the value is a document, pass the context object that a read returned: then only the changes made by a
     * concurrent update survive. With a token or a write's context, a concurrent update keeps the whole document.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @param context the context of the read that this delete builds on
     */
    WriteResult delete(String key, Context context, Option... options);

    /**
     * Lists all keys of this store in the whole cluster that have a value, each once, in no particular order. Scans
     * every partition on R primaries, as {@link #scan} does, but reads values only where a key may be deleted or expired.
     *
     * @return the keys, read lazily; close the stream after use
     * @throws QuorumException while reading, if a part of the cluster is unreachable; a partial list never looks
     *     complete
     */
    Stream<String> keys(Option... options);

    /**
     * Reads the entries whose keys begin with a prefix, each once, page by page. The timeout applies to each page.
     *
     * <p>Keys that begin with the same <i>group</i> in braces, such as <code>{alice}</code>, share a partition. If the
     * prefix begins with a whole group, the entries come in the order of their keys' UTF-8 bytes, and a page costs one
     * request. Any other prefix visits every partition, in a fixed but arbitrary order. Braces that are empty, not
     * closed or not at the start are ordinary characters.
     *
     * <p>A scan is not a snapshot: it may or may not show a concurrent write. It asks R primaries and no fallbacks, so
     * it may miss a write that is so far stored only as a hint.
     *
     * @param prefix the beginning of the keys; empty for the whole store
     * @param options {@link Option#after} continues an earlier scan
     * @return the entries that have a value, read lazily
     * @throws QuorumException while reading, if a partition has too few primaries; a partial scan never looks complete
     * @throws ValueException when the value of an entry is asked for, and the codec cannot read it; the scan can
     *     continue
     */
    Stream<Entry<V>> scan(String prefix, Option... options);

    /**
     * Reads many keys at once. Throttling, retries and failures work as in {@link #putAll}.
     *
     * @param options the options of each read
     * @return the reads, and the keys that failed
     */
    BulkReadResult<V> getAll(Collection<String> keys, Option... options);

    /**
     * Writes many entries as fast as the cluster takes them, each as {@link #put(String, Object, Option...)} does. So
     * running it again creates no siblings. If two entries have the same key, the later one wins. It is not atomic.
     *
     * <p>It keeps up to 128 writes in flight, and fewer when nodes are overloaded. After about 800 entries, a
     * client keeps up to 1,024 small ones and sends them in batches, so one long call is cheaper than many short ones.
     *
     * <p>A key that gets no quorum or no answer is tried once more. Overload fails a key only after ten seconds in which
     * no key succeeded.
     *
     * <p>If an entry is invalid or the stream throws, the call waits for the writes in flight and then throws. An
     * interrupt ends it at once with {@link UnavailableException}. Earlier entries may be stored.
     *
     * @param entries read lazily on the calling thread, and not closed
     * @param options the options of each write
     * @return how many entries were written, and the keys that failed. Check it: a failed key does not cause an
     *     exception
     */
    BulkWriteResult putAll(Stream<? extends Map.Entry<String, ? extends V>> entries, Option... options);

    /**
     * Watches a key. The listener gets the current value on the calling thread, before this method returns. Then it gets
     * newer values, deletes and expiry on a thread of the library: one call at a time, and at most 20 a second. States in
     * between may be skipped. A write that changes neither values nor expiry causes no call.
     *
     * <p><b>The last state always arrives</b>, through any restart, cut or change of members. In a healthy cluster it
     * takes two round trips; watches that wake together read eight at a time.
     * In case a wake-up is lost, the watch also reads every five seconds; each further 500
     * watches of the node or client add five more. Rather than go back to an older state, it reports a {@link
     * Watch#problem()}, until all members, or the owners that had the newer one, confirm that it is gone.
     *
     * <p>The listener may block, and may use the store. If it throws, that is logged and the watch continues. If the
     * first read fails, this method throws as {@link #get} does.
     *
     * @param key 1 byte to 1 KiB as UTF-8
     * @param options those of {@link #get}, for each read
     * @return the watch; close it when it is no longer needed
     * @throws LimitExceededException if the node or client already has 10,000 watches
     * @throws IllegalArgumentException if the store has {@code clock-truncation}, and so no sessions
     */
    Watch watch(String key, Consumer<ReadResult<V>> listener, Option... options);

    /** {@return the same store with operations that do not block} */
    AsyncStore<V> async();
}
