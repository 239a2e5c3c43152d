package io.dynamo.core.peer;

import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.wire.Message;

/** Represents a member of the cluster as this node sees it; this node itself is a peer too. Thread-safe. */
public interface Peer {

    /** Returns the node id. */
    String id();

    /** Returns whether the peer is this node. */
    boolean isSelf();

    /**
     * Returns whether the peer is healthy. If it is not, a fallback is asked in its place, and it is asked last (Dynamo
     * §4.6).
     *
     * @return true for self
     */
    default boolean isUp() {
        return isSelf() || (isLinked() && !isSuspected());
    }

    /**
     * Returns whether the failure detector of this node suspects the peer. Other nodes may see it differently (Dynamo
     * §4.8.3).
     *
     * @return true while it is to be asked last
     */
    boolean isSuspected();

    /**
     * Returns whether there is a working link to the peer.
     *
     * @return true for self
     */
    boolean isLinked();

    /** Returns the id of the peer's linked incarnation, which changes when it restarts; 0 without a link. */
    default long incarnationId() {
        return 0;
    }

    /**
     * Sends a request to the peer.
     *
     * @param id the request id; 0 if no response is wanted
     * @param timeoutMicros how long this node waits
     * @return false if it is certain that the request will not arrive
     */
    boolean send(long id, long timeoutMicros, Message.Request request);

    /** Sends the response to the peer's request with this id. */
    void reply(long id, Message.Response response);

    /**
     * Returns the time after which the peer's answer is overdue, estimated from recent response times.
     *
     * @return nanoseconds; 0 if it was never asked
     */
    long overdueNanos();

    /** Returns the shortest recent round trip of a heartbeat if the peer is in another zone, else 0 (ADR 0058). */
    long distanceNanos();

    /** Returns the longest recent round trip of a heartbeat, in any zone. */
    long longestTripNanos();

    /**
     * Records the response time of an answer.
     *
     * @param elapsedNanos the time since it was asked
     */
    void answered(long elapsedNanos);

    /** Records a request that the peer can answer without any other node. */
    void asked(long nowNanos);

    /** Records that something arrived from the peer, even a late answer or a refusal. */
    void replied();

    /** Requests a probe of the peer: an answer is overdue, but another node may be the cause. */
    void doubted();

    /**
     * Returns the cost of asking the peer. This node has the lowest, then come the fastest members, suspected ones, and
     * unreachable ones.
     *
     * @return a number for comparison only
     */
    default long cost() {
        if (isSelf()) {
            return -1;
        }
        // Distance weighs more, so that a few slow answers nearby do not send requests to another region.
        return !isLinked()
                ? Long.MAX_VALUE
                : isSuspected() ? Long.MAX_VALUE - 1 : overdueNanos() + 16 * distanceNanos();
    }

    /**
     * Returns a number that changes when the peer comes back on another data directory. It may then lack writes that it
     * has acknowledged before.
     *
     * @return a count kept by this node
     */
    default int dataGeneration() {
        return 0;
    }

    /**
     * Returns how much background work the peer's current request latency allows, as of its last heartbeat.
     *
     * @return 1 without a link
     */
    default double backgroundShare() {
        return 1;
    }

    /**
     * Returns whether the peer is catching up as of its last heartbeat, so that no other node may be stopped: it has
     * data to recover, writes to hand off, or no link to this node.
     *
     * @return false for this node itself
     */
    default boolean isCatchingUp() {
        return false;
    }

    /** Returns whether writes that the peer has lost may have only one copy, as of its last heartbeat. */
    default boolean isCheckingRedundancy() {
        return false;
    }

    /** Returns whether another member's storage accepts writes, as of its last heartbeat. */
    default StorageState storage() {
        return StorageState.WRITABLE;
    }

    /** Returns how many partitions the peer has yet to copy, as of its last heartbeat; 0 for this node itself. */
    default int copying() {
        return 0;
    }

    /**
     * Estimates the time on the peer's wall clock, from its last heartbeat and the time that has passed since.
     *
     * @return 0 if there was no heartbeat
     */
    default long wallMillis(long nowNanos) {
        return 0;
    }

    /**
     * Returns whether the peer was removed from the cluster, so that no node waits for it.
     *
     * @return false for this node itself
     */
    default boolean isRemoved() {
        return false;
    }

    /**
     * Returns why the peer cannot be reached.
     *
     * @return the reason; empty if it can be reached
     */
    String problem();
}
