package io.dynamo.spi;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Carries {@linkplain Frame frames} between nodes, without acknowledgement. A frame may be lost, duplicated or
 * reordered. It is never changed, split, or delivered to another address. Requests, timeouts and retries are handled by
 * the node.
 *
 * <p>A frame must never reach a node of a cluster with a different name, even if it is sent to that node's address. A
 * frame may be empty, and a node may send one to itself. The transport reconnects by itself to a peer that restarts.
 *
 * <p>Implementations must be thread-safe. {@link #send} must not block, and must not call the receiver directly. Frames
 * of one sender normally arrive in order, but the core does not rely on it.
 */
public interface Transport extends AutoCloseable {

    /**
     * Starts listening and delivering. If the configured port is 0, the transport chooses a free one.
     *
     * @return the address for other nodes, with the port that was actually bound
     * @throws RuntimeException if the transport cannot listen. The message must contain the address, as
     *     {@link Address#toString} formats it, and {@link #close} must still succeed
     */
    Address start(Receiver receiver);

    /**
     * Sends a frame. This method does not throw if the peer is unreachable, and the receiver may call it. The queue to
     * each peer must be bounded, so that a stalled peer cannot exhaust the heap.
     *
     * @param to the address that {@link #start} returned on the receiving node
     * @return false if the frame will probably not be delivered: the transport is not started yet or is closed,
     *     there is no connection, the queue to that node is full, or the frame is too large. Neither answer is certain:
     *     an accepted frame may be lost, and a broken connection may already have delivered a frame that was reported
     *     as failed
     */
    boolean send(Address to, Frame frame);

    /**
     * Returns the size of the largest frame. One frame may hold a key with all its siblings, so a node refuses to start
     * unless this is at least 512 KiB more than {@code limits.siblings-bytes}, the limit for such a key. Allow extra headroom,
     * because merging the copies of several replicas can exceed that limit.
     *
     * @return the size in bytes, which never changes; {@link Integer#MAX_VALUE} if there is no limit
     */
    default int maxFrameBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns whether only authenticated callers can connect. An authenticated caller may be just a client, so a node
     * that wants to join must then also prove that it knows the cluster's secret.
     *
     * @return false if anyone can connect
     */
    default boolean isAuthenticated() {
        return false;
    }

    /**
     * Returns when the certificate that this transport currently presents expires, for the node's metrics.
     *
     * @return the time; empty if the transport uses no certificate
     */
    default Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    /**
     * Returns why this transport has no connection to an address, as text for the health report of the node.
     *
     * @return the reason; empty if there is a connection, or nothing is known
     */
    default String problem(Address to) {
        return "";
    }

    /**
     * Returns whether another node rejected the last connection for a permanent reason, such as a different cluster
     * name. A node that wants to join gives up when all its seeds do so.
     *
     * @return false if another attempt may succeed, or nothing is known; if true, {@link #problem} has the reason
     */
    default boolean isRefusedBy(Address to) {
        return false;
    }

    /**
     * Resolves a seed whose host name may have several addresses. This method never blocks. It returns the seed itself
     * if the name is not resolved yet, or has only one address.
     */
    default List<Address> resolve(Address seed) {
        return List.of(seed);
    }

    /**
     * Starts serving clients outside the cluster, if this transport supports them. Called at most once, after
     * {@link #start}, when the node is ready. The transport must reject client calls that arrive earlier.
     *
     * @param node an internal interface of the node. A transport that wraps another one must pass it on, and other
     *     plug-ins ignore it
     */
    default void serve(ClientService node) {}

    /** Stops delivering and releases ports and threads, so that the address can be reused at once. Idempotent. */
    @Override
    void close();

    /** Receives the frames that arrive. */
    @FunctionalInterface
    interface Receiver {
        /** Handles a frame. This method is called on the transport's I/O threads, and must not block. */
        void receive(Frame frame);

        /**
         * Returns the receiver for the frames from one authenticated node. It drops frames that name another node as
         * their sender.
         *
         * @param node the node id that the transport has verified
         * @return the receiver for all frames of that connection
         */
        default Receiver from(String node) {
            return this;
        }
    }
}
