package io.dynamo.spi.internal;

import io.dynamo.api.Context;
import io.dynamo.api.Expiry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.api.document.Document;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the keys of one store as bytes. An embedded node and a remote client each implement it; codecs,
 * merging and {@code update} are built on top of it, and shared by both.
 *
 * <p>{@link Document} explains stamps and the low watermark, and {@link KeyGroups} explains groups.
 *
 * <p>Thread-safe; no method blocks. Futures may complete on a thread of the node or of the network, which must not be
 * blocked. A caller that stops waiting cancels the future.
 *
 * <p>Failures are the same as for {@link io.dynamo.api.Store}. They are either thrown or reported through the future.
 */
public interface ByteStore {
    /** The largest number of keys in a batch. */
    int BATCH_KEYS_MAX = 2_048;

    /** The size at which a batch of writes ends, and another begins. */
    int BATCH_BYTES_MAX = 384 << 10;

    /** {@return the approximate size of a put in a batch, with the metadata of its version} */
    static int batchedBytes(String key, int valueBytes) {
        return 96 + 3 * key.length() + valueBytes; // UTF-8 needs up to three bytes per char
    }

    /** {@return a number that grows each time the store is dropped, as of when this object was created} */
    default long generation() {
        return 0;
    }

    /** {@return the node's setting {@code stores.NAME.reconciler}; empty if it is not set} */
    default String reconciler() {
        return "";
    }

    /** {@return the node's setting {@code limits.value} in bytes; its highest possible value if it is unknown} */
    default int valueBytesMax() {
        return 64 << 20;
    }

    /** {@return whether the node's setting {@code stores.NAME.blind-put} is {@code refuse}} */
    default boolean refusesBlindPuts() {
        return false;
    }

    /** Records that an application uses the store for documents, so that tools refuse to write other values. */
    default void declareDocuments() {}

    /** Records that an application has opened the store for claims, so that tools refuse to write other values. */
    default void declareClaims() {}

    /** Makes the cluster index the documents by these top-level fields, unless it already does (ADR 0079). */
    default void declareIndexes(List<String> fields) {}

    /**
     * Makes the cluster delete an index.
     *
     * @throws IllegalArgumentException if the store has no index of this field
     */
    void dropIndex(String field);

    /**
     * Returns how long an operation may take.
     *
     * @param isWrite whether the operation writes
     * @return the timeout in nanoseconds
     */
    long timeoutNanos(RequestOptions options, boolean isWrite);

    /**
     * Reads a key.
     *
     * @param options the options of the operation; write options are ignored
     * @param leftNanos the remaining timeout
     */
    CompletableFuture<Siblings> get(String key, RequestOptions options, long leftNanos);

    /**
     * Reads a key from every member, hints included (ADR 0046).
     *
     * @param leftNanos the remaining timeout
     * @return the result; fails if a member is down or is recovering lost data, or while partitions are moving
     */
    CompletableFuture<CompleteRead> getComplete(String key, long leftNanos);

    /**
     * Reads a key like {@link #get}, and also returns the time at the coordinator. A client must ask for
     * {@link RequestOptions#MAJORITY}.
     *
     * @param leftNanos the remaining timeout
     */
    CompletableFuture<TimedRead> getTimed(String key, RequestOptions options, long leftNanos);

    /**
     * Long-polls until a primary replica of a key has a version that the context does not cover (ADR 0059). A long poll
     * does not count towards any request limit, and cancelling its future releases it. It may miss a change or return
     * early, so read the key after each poll.
     *
     * @param seen the context of the last read
     * @param nanos the maximum time to wait, in nanoseconds
     * @return the context that the next read must at least see (its session token); equals {@code seen} if nothing has
     *     changed. Never use it for a write, because it covers versions that the caller has not read
     */
    CompletableFuture<Context> awaitChange(String key, Context seen, long nanos);

    /**
     * Long-polls until a primary replica of a group has committed changes after a cursor (ADR 0069). Like
     * {@link #awaitChange}, it may miss a change or return early, and cancelling its future releases it.
     *
     * @param prefix the beginning of the keys, which includes their group
     * @param rank which of the reachable primary replicas to ask, counted from 0 in a stable order
     * @param cursor the position in that replica's change log, from the last result for this rank; 0 at first
     * @param nanos the maximum time to wait, in nanoseconds
     */
    CompletableFuture<GroupChanges> awaitGroup(String prefix, int rank, long cursor, long nanos);

