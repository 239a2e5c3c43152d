package io.dynamo.api;

/**
 * Merges concurrent values of one key (Dynamo §4.4, semantic reconciliation).
 *
 * <p>The merge must be commutative, associative and idempotent, or replicas that merge in different orders will
 * disagree. {@link ReconcilerLaws} checks this in a test. The result must depend on nothing but the arguments, so not
 * on a clock.
 *
 * <p>Thread: called on application and callback threads, never on a node's internal ones. If it throws, the siblings
 * stay unchanged and the caller gets a {@link ValueException}.
 */
@FunctionalInterface
public interface Reconciler<V> {

    /**
     * Merges two concurrent values.
     *
     * @return a value that contains the changes of both
     */
    V merge(V a, V b);

    /**
     * Returns the policy that never merges. While a key has several values, {@link ReadResult#value()} throws a
     * {@link ConflictException}, and the application chooses from {@link ReadResult#siblings()}.
     *
     * @return the policy, always the same object
     */
    static <V> Reconciler<V> siblings() {
        return BuiltInReconciler.siblingsChoice();
    }

    /**
     * Returns the policy that keeps the value with the highest timestamp (Dynamo §4.4, "last write wins"). All other
     * concurrent writes are lost. It gives a new store the mode {@code lww}, and cannot open a store that keeps
     * siblings.
     *
     * @return the policy, always the same object
     */
    static <V> Reconciler<V> lastWriteWins() {
        return BuiltInReconciler.lastWriteWinsChoice();
    }
}
