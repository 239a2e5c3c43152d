package io.dynamo.api;

/**
 * Resolves conflicts by merging the concurrent values (siblings) of a key (Dynamo §4.4, semantic reconciliation). This
 * example keeps the highest score:
 *
 * <pre>{@code
 * Reconciler<Long> highest = Math::max;
 * Codec<Long> codec = Codec.of(
 *         score -> ByteBuffer.allocate(Long.BYTES).putLong(score).array(),
 *         bytes -> ByteBuffer.wrap(bytes).getLong());
 * Store<Long> highScores = dynamo.store("high-scores", codec, highest);
 * }</pre>
 *
 * <p>The merge function must be commutative, associative and idempotent, like that of a state-based CRDT. Otherwise,
 * nodes that merge the same siblings in different orders get different results. The result must depend only on the
 * arguments, and not, for example, on the time. Use {@link ReconcilerLaws} to test these properties.
 *
 * <p>Two built-in strategies need no merge function: {@link #siblings()} leaves conflicts to the application, and
 * {@link #lastWriteWins()} keeps the newest value.
 *
 * <p>Implementations must be thread-safe. They are called on application and callback threads, never on a node's
 * internal threads.
 */
@FunctionalInterface
public interface Reconciler<V> {

    /**
     * Merges two concurrent values, without changing them.
     *
     * @return a value that contains the changes of both
     * @throws RuntimeException if the values cannot be merged; the stored siblings remain unchanged, and the caller of
     *     the store receives a {@link ValueException}
     */
    V merge(V a, V b);

    /**
     * Returns the strategy that keeps all concurrent values (Dynamo §4.4, syntactic reconciliation). While a key has
     * several values, {@link ReadResult#value()} throws a {@link ConflictException}, and the application must choose
     * from {@link ReadResult#siblings()}.
     *
     * @return the strategy, always the same instance
     */
    static <V> Reconciler<V> siblings() {
        return BuiltInReconciler.siblingsChoice();
    }

    /**
     * Returns the last-write-wins (LWW) strategy, which keeps the value with the highest timestamp (Dynamo §4.4). All
     * other concurrent writes are lost. A new store that is opened with this strategy gets the mode {@code lww}. An
     * existing store that keeps siblings cannot be opened with it.
     *
     * @return the strategy, always the same instance
     */
    static <V> Reconciler<V> lastWriteWins() {
        return BuiltInReconciler.lastWriteWinsChoice();
    }
}