    /**
     * Reads a key like {@link #get}, but also waits for versions that a long poll or a scan has shown to exist.
     *
     * @param announced the context of those versions, from {@link #awaitGroup} or a scan
     * @param leftNanos the remaining timeout
     */
    CompletableFuture<Siblings> getAnnounced(String key, Context announced, RequestOptions options, long leftNanos);

    /**
     * Writes or deletes a key.
     *
     * @param options the options of the operation, for its quorum and its trace
     * @param leftNanos the remaining timeout
     */
    CompletableFuture<WriteResult> write(String key, Write write, RequestOptions options, long leftNanos);

    /**
     * Stores the id of an {@linkplain Attempt#ANONYMOUS anonymous} write whose batch has ended, because it may be
     * retried. Never fails.
     */
    default void rememberWriteId(String key, WriteId id) {}

    /** Gives up the turn that a {@link TurnRefusal} has granted. Never fails, because a turn also ends by itself. */
    default void endTurn(String key, long caller) {}

    /** {@return a function that gives equal results for the keys that one batch should have. Not thread-safe} */
    default Function<String, ?> batchDestinations(RequestOptions options, boolean isWrite) {
        return _ -> "";
    }

    /**
     * Reads several keys in one batch (ADR 0060).
     *
     * @param leftNanos the remaining timeout
     * @param withValues whether to return the full result of a {@link #get}, and not only the context
     * @return one element per key, which is empty if the key must be read separately with {@link #get}
     */
    default CompletableFuture<List<Optional<Head>>> readBatch(
            List<String> keys, boolean withValues, RequestOptions options, long leftNanos) {
        return CompletableFuture.completedFuture(Collections.nCopies(keys.size(), Optional.empty()));
    }

    /**
     * Writes or deletes several keys in one batch (ADR 0060). The batch is not atomic. If this method throws, it has
     * sent nothing.
     *
     * @param leftNanos the remaining timeout
     * @return one element per put
     */
    default CompletableFuture<List<Written<WriteResult>>> writeBatch(
            List<Put> puts, RequestOptions options, long leftNanos) {
        return CompletableFuture.completedFuture(Collections.nCopies(puts.size(), Written.of(Fate.NOT_APPLIED)));
    }

    /**
     * Lists one page of the keys, over the whole cluster.
     *
     * @param page empty for the first page, then {@link Page#next()} of the previous one
     * @param leftNanos the remaining timeout
     * @return the page; fails if a part of the cluster is unreachable
     */
    CompletableFuture<Page<String>> keys(byte[] page, RequestOptions options, long leftNanos);

    /**
     * Reads one page of the entries whose keys begin with a prefix; see {@link io.dynamo.api.Store#scan}.
     *
     * @param page empty for the first page, then {@link Page#next()} of the previous one
     * @param leftNanos the remaining timeout
     * @return the page; fails if a partition has too few replicas
     */
    CompletableFuture<Page<Scanned>> scan(String prefix, byte[] page, RequestOptions options, long leftNanos);

    /**
     * Reads one page of the entries that may match a query, in the order of a {@link #scan} of the whole store.
     *
     * @param declares whether to declare the index if the store has never had it, as after a drop of the store
     * @param page empty for the first page, then {@link Page#next()} of the previous one
     * @param leftNanos the remaining timeout
     */
    CompletableFuture<Page<Scanned>> find(
            FieldQuery query, boolean declares, byte[] page, RequestOptions options, long leftNanos);

    /**
     * Counts one page of the entries that a {@link #scan} would read.
     *
     * @param page empty for the first page, then {@link Page#next()} of the previous one
     * @param leftNanos the remaining timeout
     * @return a page whose only item is that number
     */
    CompletableFuture<Page<Integer>> count(String prefix, byte[] page, RequestOptions options, long leftNanos);

    /**
     * A put or a delete.
     *
     * @param value the new value; null to delete
     * @param seen the versions that it replaces
     * @param expiry when the value expires; null for the store's setting
     * @param id the id by which nodes recognize a retry
     * @param attempt whether it may have been tried before
     * @param sinceMillis the write is rejected if the coordinator's low watermark is above this time (ADR 0046); 0
     *     disables the check
     * @param tombstoneMetadata for the delete of a document, the emptied document that its tombstone keeps, so that a
     *     merge with a concurrent update does not restore the deleted content; else null
     * @param isByKey whether the write is meant for the key, whatever it holds. In a last-write-wins store, a delete then
     *     also wins over earlier versions that {@code seen} lacks, as one without a context always does. If a put has
     *     found no value, its expiry then also applies to the earlier values that it has missed
     * @param isRemoval whether the write removes a document or a nested part of one, and so discards concurrent edits.
     *     If reads could miss it, it then waits for all reachable replicas (ADR 0058). Tombstone metadata implies it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Write(
            byte @Nullable [] value,
            Context seen,
            @Nullable Expiry expiry,
            WriteId id,
            Attempt attempt,
            long sinceMillis,
            byte @Nullable [] tombstoneMetadata,
            boolean isByKey,
            boolean isRemoval) {

        /** {@return whether the write is a removal, as every delete with tombstone metadata is} */
        @Override
        public boolean isRemoval() {
            return isRemoval || tombstoneMetadata != null;
        }

