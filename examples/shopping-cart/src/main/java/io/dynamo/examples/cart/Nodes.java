package io.dynamo.examples.cart;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.Health;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.proto.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives access to the nodes of this process. Thread-safe. */
interface Nodes extends AutoCloseable {

    /** Returns the ids of the nodes. Requests that name no node use the first one. */
    List<String> ids();

    /** Returns the health of a node. A node that is still opening is live, but neither serving nor ready. */
    Health health(String id);

    /**
     * Returns the store of the carts, accessed through one node.
     *
     * @throws IllegalStateException if the node is still opening or is closed
     */
    Store<AddWinsCart> carts(String id);

    /** Returns a node's view of the members; empty if it is not running. */
    Optional<NodeStatus> view(String id);

    /** Returns the running nodes. */
    List<DynamoNode> running();

    /** Returns a running node, through which the dashboard asks all members. */
    default DynamoNode any() {
        return running().stream()
                .findFirst()
                .orElseThrow(() -> new UnavailableException("no node of this process runs"));
    }

    /** Calls the consumer with each node once it is open, and again after each restart. */
    void whenOpen(Consumer<DynamoNode> consumer);

    /** Returns whether single nodes can be stopped and started. */
    default boolean canStop() {
        return false;
    }

    /**
     * Stops a node at once, as if its process had died. Its data remains.
     *
     * @return false if it is not running
     */
    default boolean stop(String id) {
        throw new UnsupportedOperationException("node " + id + " cannot be stopped alone: stop its process");
    }

    /**
     * Starts a stopped node with its data, and waits some seconds until it is ready.
     *
     * @return false if it is running already
     */
    default boolean start(String id) {
        throw new UnsupportedOperationException("node " + id + " cannot be started alone: start its process");
    }

    @Override
    void close();
}
