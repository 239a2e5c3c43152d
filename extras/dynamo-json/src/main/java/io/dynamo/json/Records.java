package io.dynamo.json;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.document.Document;
import io.dynamo.internal.KeyWatch;
import io.dynamo.internal.Stores;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores plain Java records, and merges concurrent updates field by field (Dynamo §4.4). See docs/modelling.md.
 *
 * <pre>{@code
 * record Player(String name, @Sum long coins, Set<String> badges) {}
 *
 * Records<Player> players = Records.open(dynamo, "players", new Player("", 0, Set.of()));
 * players.update("alice", p -> new Player(p.name(), p.coins() + 5, p.badges()));
 * }</pre>
 *
 * <ul>
 *   <li>Concurrent changes of different fields, set elements and map entries all survive, at any depth. Of two changes
 *       of the same one, the later wins. A list, an array or a {@link Whole} is one value.
 *   <li>A {@link Sum} counts each acknowledged update exactly once.
 *   <li>Setting an element or entry wins over its concurrent removal. Removing a nested record wins over a concurrent
 *       change inside it.
 *   <li>Stored fields that the class does not declare are preserved. Top-level fields that are not stored yet take
 *       their values from the initial record. Fields that a stored nested record lacks are empty, zero or null.
 * </ul>
 *
 * <p>Thread, limits and errors: as for {@link Store}. Reading a value that does not fit the class, or that its
 * constructor refuses, throws {@link IllegalStateException}; {@link #put} replaces it.
 */
public final class Records<R extends Record> {
    private final Store<Document> store;
    private final RecordMapper<R> mapper;

    private Records(Store<Document> store, RecordMapper<R> mapper) {
        this.store = store;
        this.mapper = mapper;
    }

    /**
     * Opens a store of records. It may be open with several classes at once.
     *
     * @param initial what the first update of a key starts from. Its values are stored with that update, and lose to
     *     any concurrent change. Its sums must be 0, and its sets and maps empty
     * @throws IllegalArgumentException if a field cannot be merged or would lose its order, the initial record has entries
     *     or sums, or the store has the mode {@code lww}
     */
    public static <R extends Record> Records<R> open(Dynamo dynamo, String name, R initial) {
        Objects.requireNonNull(dynamo, "dynamo");
        RecordMapper<R> mapper = new RecordMapper<>(name, Objects.requireNonNull(initial, "initial"));
        return new Records<>(dynamo.store(name, Document.CODEC, Document.RECONCILER), mapper);
    }

    /**
     * Reads a record.
     *
     * @return the record; empty if the key was never updated, was deleted or has expired
     */
    public Optional<R> get(String key, Option... options) {
        return mapper.read(key, store.get(key, options));
    }

    /**
     * Changes a record, and stores the difference. A missing key is created, even if the function changes nothing.
     * Expiry and {@link Option#retryOf} work as in {@link Store#update}. If no owner of the key is reachable, the
     * function may get the initial record although the key exists.
     *
     * @param change may run more than once. It gets a copy of its own, whose collections it may change in place
     * @return the record after this update, without concurrent ones
     * @throws IllegalArgumentException if a sum would leave its range, or the record could not be read back; nothing is changed
     */
    public R update(String key, UnaryOperator<R> change, Option... options) {
        return mapper.read(
                key, store.update(key, mapper.update(key, change), options).orElseThrow());
    }

    /**
     * Changes a record as {@link #update} does, but leaves a missing key alone.
     *
     * @return the record after this update; empty if the key is missing
     * @throws QuorumException if no owner of the key answers, as for {@link #delete}
     */
    public Optional<R> updateIfPresent(String key, UnaryOperator<R> change, Option... options) {
        return store.update(key, mapper.updateIfPresent(key, change), RequestOptions.needingOwner(options))
                .map(changed -> mapper.read(key, changed));
    }

    /**
     * Stores a record, as an {@link #update} that ignores the old value. Only the difference is written, and fields that
     * this class does not declare are preserved. A stored value that this class cannot read is replaced completely.
     *
     * <p>A {@link Sum} changes by its difference: two concurrent puts that both take it from 100 to 150 leave 200.
     *
     * @throws QuorumException if no owner of the key answers, as for {@link #delete}
     */
    public void put(String key, R record, Option... options) {
        Stores.lenient(store).update(key, mapper.put(key, record), RequestOptions.needingOwner(options));
    }

    /**
     * Deletes a record. If there is a concurrent update, only the changes that it made survive.
     *
     * @throws QuorumException if no owner of the key answers; see {@link Store#delete(String, Option...)}
     */
    public void delete(String key, Option... options) {
        store.delete(key, options);
    }

    /**
     * Reads the records whose keys begin with a prefix; see {@link Store#scan}. They are sorted if it begins with a group.
     *
     * @return keys and records, read lazily. If a record does not fit the class, only its {@code getValue()} throws
     */
    public Stream<Map.Entry<String, R>> scan(String prefix, Option... options) {
        return store.scan(prefix, options).map(mapper::read);
    }

    /**
     * Reads many records at once; see {@link Store#getAll}.
     *
     * @return the records that exist, in the order in which their keys were given; unmodifiable. If a record does not
     *     fit the class, the map has its key, and throws only when that value is asked for
     * @throws DynamoException the first failure, if a key cannot be read; a partial result never looks complete
     */
    public Map<String, R> getAll(Collection<String> keys, Option... options) {
        return mapper.read(keys, store.getAll(keys, options));
    }

    /**
     * Passes the current record to a listener, and then newer ones; see {@link Store#watch}. A later value that does
     * not fit the class is skipped, and reported by {@link Watch#problem()}.
     *
     * @param listener gets what {@link #get} would return. It may get an equal record again, for example after a change
     *     of a field that the class does not declare
     */
    public Watch watch(String key, Consumer<Optional<R>> listener, Option... options) {
        Objects.requireNonNull(listener, "listener");
        return store.watch(key, new KeyWatch.Listener<>(read -> mapper.read(key, read), listener), options);
    }

    /** {@return the same records with operations that do not block} */
    public AsyncRecords<R> async() {
        return new AsyncRecords<>(store, mapper);
    }
}
