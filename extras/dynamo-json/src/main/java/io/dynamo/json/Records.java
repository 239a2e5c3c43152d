package io.dynamo.json;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.Watch;
import io.dynamo.api.document.Document;
import io.dynamo.internal.Dependency;
import io.dynamo.internal.observe.Calls;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.internal.watch.GroupWatch;
import io.dynamo.internal.watch.KeyWatch;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores plain Java records as CRDTs (conflict-free replicated data types), so that concurrent updates merge
 * automatically, field by field (Dynamo §4.4). See {@code docs/modelling.md} for how to design such records.
 *
 * <pre>{@code
 * record Player(String name, @Sum long coins, Set<String> badges) {}
 *
 * Records<Player> players = Records.open(dynamo, "players", new Player("", 0, Set.of()));
 * players.update("alice", p -> new Player(p.name(), p.coins() + 5, p.badges()));
 * }</pre>
 *
 * <p>While the cluster is healthy, the updates, puts and deletes of a record in one region take turns, so each sees the
 * result of the one before; see {@link Store#update}. Only {@link #deleteAll} takes no turns. A call that gets no turn
 * in time throws {@link io.dynamo.api.OverloadedException}, and changes nothing.
 *
 * <p>During a fault, or in different regions, calls can be concurrent. Their changes to different fields, set elements,
 * map entries and list elements are all kept, at any depth. If two calls change the same one, the later call wins. An
 * array or a {@link Whole} field is a single value. Three rules decide the rest:
 *
 * <ol>
 *   <li><b>Deleting a record wins over editing it.</b> This also applies to removing a nested record. Between a
 *       delete and a {@link #put}, the later call wins. A record that is created again inherits nothing.
 *   <li><b>A collection keeps concurrent additions</b>, even if it is emptied, or removed from its map.
 *   <li><b>{@link #update} stores what the function did, and {@link #put} stores a state.</b> Each insert and each
 *       increment of a {@link Sum} in an update counts, whereas any number of equal puts count once.
 * </ol>
 *
 * <p>A constructor may normalize its fields. Without a concurrent writer, a read after {@link #put} or {@link #update}
 * returns the record that the caller gave, as its constructor normalizes it, or the call throws and changes nothing.
 *
 * <p>Stored fields that the class does not declare are preserved. A missing top-level field takes its value from the
 * initial record given to {@link #open}. A field that is missing from a stored nested record is empty, zero or null.
 *
 * <p>This class is thread-safe, and has the same limits and exceptions as {@link Store}. In addition, a read throws
 * {@link ValueException} if the stored value cannot be mapped to the record class, or if a record's constructor rejects
 * it. {@link ValueException#values()} then holds the stored fields as JSON. A {@link #put} repairs a record that a
 * constructor rejects. Any other unreadable record is intact: read it with the class that has stored it.
 *
 * <p>An update or put throws {@link IllegalStateException} if it changes a list that was stored under another
 * declaration, that is, before an {@link Id} or {@link Whole} annotation was added, moved or removed.
 */
public final class Records<R extends Record> {
    private static final Codec<Document> LENIENT = Codec.of(
            Document.CODEC::encode, bytes -> Document.isEncoded(bytes) ? Document.CODEC.decode(bytes) : Document.EMPTY);

    private final TypedStore<Document> store;
    // The same store, but it reads bytes that are not a document as an empty one, so that a put can replace them.
    private final TypedStore<Document> lenient;
    private final RecordMapper<R> mapper;
    final Calls calls;

    private Records(Dynamo dynamo, String name, R initial) {
        // Create the mapper first: if it rejects the record class, the store must not be created in the cluster.
        this.mapper = new RecordMapper<>(
                name, initial, () -> store().clusterMillis(), () -> store().random(), () -> store().valueBytesMax());
        this.store = TypedStore.of(dynamo.store(name, Document.CODEC, Document.RECONCILER));
        this.lenient = store.withCodec(LENIENT);
        this.calls = store.observedCalls();
        store.declareIndexes(mapper.indexedFields());
    }

    private Records(Records<R> observed) {
        this.mapper = observed.mapper;
        this.store = observed.store.forCounters();
        this.lenient = observed.lenient;
        this.calls = Calls.UNOBSERVED;
    }

    /** Returns a view for {@link Counters}, which reports its calls itself, and whose updates commute. */
    Records<R> forCounters() {
        return new Records<>(this);
    }

    private TypedStore<Document> store() {
        return store;
    }

    /**
     * Opens a store of records. The same store may be open with several record classes at the same time. If the
     * cluster is unreachable, this method returns after at most one timeout.
     *
     * @param initial the record that the first update of a key receives. Its values are stored with that update, but
     *     any concurrent change overrides them. Its sums must be 0, and its lists, sets and maps must be empty
     * @throws IllegalArgumentException if a field cannot be merged or would lose its order, the initial record has
     *     entries or sums, a field cannot be {@link Indexed}, the store is last-write-wins, or {@code dynamo} is a wrapper that returns its own stores
     */
    public static <R extends Record> Records<R> open(Dynamo dynamo, String name, R initial) {
        Objects.requireNonNull(dynamo, "dynamo");
        Dependency.JACKSON.check(Records.class);
        return new Records<>(dynamo, name, Objects.requireNonNull(initial, "initial"));
    }

    /**
     * Reads a record.
     *
     * @return the record; empty if the key was never updated, was deleted or has expired
     * @throws ValueException if the stored value cannot be mapped to the record class, or a constructor rejects it
     * @throws QuorumException if fewer than R replicas, or no primary replica, respond in time
     * @throws io.dynamo.api.OverloadedException if the node has no capacity for the request; retry after
     *     {@link io.dynamo.api.OverloadedException#retryAfter()}
     * @throws io.dynamo.api.UnavailableException if the node or client is closed, no node is reachable, or the calling
     *     thread is interrupted
     */
    public Optional<R> get(String key, Option... options) {
        return calls.block("get", () -> mapper.read(key, store.get(key, options)));
    }

    /**
     * Applies a function to a record and stores the fields that changed. A missing key is created, even if the function
     * changes nothing. Expiry and {@link Option#retryOf} work as in {@link Store#update}. The update fails if no primary
     * replica is reachable. With {@code Option.pr(0)}, the function may instead receive the initial record even though
     * the key exists.
     *
     * @param change computes the new record. It runs again if another update came first, so it must have no side
     *     effects. It receives a private copy, whose collections it may modify in place
     * @return the record after this update, excluding concurrent updates that could not take turns with it
     * @throws IllegalArgumentException if a sum would overflow its range, an {@link Id} is missing or repeated, the
     *     constructor drops an element that was added in place, or the new record could not be read back; nothing is
     *     written
     * @throws ValueException if the stored value cannot be mapped to the record class, or a constructor rejects it
     * @throws QuorumException if fewer than R replicas respond to the read, or fewer than W acknowledge the write, in
     *     time; if the outcome is {@code UNKNOWN}, retry with {@link Option#retryOf}
     * @throws io.dynamo.api.LimitExceededException if the write would exceed the store's limit on siblings or bytes per
     *     key
     * @throws io.dynamo.api.OverloadedException if the node has no capacity for the request; retry after
     *     {@link io.dynamo.api.OverloadedException#retryAfter()}
     * @throws io.dynamo.api.UnavailableException if the node or client is closed, no node is reachable, or the calling
     *     thread is interrupted
     */
    public R update(String key, UnaryOperator<R> change, Option... options) {
        return calls.block("update", () -> {
            var update = mapper.update(key, change);
            return update.result(
                    store.update(key, update::applyOrCreate, options).orElseThrow());
        });
    }

    /**
     * Updates a record like {@link #update}, and returns the record before the change. Use it to take something out of
     * a record: the function may run more than once, so it must not hand out what it has seen by a side effect. To
     * retry a call with {@link Option#retryOf}, use this method again.
     *
     * <pre>{@code
     * List<String> before = queues.getAndUpdate("mail", queue -> queue.withoutFirst()).jobs();
     * }</pre>
     *
     * @return the record that the function's last run has received; the initial record if the key was missing
     */
    public R getAndUpdate(String key, UnaryOperator<R> change, Option... options) {
        return calls.block("getAndUpdate", () -> {
            var update = mapper.update(key, change);
            return update.previous(store.update(key, update.returningPrevious(), options));
        });
    }

    /**
     * Updates a record like {@link #update}, but does not create a missing key.
     *
     * @return the record after this update; empty if the key is missing
     * @throws QuorumException if too few replicas respond in time, or no primary replica responds; see
     *     {@link Store#delete(String, Option...)}
     * @throws ValueException if the stored value cannot be mapped to the record class, or a constructor rejects it
     * @throws io.dynamo.api.LimitExceededException if the write would exceed the store's limit on siblings or bytes per
     *     key
     * @throws io.dynamo.api.OverloadedException if the node has no capacity for the request; retry after
     *     {@link io.dynamo.api.OverloadedException#retryAfter()}
     * @throws io.dynamo.api.UnavailableException if the node or client is closed, no node is reachable, or the calling
     *     thread is interrupted
     */
    public Optional<R> updateIfPresent(String key, UnaryOperator<R> change, Option... options) {
        return calls.block("updateIfPresent", () -> {
            var update = mapper.update(key, change);
            return store.update(key, stored -> stored.map(update::apply), RequestOptions.needingPrimary(options))
                    .map(update::result);
        });
    }

    /**
     * Stores a record. It decides all its fields and elements, even against earlier concurrent changes; only added
     * elements and increments survive. Fields that this class does not declare are preserved. A {@link Sum} is set
     * rather than incremented: the later of two puts wins, and a concurrent update adds to it. A put wins over an
     * earlier delete that it has not seen. It writes nothing if no field differs, unless its read may have missed such
     * a delete.
     *
     * <p>A put also repairs a record that a constructor rejects, or whose sum has overflowed. Both can result from
     * concurrent changes.
     *
     * @throws ValueException if the stored record has an unknown enum constant or subtype, or a field of another type.
     *     Another release may have written it. Only a delete discards it
     * @throws QuorumException if too few replicas respond in time, or no primary replica responds; see
     *     {@link Store#delete(String, Option...)}
     * @throws io.dynamo.api.LimitExceededException if the write would exceed the store's limit on siblings or bytes per
     *     key
     * @throws io.dynamo.api.OverloadedException if the node has no capacity for the request; retry after
     *     {@link io.dynamo.api.OverloadedException#retryAfter()}
     * @throws io.dynamo.api.UnavailableException if the node or client is closed, no node is reachable, or the calling
     *     thread is interrupted
     */
    public void put(String key, R record, Option... options) {
        calls.run("put", () -> lenient.update(key, mapper.put(key, record), RequestOptions.needingPrimary(options)));
    }

    /**
     * Stores many records as fast as the cluster accepts them; see {@link Store#putAll} for throttling, retries and
     * failures. Each entry is written as by {@link #put}, so running the same import again, even at the same time,
     * doubles no {@link Sum} and no list element. A stored record that {@code put} refuses is a failed key, with a
     * {@link ValueException}. Only new keys are written in batches.
     *
     * @param entries the entries; the stream is consumed lazily on the calling thread, and is not closed
     * @return the number of entries written
     * @throws io.dynamo.api.BulkWriteException unless the last entry of every key was stored, or if the calling
     *     thread is interrupted. A failed key does not stop the others; the exception reports what was written
     */
    public long putAll(Stream<? extends Map.Entry<String, ? extends R>> entries, Option... options) {
        return calls.block(
                "putAll", () -> async().preparePutAll(entries, options).get().block());
    }

    /**
     * Updates many records as fast as the cluster accepts it, for example to migrate them. Each key is updated as by
     * {@link #updateIfPresent}, exactly once for each time that the stream has it. Unlike a scan followed by
     * {@link #putAll}, this overwrites no concurrent update. It is not atomic; see {@link Store#putAll} for throttling and
     * for when the call gives up.
     *
     * <pre>{@code
     * players.updateAll(players.scan("").map(Map.Entry::getKey), p -> new Player(p.name(), p.coins() + 5, p.badges()));
     * }</pre>
     *
     * @param keys the keys; the stream is consumed lazily on the calling thread, and is not closed
     * @param change computes a new record. It runs on several threads at once, and may run again for a key. If it throws,
     *     that key fails with a {@link ValueException}, whose cause has the type and the stack trace of the exception
     * @return the number of records that existed, and were updated
     * @throws io.dynamo.api.BulkWriteException if a key has failed, or the calling thread is interrupted. A failed key does
     *     not stop the others. If its outcome is {@code NOT_APPLIED}, update it again. If it is {@code UNKNOWN}, read it first
     */
    public long updateAll(Stream<String> keys, UnaryOperator<R> change, Option... options) {
        return calls.block(
                "updateAll",
                () -> async().prepareUpdateAll(keys, change, options).get().block());
    }

    /**
     * Deletes a record. The delete wins over a concurrent update, and over an earlier put, unless that call has found no
     * record and created one. To empty a record but keep concurrent additions, clear its collections in an {@link #update}.
     *
     * @throws QuorumException if too few replicas respond in time, or no primary replica responds; see
     *     {@link Store#delete(String, Option...)}
     * @throws io.dynamo.api.OverloadedException if the node has no capacity for the request; retry after
     *     {@link io.dynamo.api.OverloadedException#retryAfter()}
     * @throws io.dynamo.api.UnavailableException if the node or client is closed, no node is reachable, or the calling
     *     thread is interrupted
     */
    public void delete(String key, Option... options) {
        calls.run("delete", () -> store.delete(key, options));
    }

    /**
     * Deletes all records whose keys begin with a prefix; see {@link Store#deleteAll}. After a failure, call it again.
     *
     * @return the number of records deleted
     * @throws IllegalArgumentException if the prefix is empty
     */
    public long deleteAll(String prefix, Option... options) {
        return calls.block("deleteAll", () -> store.deleteAll(prefix, options));
    }

    /**
     * Reads the records whose keys begin with a prefix; see {@link Store#scan}. The records are sorted by key if the
     * prefix begins with a key group, which is a name in braces such as <code>{room-7}</code>.
     *
     * @return keys and records, read lazily. If a record cannot be mapped to the record class, only its
     *     {@code getValue()} throws
     */
    public Stream<Map.Entry<String, R>> scan(String prefix, Option... options) {
        return calls.stream("scan", () -> store.scan(prefix, options).map(mapper::read));
    }

    /**
     * Finds the records whose field equals a value, or whose set contains it. It returns what {@code scan("")} with that
     * filter would return, in the same order and with the same options, but reads only the candidates that an index
     * lists. While a new index is being built, it scans. It enforces no uniqueness; see {@link io.dynamo.api.Claims}.
     *
     * <pre>{@code
     * record User(@Indexed String email, @Indexed Set<String> teams) {}
     *
     * Optional<Map.Entry<String, User>> ada = users.find("email", "ada@example.org").findFirst();
     * }</pre>
     *
     * @param field the name of a component with {@link Indexed}
     * @param value a value of that component's type, or of its elements
     * @return keys and records, read lazily. If a record with this stored value cannot be mapped to the record class,
     *     only its {@code getValue()} throws
     * @throws IllegalArgumentException if the component is not indexed, or the value has another type
     * @throws QuorumException from the stream, if too few primary replicas of a partition respond
     */
    public Stream<Map.Entry<String, R>> find(String field, Object value, Option... options) {
        var lookup = mapper.lookup(field, value);
        return calls.stream(
                "find",
                () -> store.candidates(lookup.query(), /* declares= */ true, options)
                        .map(lookup::match)
                        .flatMap(Optional::stream));
    }

    /** Counts the records whose keys begin with a prefix, without reading them here; see {@link Store#count}. */
    public long count(String prefix, Option... options) {
        return calls.block("count", () -> store.count(prefix, options));
    }

    /**
     * Reads many records at once; see {@link Store#getAll}.
     *
     * @return the records that exist, in the order in which their keys were given; unmodifiable. If a record cannot be
     *     mapped to the record class, the map has its key, and throws only when that value is accessed
     * @throws DynamoException the first failure, if a key cannot be read; a partial result is never returned
     */
    public Map<String, R> getAll(Collection<String> keys, Option... options) {
        return calls.block("getAll", () -> mapper.read(keys, store.getAll(keys, options)));
    }

    /**
     * Watches a record for changes; see {@link Store#watch}. If a later value cannot be mapped to the record class, it
     * is skipped and reported by {@link Watch#problem()}.
     *
     * @param listener gets what {@link #get} would return. It may get an equal record again, for example after a change
     *     of a field that the class does not declare
     */
    public Watch watch(String key, Consumer<Optional<R>> listener, Option... options) {
        Objects.requireNonNull(listener, "listener");
        return calls.block(
                "watch",
                () -> store.watch(key, new KeyWatch.Listener<>(read -> mapper.read(key, read), listener), options));
    }

    /**
     * Watches all records whose keys begin with a prefix; see {@link Store#watchGroup}. A value that cannot be mapped
     * to the record class is skipped and reported by {@link Watch#problem()}.
     *
     * @param prefix the beginning of the keys; it must begin with a whole group, such as <code>{room-7}</code>
     * @param listener gets the key and what {@link #get} would return, which is empty after a delete or expiry
     */
    public Watch watchGroup(String prefix, BiConsumer<String, Optional<R>> listener, Option... options) {
        Objects.requireNonNull(listener, "listener");
        return calls.block(
                "watchGroup",
                () -> store.watchGroup(
                        prefix, new GroupWatch.Listener<>((key, read) -> mapper.read(key, read), listener), options));
    }

    /** {@return an asynchronous view of these records} It blocks only as {@link io.dynamo.api.AsyncStore} does. */
    public AsyncRecords<R> async() {
        return new AsyncRecords<>(store, lenient, mapper, calls);
    }
}
