package io.dynamo.api;

import io.dynamo.proto.NodeStatus;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * A node of a Dynamo cluster that is embedded in the application's process. The node stores its share of the data, and
 * accepts requests for any key.
 *
 * <pre>{@code
 * try (DynamoNode node = DynamoNode.open(Path.of("dynamo.conf"))) {
 *     Store<String> names = node.store("names", Codec.utf8(), Reconciler.lastWriteWins());
 *     names.put("user-1", "Alice");
 *     Optional<String> name = names.get("user-1").value();
 * }
 * }</pre>
 *
 * <p>Several nodes may run in one JVM. For tests, {@link #local(int)} starts a whole cluster without a configuration
 * file. To inspect a node or subscribe to its events, see {@link io.dynamo.api.inspect}.
 *
 * <p>This interface is thread-safe.
 */
public interface DynamoNode extends Dynamo {

    /**
     * Starts a node that is configured by a HOCON, JSON or properties file. This method opens the storage, binds the
     * transport, and waits up to {@code cluster.ready-timeout} until enough members are reachable for a quorum.
     *
     * <p>A new node with {@code cluster.seeds} first waits until it can join their cluster, or form a new one with
     * them. It waits for up to an hour, unless {@code cluster.ready-timeout} is set, and logs which seeds are missing.
     *
     * <p>A node with seeds must set {@code storage.engine} or {@code storage.rocksdb.path}. If it stores its data in
     * memory, it must also set {@code node.id}. A node whose address is not loopback must have at least one seed, which
     * may be the node itself.
     *
     * <p>The node may still be recovering data when this method returns. In a rolling restart, wait for
     * {@link io.dynamo.api.admin.Health#ready()} on every node before you stop the next node.
     *
     * @throws ConfigException if the configuration is invalid; the exception lists every problem found
     * @throws StorageFailedException if the storage cannot be opened or is corrupt
     * @throws UnavailableException if the cluster rejects the node, or no seed responds
     */
    static DynamoNode open(Path file) {
        Objects.requireNonNull(file, "file");
        return open(DynamoConfig.load(file));
    }

    /**
     * Starts a node with the given configuration; see {@link #open(Path)}.
     *
     * @throws ConfigException if the configuration is invalid; the exception lists every problem found
     * @throws StorageFailedException if the storage cannot be opened or is corrupt
     * @throws UnavailableException if the cluster rejects the node, or no seed responds
     */
    static DynamoNode open(DynamoConfig config) {
        Objects.requireNonNull(config, "config");
        return NodeProvider.find().open(config);
    }

    /**
     * Starts a whole cluster in this JVM, with in-memory storage and the in-process transport. The nodes are named
     * {@code a}, {@code b}, {@code c} and so on.
     *
     * @param nodes the number of nodes, 1 to 26
     * @return the cluster, ready for requests
     */
    static LocalCluster local(int nodes) {
        return local(nodes, DynamoConfig.empty());
    }

    /**
     * Starts a whole cluster in this JVM, with the configured storage and transport.
     *
     * @param nodes the number of nodes, 1 to 26
     * @param config the settings that all nodes share; ids, seeds, ports and directories are set for each node
     * @return the cluster, ready for requests
     * @throws ConfigException if the configuration is invalid
     */
    static LocalCluster local(int nodes, DynamoConfig config) {
        return local(nodes, config, id -> "");
    }

    /**
     * Starts a whole cluster in this JVM, with its nodes in zones; see {@link #local(int, DynamoConfig)}.
     *
     * @param zones maps a node id to its {@code node.zone}, including for nodes that are added later; an empty string
     *     keeps the configured zone
     * @throws IllegalArgumentException if only some of the nodes have a zone, or two zones differ only in case
     */
    static LocalCluster local(int nodes, DynamoConfig config, UnaryOperator<String> zones) {
        Objects.requireNonNull(config, "config");
        return NodeProvider.find().local(nodes, config, Objects.requireNonNull(zones, "zones"));
    }

    /** {@return this node's id} */
    String id();

    /**
     * Opens a store with the reconciler that is configured as {@code stores.NAME.reconciler}. A store whose mode is
     * {@code lww} (last-write-wins) does not need that setting.
     *
     * @param codec encodes the values; if the reconciler is that of a built-in cart, pass the cart's {@code CODEC}
     * @throws IllegalArgumentException if the configuration names no reconciler for this store, or one that does not
     *     fit the codec or the store's mode
     */
    <V> Store<V> store(String name, Codec<V> codec);

    /**
     * Returns the status of this node, including its counters, its background work and its view of the other members.
     * This method does not block.
     */
    NodeStatus status();

    /**
     * Shuts the node down gracefully. The node finishes the accepted calls as {@link Dynamo#close} describes, for at
     * most {@code request.timeout}. It then syncs its storage and releases its threads, ports and files.
     */
    @Override
    void close();
}
