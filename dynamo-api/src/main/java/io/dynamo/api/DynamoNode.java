package io.dynamo.api;

import io.dynamo.proto.NodeStatus;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Runs one node of a Dynamo cluster inside the application's process. Several nodes may run in one JVM. To look
 * inside a node, or to listen to its events, see {@link io.dynamo.api.inspect}.
 *
 * <p>Thread: every method may be called by any thread.
 */
public interface DynamoNode extends Dynamo {

    /**
     * Opens a node from a HOCON, JSON or properties file. Opens its storage, binds its transport, and waits up to
     * {@code cluster.ready-timeout} until enough members are reachable for a quorum. The node may still be recovering
     * data when this returns. Before you stop another node, wait until {@link io.dynamo.api.admin.Health#ready()}.
     *
     * @throws ConfigException if the configuration is wrong; lists every problem found
     * @throws StorageFailedException if the storage cannot be opened or is damaged
     * @throws UnavailableException if the cluster refuses the node, or no seed answers
     */
    static DynamoNode open(Path file) {
        Objects.requireNonNull(file, "file");
        return open(DynamoConfig.load(file));
    }

    /** Opens a node; see {@link #open(Path)}. */
    static DynamoNode open(DynamoConfig config) {
        Objects.requireNonNull(config, "config");
        return NodeProvider.find().open(config);
    }

    /**
     * Opens a whole cluster in this JVM, with storage in memory and in-process transport. Its nodes are {@code a},
     * {@code b}, {@code c} and so on.
     *
     * @param nodes the number of nodes, 1 to 26
     * @return the cluster, ready for requests
     */
    static LocalCluster local(int nodes) {
        return local(nodes, DynamoConfig.empty());
    }

    /**
     * Opens a whole cluster in this JVM, with storage and transport as configured.
     *
     * @param nodes the number of nodes, 1 to 26
     * @param config the settings that all nodes share; ids, members, ports and directories are set for each node
     * @return the cluster, ready for requests
     */
    static LocalCluster local(int nodes, DynamoConfig config) {
        return local(nodes, config, id -> "");
    }

    /**
     * Opens a whole cluster in this JVM, with its nodes in zones; see {@link #local(int, DynamoConfig)}.
     *
     * @param zones gives {@code node.zone} for the id of a node, also of one that is added later; an empty zone leaves
     *     the setting as it is
     */
    static LocalCluster local(int nodes, DynamoConfig config, UnaryOperator<String> zones) {
        Objects.requireNonNull(config, "config");
        return NodeProvider.find().local(nodes, config, Objects.requireNonNull(zones, "zones"));
    }

    /** {@return this node's id} */
    String id();

    /**
     * Opens a typed store whose reconciler is known: from {@code stores.NAME.reconciler}, or because its mode is
     * {@code lww}.
     *
     * @param codec encodes the values; its type must be the one that the named reconciler merges
     * @throws IllegalArgumentException if the configuration names no reconciler for this store
     */
    <V> Store<V> store(String name, Codec<V> codec);

    /** {@return the state of this node: its counters, its background work, and how it sees the other members} Does not block. */
    NodeStatus status();

    /**
     * Closes the node. Refuses new requests, lets running ones finish for up to the request timeout, makes the storage
     * durable, and releases threads, ports and files. Idempotent.
     */
    @Override
    void close();
}
