package io.dynamo.api;

/**
 * A CRDT value whose changes need a unique <em>dot</em>, a pair of an actor and a counter, before replicas can merge
 * them. {@link Store#update} stamps all changes of one call with one dot. Until then the changes are pending, and the
 * value can be neither encoded nor merged.
 *
 * <p>An implementation of {@code Store} must meet this contract for each key: <b>a dot is used at most once</b> for a
 * value that was stored or sent, and the counters of one actor only grow. Therefore each store handle draws a random
 * actor and counts from 1 for each key. It draws a new actor for a key if it has forgotten the counter, or if the
 * value that it reads does not know the actor, as after a delete. It
 * reuses a dot only after {@link Outcome#NOT_APPLIED}. A retry of a write sends the same stamped value.
 *
 * <p>A store handle should run one update per key at a time. If a change starts from a value without the handle's
 * previous change, nothing is lost, but the value's causal context grows by one entry for each gap.
 *
 * <p>Thread: stamped values are immutable.
 *
 * @param <V> the implementing type
 */
public interface CrdtValue<V extends CrdtValue<V>> {

    /**
     * Returns whether the value has changes without a dot.
     *
     * @return true if {@link #stamp} must be called before the value is encoded or merged
     */
    boolean hasPendingChanges();

    /**
     * Returns whether the value has seen any change of an actor.
     *
     * @return false if the actor's next change would leave a gap that never closes
     */
    boolean knows(long actor);

    /**
     * Applies the pending changes and gives them a dot.
     *
     * @param actor the actor that makes the changes: 64 random bits that no other store handle uses
     * @param counter the number of this change among the actor's changes of this key, at least 1
     * @return the value with its changes applied; the same value if none are pending
     * @throws IllegalStateException if the value has already seen this dot
     */
    V stamp(long actor, long counter);
}
