package io.dynamo.spi;

import io.dynamo.api.WriteId;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.KeyObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Serves clients outside the node's process; a transport makes it available on the network. Values are bytes: each
 * client has its own codec and reconciler.
 *
 * <p>Thread-safe; no method blocks.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public interface ClientService {

    /**
     * Opens a store. Its requests count towards the limits of the node, and complete on the given executor.
     *
     * @param mode the mode that the client expects, which defines a new store; {@code UNDECIDED} accepts any mode
     * @param executor the executor on which requests complete; its tasks do not block
     * @throws IllegalArgumentException if the name is not valid, or the store has another mode
     */
    @SuppressWarnings("exports") // Only the library's own transport calls it.
    ByteStore store(String name, StoreMode mode, Executor executor);

    /** {@return the mode of a store, siblings or last write wins} Cheap enough to call for each request. */
    StoreMode mode(String store);

    /** {@return the setting {@code limits.value}, in bytes} */
    int valueBytesMax();

    /** Counts a call that the transport has rejected because the node is overloaded. */
    void countShed();

    /**
     * Returns whether a request that had its quorum has recently waited for a primary replica that did not answer.
     * That takes up to a third of its timeout, and is no sign of overload.
     *
     * @param nanos how far to look back
     */
    boolean hasAwaitedPrimaryWithin(long nanos);

    /**
     * Reports the key of each read and write that the node receives from a client or from its application.
     *
     * @return the action that ends the reports
     */
    @SuppressWarnings("exports") // Only the library's own transport calls it.
    Runnable observeKeys(KeyObserver observer);

    /** Creates a {@link WriteId} for a client that sent none. */
    WriteId newWriteId();

    /**
     * Returns the name of the cluster with its id.
     *
     * @return {@code NAME/ID}
     */
    String cluster();

    /**
     * Returns the position of a key on the ring (Dynamo §4.2).
     *
     * @return its position and partition
     */
    Location locate(String key);

    /** {@return the placement of partitions on members, as this node knows it now} */
    RingView ring();

    /** {@return the digest of the current {@link #ring}} Cheap enough to call for each request. */
    long ringDigest();

    /** Returns the interface for membership changes and other administration. */
    ClusterAdmin admin();

    /** {@return whether the node can serve requests} */
    Health health();

    /**
     * The position of a key on the ring (Dynamo §4.2).
     *
     * @param position the upper 64 bits of the key's hash, unsigned
     */
    record Location(long position, int partition) {}

    /**
     * The placement of a cluster, with the settings that clients need.
     *
     * @param digest identifies the placement: equal placements have equal digests
     * @param nowMillis the node's wall clock, in milliseconds since the Unix epoch
     * @param writeIdRetention how long the node remembers write ids
     * @param preferenceLists the preference list of each partition, as indexes into {@code members} (Dynamo §4.3)
     * @param defaultN the N of stores that do not override it
     */
    record RingView(
            long digest,
            long nowMillis,
            Duration writeIdRetention,
            List<Member> members,
            List<List<Integer>> preferenceLists,
            int defaultN) {}

    /**
     * A member of the cluster.
     *
     * @param zone the member's zone, such as a data center; may be empty
     */
    record Member(String id, Address address, String zone) {}
}
