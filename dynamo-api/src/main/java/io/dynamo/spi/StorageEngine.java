package io.dynamo.spi;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores bytes by key on one node, in several ordered key spaces (Dynamo §5, local persistence component). It knows
 * nothing of versions or replicas. Keys are ordered as unsigned bytes.
 *
 * <p>Thread: every method may be called by many threads at once. {@link #get} and {@link #scan} are called on the
 * node's lanes and may wait for the disk, but for nothing else. {@link #write} returns at once. A call after
 * {@link #close} throws a {@link StorageException}. A call during it either finishes or throws, and never crashes the
 * process.
 *
 * <p>Errors: a read that fails throws. It never reports a missing key instead.
 */
public interface StorageEngine extends AutoCloseable {

    /**
     * Reads one key.
     *
     * @return the value, or null if there is none. Neither side may change the array, because decoded values point into
     *     it
     * @throws StorageException if the value cannot be read
     */
    byte @Nullable [] get(KeySpace space, byte[] key);

    /**
     * Writes a batch atomically. Reads see it, at the latest, when the completion is called. Batches of one thread are
     * applied in the order of its calls.
     *
     * @param batch the changes. Neither side may change the batch or its arrays afterwards, because they may still be
     *     in transit to other nodes
     * @param durability the failures that the write must survive once it is completed
     * @param completion called once, on any thread, with null on success or else with the failure. It may be called
     *     before this method returns. An engine that refuses a batch because of overload must do so by then, as the
     *     write buffer acknowledges all other batches. If it is never called, the replies to later batches are blocked
     */
    void write(WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion);

    /**
     * Reads a range in ascending order, from a snapshot taken at the time of the call.
     *
     * @param from the first key
     * @param to the first key after the range; null for the end of the key space
     * @return the entries; close the scan after use
     */
    Scan scan(KeySpace space, byte[] from, byte @Nullable [] to);

    /** Makes everything written so far survive a power failure. */
    void flush();

    /**
     * Returns whether reads are as cheap as memory access, so that a cache in front of the engine would be useless.
     *
     * @return false if reads may go to a disk
     */
    default boolean isInMemory() {
        return false;
    }

    /**
     * Returns whether only a reserve of space is left. The node then coordinates only writes that do not grow its data,
     * such as deletes. Writes of other nodes use the reserve as well.
     *
     * @return false if the engine has no limit of its own
     */
    default boolean isFull() {
        return false;
    }

    /**
     * Explains {@link #isFull} to the caller of a refused write.
     *
     * @return what takes the space, and what to do
     */
    default String whyFull() {
        return "delete something, or raise its limit";
    }

    /**
     * Returns how many more tombstones fit, once tombstones take more space than is free. The node then slows puts down,
     * so that the purge can make room.
     *
     * @return {@link Long#MAX_VALUE} while there is no such danger, or if the engine cannot tell
     */
    default long roomForTombstones() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns how many more bytes fit. A member may not leave if its data would fill the others.
     *
     * @return {@link Long#MAX_VALUE} if the engine cannot tell
     */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns a sequence number of the durable data. It grows with each write and never falls, not even across
     * restarts. The other members remember it and so notice when an older copy of the data directory is restored.
     *
     * @return the number; 0 if the engine does not count
     */
    default long durableSequence() {
        return 0;
    }

    /**
     * Returns which durable data was missing when the engine was opened. Reports only a rollback, that is, a consistent
     * older state that lacks the latest writes. An engine that cannot tell which data is damaged must not open.
     *
     * @return a description; empty if nothing is missing, or if the engine cannot tell
     */
    default Optional<String> detectedRollback() {
        return Optional.empty();
    }

    /**
     * Confirms that the node has durably recorded the rollback. Until then, the engine reports it again each time it is
     * opened.
     */
    default void acknowledgeRollback() {}

    /**
     * Sets the listener for damage that a read, a write or the engine's own check finds, including damage found
     * earlier. It is called on any thread, at most once until the next {@link #rebuild}.
     */
    default void onDamage(Consumer<StorageException> listener) {}

    /**
     * Replaces all data, to get rid of damaged files. Returns at once. Until the rebuild ends, writes are refused and
     * reads see the old data; they may fail at the moment of the switch. A crash leaves either the old data or the new.
     *
     * @param content supplies the new data, on a thread that may block. If it throws, the old data stays
     * @param completion called once, on any thread, with null on success or else with the failure
     */
    default void rebuild(Consumer<Sink> content, Consumer<@Nullable StorageException> completion) {
        completion.accept(new StorageException("this storage engine cannot be rebuilt", null));
    }

    /** Receives the data of a {@link #rebuild}. */
    @FunctionalInterface
    interface Sink {

        /**
         * Stores a value, in place of an earlier one of the key. May wait for the disk.
         *
         * @throws StorageException if the rebuild has failed
         */
        void put(KeySpace space, byte[] key, byte[] value);
    }

    /**
     * {@return the engine's metrics, by dotted lower-case name} Two have a meaning for all engines:
     * {@code records.estimated}, about how many records there are, and {@code bytes}, the space that all data takes.
     */
    default Map<String, Long> statistics() {
        return Map.of();
    }

    /** Waits for running calls, makes everything durable and releases all resources. Idempotent. */
    @Override
    void close();

    /** Iterates over a range. Used by one thread at a time. Neither side may change the returned arrays. */
    interface Scan extends Iterator<Map.Entry<byte[], byte[]>>, AutoCloseable {
        /** Releases the snapshot. Idempotent. */
        @Override
        void close();
    }
}