        /** Creates a write that affects only the versions that it has seen. */
        public Write(
                byte @Nullable [] value,
                Context seen,
                @Nullable Expiry expiry,
                WriteId id,
                Attempt attempt,
                long sinceMillis,
                byte @Nullable [] tombstoneMetadata) {
            this(
                    value,
                    seen,
                    expiry,
                    id,
                    attempt,
                    sinceMillis,
                    tombstoneMetadata,
                    /* isByKey= */ false,
                    /* isRemoval= */ false);
        }

        /** {@return the length of the value, or of the metadata of a tombstone} */
        public int contentBytes() {
            return value != null ? value.length : tombstoneMetadata != null ? tombstoneMetadata.length : 0;
        }

        /** {@return a copy of this write that is meant for the key} */
        public Write byKey() {
            return new Write(
                    value, seen, expiry, id, attempt, sinceMillis, tombstoneMetadata, /* isByKey= */ true, isRemoval);
        }

        /**
         * Returns the same write as a retry.
         *
         * @return a write that any node may have applied already
         */
        public Write again() {
            return new Write(
                    value,
                    seen,
                    expiry,
                    id,
                    Attempt.RETRY_ELSEWHERE,
                    sinceMillis,
                    tombstoneMetadata,
                    isByKey,
                    isRemoval);
        }

        /** {@return a copy of this write that replaces the versions of a context} */
        public Write after(Context read) {
            boolean isForKey = isByKey || (value == null && seen.isNone());
            return new Write(value, read, expiry, id, attempt, sinceMillis, tombstoneMetadata, isForKey, isRemoval);
        }

