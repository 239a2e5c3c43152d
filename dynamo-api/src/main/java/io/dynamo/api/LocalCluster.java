package io.dynamo.api;

import java.util.List;

/**
 * Runs a whole cluster in one JVM, for tests, demonstrations and development.
 *
 * <p>Thread-safe. Node ids are {@code a}, {@code b}, {@code c} and so on; upper case is accepted.
 */
public interface LocalCluster extends AutoCloseable {

    /**
     * Returns a running node.
     *
     * @throws IllegalArgumentException if there is no such node
     * @throws IllegalStateException if the node was killed or removed
     */
    DynamoNode node(String id);

    /**
     * Returns the running nodes.
     *
     * @return the nodes, sorted by id
     */
    List<DynamoNode> nodes();

    /**
     * Stops a node as if its process had died: running requests are dropped, and nothing more is synced. Data that was
     * already synced remains.
     *
     * @throws IllegalStateException if called on one of that node's own threads, in which case the node keeps running
     */
    void kill(String id);

    /**
     * Restarts a killed node with the data that it had stored.
     *
     * @throws IllegalStateException if the node is running, or was removed
     */
    DynamoNode restart(String id);

    /**
     * Creates a network partition between some nodes and all others, with any transport. The given nodes can still
     * reach each other, and remote clients can reach every node. Messages across the partition fail at once, as on a
     * broken connection; those already sent may still arrive.
     *
     * <p>Each call adds a partition, which lasts until {@link #heal}, even if its nodes restart. Meanwhile,
     * {@link #add} and {@link #remove} throw {@link IllegalStateException}.
     *
     * @throws IllegalArgumentException if one of the nodes does not exist
     */
    void isolate(String... ids);

    /**
     * Ends all network partitions, and waits until the running nodes have reconnected. They then synchronize in the
     * background. Killed nodes stay stopped. As with {@link #restart}, the wait for a node ends after 10 s.
     */
    void heal();

    /**
     * Starts one more node, which joins the cluster and gets its share of the data. Add one node at a time.
     *
     * @return the new node, whose id is the next unused letter; it serves requests while it copies its data
     */
    DynamoNode add();

    /**
     * Moves a node's data to the other nodes, then stops it. A killed node is removed, and its data is copied from the
     * others.
     *
     * @throws IllegalArgumentException if it is the last node
     * @throws UnavailableException if no majority of the nodes agrees within 20 s
     */
    void remove(String id);

    /**
     * Closes every running node. Idempotent.
     *
     * @throws IllegalStateException if called by a thread of one of the nodes, as for {@link DynamoNode#close}; close
     *     the cluster from a thread of the application
     */
    @Override
    void close();
}
