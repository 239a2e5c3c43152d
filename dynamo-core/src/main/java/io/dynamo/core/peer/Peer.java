package io.dynamo.core.peer;

import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.Message;

/** Represents a member of the cluster as this node sees it; this node itself is one, too. Thread: any. */
public interface Peer {

    /**
     * Returns its node id.
     *
     * @return as configured
     */
    String id();

    /**
     * Returns whether it is this node.
     *
     * @return true for one member
     */
    boolean isSelf();

    /**
     * Returns whether it is healthy. If it is not, a fallback is asked in its place, and it is asked last (Dynamo
     * §4.6).
     *
     * @return true for self
     */
    default boolean isUp() {
        return isSelf() || isLinked() && !isSuspected();
    }

    /**
     * Returns whether the failure detector of this node suspects it. Other nodes may see it differently (Dynamo
     * §4.8.3).
     *
     * @return true while it is to be asked last
     */
    boolean isSuspected();

    /**
     * Returns whether there is a working link to it.
     *
     * @return true for self
     */
    boolean isLinked();

    /**
     * Sends it a request.
     *
     * @param id the request id; 0 if no response is wanted
     * @param timeoutMicros how long this node waits
     * @return false if it is certain that the request will not arrive
     */
    boolean send(long id, long timeoutMicros, Message.Request request);

    /** Sends it the response to its request with this id. */
    void reply(long id, Message.Response response);

    /**
     * Returns the time after which its answer is overdue, estimated from recent response times.
     *
     * @return nanoseconds; 0 if it was never asked
     */
    long overdueNanos();

    /**
     * Records the response time of an answer.
     *
     * @param elapsedNanos the time since it was asked
     */
    void answered(long elapsedNanos);

    /**
     * Records a request that it can answer without any other node.
     *
     * @param nowNanos the present time
     */
    void asked(long nowNanos);

    /** Records that something arrived from it, even a late answer or a refusal. */
    void replied();

    /** Requests a probe of it: an answer is overdue, but another node may be the cause. */
    void doubted();

    /**
     * Returns the cost of asking it. This node has the lowest, then come the fastest members, suspected ones, and
     * unreachable ones.
     *
     * @return a number for comparison only
     */
    default long cost() {
        if (isSelf()) {
            return -1;
        }
        return !isLinked() ? Long.MAX_VALUE : isSuspected() ? Long.MAX_VALUE - 1 : overdueNanos();
    }

    /**
     * Returns a number that changes when it comes back on another data directory. It may then lack writes that it has
     * acknowledged before.
     *
     * @return a count kept by this node
     */
    default int copy() {
        return 0;
    }

    /**
     * Returns how much background work its present request latency allows, as of its last heartbeat.
     *
     * @return {@link Handshake.Background#NONE} without a link
     */
    default Handshake.Background background() {
        return Handshake.Background.NONE;
    }

    /**
     * Returns whether no other node may be stopped on its account, as of its last heartbeat: it has data to recover,
     * writes to hand off, or no link to this node.
     *
     * @return false for this node itself
     */
    default boolean isCatchingUp() {
        return false;
    }

    /** Returns how many partitions it has yet to copy, as of its last heartbeat; 0 for this node itself. */
    default int copying() {
        return 0;
    }

    /**
     * Returns whether it was removed from the cluster, so that nobody waits for it.
     *
     * @return false for this node itself
     */
    default boolean isRemoved() {
        return false;
    }

    /**
     * Returns why it cannot be reached.
     *
     * @return the reason; empty if it can be reached
     */
    String problem();
}