        /** {@return a copy of this delete whose tombstone carries the given cleared document} */
        public Write leaving(Document.Stamped cleared) {
            return new Write(
                    null,
                    seen,
                    expiry,
                    id,
                    attempt,
                    cleared.sinceMillis(),
                    Document.CODEC.encode(cleared.document()),
                    isByKey,
                    isRemoval);
        }
    }

    /** Indicates whether an earlier attempt of a write may have been applied, and where. */
    enum Attempt {
        /** The first attempt. Its caller learns the id only from a failure, so the id is stored only in that case. */
        ANONYMOUS,
        /**
         * The first attempt. Its id is stored, because the write may arrive again: the network may duplicate its frame,
         * or its sender may retry it.
         */
        FIRST,
        /** A retry at the coordinator of the earlier attempts. */
        RETRY,
        /** A retry of a write that another node may have coordinated, so the replicas are first searched for it. */
        RETRY_ELSEWHERE,
        /** A retry, after its coordinator has read the replicas. */
        RETRY_CHECKED;

        /**
         * Returns whether an earlier attempt may have been applied.
         *
         * @return true if a failure of this attempt leaves the outcome unknown
         */
        public boolean isRetry() {
            return this != ANONYMOUS && this != FIRST;
        }
    }

    /**
     * One value of a key.
     *
     * @param bytes the value, as a part of its record or message; neither content nor position may be changed
     * @param expiresAtMillis when the key expires with all its siblings, in milliseconds since the Unix epoch; 0 for
     *     never
     */
    record Sibling(ByteBuffer bytes, long expiresAtMillis) {

        /** Copies a value out of a much larger buffer, so that one result does not keep a whole page in memory. */
        public Sibling {
            if (bytes.capacity() > 2L * bytes.remaining() + 512) {
                bytes = ByteBuffer.wrap(copy(bytes));
            }
        }

        /** {@return a new array with the value} */
        public byte[] value() {
            return copy(bytes);
        }

        private static byte[] copy(ByteBuffer bytes) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(bytes.position(), copy);
            return copy;
        }
    }

    /**
     * The result of a read.
     *
     * @param values the concurrent values, in a fixed order
     * @param context the versions that the read has seen
     * @param isConverged whether all replicas that responded had the same versions
     * @param mayMissDelete whether a document may have an acknowledged delete that this read has not seen, because a
     *     member is unreachable or the quorums do not overlap
     * @param sessionExpired see {@link io.dynamo.api.ReadResult#sessionExpired()}
     * @param answered the nodes whose responses were merged
     * @param trace the steps of the read, if asked for
     * @param lowWatermarkMillis the time above which a change of a document must be stamped (ADR 0046)
     * @param tombstoneMetadata the emptied documents that tombstones keep; a reader merges them with the values
     */
    record Siblings(
            List<Sibling> values,
            Context context,
            boolean isConverged,
            boolean mayMissDelete,
            boolean sessionExpired,
            List<String> answered,
            Trace trace,
            long lowWatermarkMillis,
            List<byte[]> tombstoneMetadata) {}

    /**
     * The result of a long poll for a group.
     *
     * @param cursor the position for the next long poll, in the log of one replica
     * @param isReset whether the given cursor was unknown or too old, so that any key may have changed
     * @param contexts the replica's context of each key that has changed. Never use one for a write
     */
    record GroupChanges(long cursor, boolean isReset, Map<String, Context> contexts) {}

    /**
     * A key that a scan has found.
     *
     * @param key the key
     * @param read its values, at least one
     */
    record Scanned(String key, Siblings read) {}

    /**
     * One page of a listing or a scan.
     *
     * @param items one for each key that has a value; may be empty although more pages follow
     * @param next the start of the next page; empty after the last page
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Page<T>(List<T> items, byte[] next) {}

    /**
     * The result of a read from every member.
     *
     * @param beforeMillis a time in milliseconds since the Unix epoch. Every change of the document with an earlier
     *     stamp is either included in the siblings, or will never be applied
     */
    record CompleteRead(Siblings siblings, long beforeMillis) {}

    /**
     * The result of a read, with what a caller needs to compute and judge an expiry itself. Times are in milliseconds
     * since the Unix epoch.
     *
     * @param earliestMillis the coordinator's time at the end of the read, minus {@code clock.skew-max}
     * @param latestMillis the same time, plus {@code clock.skew-max}
     * @param lifetimeMillis the store's setting {@code expires-after}; 0 if it is not set
     */
    record TimedRead(Siblings siblings, long earliestMillis, long latestMillis, long lifetimeMillis) {}

    /**
     * The result of reading one key of a batch, usually without the values.
     *
     * @param context the versions that the read has seen
     * @param hasRecord whether the read has found anything, even a tombstone
     * @param lowWatermarkMillis see {@link Siblings#lowWatermarkMillis}
     * @param read the whole result; null unless the values were asked for
     */
    record Head(
            Context context,
            boolean hasRecord,
            long lowWatermarkMillis,
            @Nullable Siblings read) {

        /** {@return the whole result, or else one that has nothing but the context and the low watermark} */
        public Siblings toSiblings() {
            return read != null
                    ? read
                    : new Siblings(
                            List.of(),
                            context,
                            /* isConverged= */ true,
                            /* mayMissDelete= */ false,
                            /* sessionExpired= */ false,
                            List.of(),
                            Trace.EMPTY,
                            lowWatermarkMillis,
                            List.of());
        }
    }

    /**
     * One write of a batch.
     *
     * @param key the key
     * @param write the first attempt of a put or a delete
     * @param coalescedCalls see {@link RequestOptions#coalescedCalls}
     */
    record Put(String key, Write write, int coalescedCalls) {}

    /**
     * The result of one write of a batch.
     *
     * @param result set only if the write is stored. It may be missing {@linkplain RequestOptions#isBulk in bulk}, or if
     *     an older node has answered
     */
    record Written<R>(Fate fate, @Nullable R result) {
        /** {@return a fate without a result} */
        public static <R> Written<R> of(Fate fate) {
            return new Written<>(fate, null);
        }

        /** {@return the writes of a response, which has no results at all, or one for each stored write} */
        public static <A, R> List<Written<R>> join(List<Fate> fates, List<A> results, Function<A, R> convert) {
            Iterator<A> next = results.iterator();
            List<Written<R>> all = new ArrayList<>(fates.size());
            for (Fate fate : fates) {
                all.add(new Written<>(fate, fate == Fate.STORED && next.hasNext() ? convert.apply(next.next()) : null));
            }
            return all;
        }
    }

    /** The outcome of one write of a batch. */
    enum Fate {
        /** A quorum has acknowledged the write. */
        STORED,
        /** The write was not applied. It may still succeed if it is sent on its own. */
        NOT_APPLIED,
        /** The write may have been applied, so it must be retried under its id. */
        UNKNOWN
    }
}
