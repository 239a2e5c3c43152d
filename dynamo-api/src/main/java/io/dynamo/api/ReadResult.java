package io.dynamo.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of a read: the merged value, the siblings it was merged from, and the context for a subsequent write
 * (Dynamo §4.1).
 */
public interface ReadResult<V> {

    /**
     * Returns the value of the key, with any siblings merged by the store's reconciler. They are merged once, so
     * repeated calls return the same object.
     *
     * @return the value; empty if the key was never written, was deleted or has expired
     * @throws ConflictException if there are several values and the store uses {@link Reconciler#siblings()}
     * @throws ValueException if the reconciler threw an exception
     */
    Optional<V> value();

    /**
     * Returns the siblings, which are the concurrent values before reconciliation, in a deterministic order. If the
     * values are documents that were written concurrently with a delete, they are merged into one sibling without the
     * deleted content. No sibling is returned if the delete has removed their root.
     *
     * @return the values; empty if the key was never written, was deleted or has expired
     */
    List<V> siblings();

    /**
     * Returns the context of the versions that this read has seen. Pass it to the put or delete that follows.
     *
     * @return the context; never {@link Context#none()}, even if nothing was found
     */
    Context context();

    /**
     * Returns when the key expires. If concurrent writes have set different times, this is the latest.
     *
     * @return the time; empty if there is no value, or it never expires
     */
    Optional<Instant> expiresAt();

    /**
     * Returns the nodes whose responses were merged.
     *
     * @return their ids, at least R
     */
    List<String> answered();

    /**
     * Returns whether the guarantee of {@link Option#session} has expired, so that this result may be older than data
     * that the session has already seen. This can happen only if the missing versions are older than
     * {@code session.lifetime}.
     *
     * @return false if the guarantee holds, or if no {@link Option#session} was given
     */
    boolean sessionExpired();

    /**
     * Returns the steps of the request.
     *
     * @return the steps; empty unless requested with {@link Option#trace()}
     */
    Trace trace();
}
