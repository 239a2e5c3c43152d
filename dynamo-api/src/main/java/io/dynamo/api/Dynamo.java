package io.dynamo.api;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.Health;

/**
 * The entry point to a cluster: an embedded {@link DynamoNode}, or a {@code DynamoClient} outside the cluster. Their
 * stores behave alike, so code that takes a {@code Dynamo} runs on either.
 *
 * <p>Thread: every method may be called by any thread.
 */
public interface Dynamo extends AutoCloseable {

    /**
     * Opens a typed store. The first call anywhere in the cluster defines the store's mode: {@code lww} if the
     * reconciler is {@link Reconciler#lastWriteWins()}, else {@code siblings}.
     *
     * <p>If a store is opened more than once, pass the same codec and reconciler objects each time. Keep a method
     * reference such as {@code Cart::merge} in a constant, since each evaluation may create a new object. There is one
     * exception, for tools: a store can also be opened with {@link Codec#bytes()} and no merge function.
     *
     * @param name any name; the configuration need not mention it
     * @throws IllegalStateException if the store was opened before with another codec or reconciler, and not
     *     dropped since
     * @throws IllegalArgumentException if the name is not valid, or if the store's mode or N in the cluster conflicts
     *     with the reconciler or this node's configuration
     */
    <V> Store<V> store(String name, Codec<V> codec, Reconciler<V> reconciler);

    /**
     * Returns the interface that changes the running cluster: a member leaves, a dead one is removed, or a store gets
     * another N, R or W.
     *
     * @return the same object at every call
     */
    ClusterAdmin admin();

    /**
     * {@return whether requests can be served} A client asks one of its nodes; if none answers, it is not
     * {@code serving}.
     */
    Health health();

    /** Releases threads, ports and files. Later operations fail with {@link UnavailableException}. Idempotent. */
    @Override
    void close();
}
