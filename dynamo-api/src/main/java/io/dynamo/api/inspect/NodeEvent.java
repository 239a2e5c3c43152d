package io.dynamo.api.inspect;

import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.proto.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An event that occurred on one node, from that node's point of view.
 *
 * <p>A key is <em>watched</em> after {@link EventSubscription#watch}.
 *
 * <p>Any release may add event types, so a listener should ignore those that it does not know.
 */
public sealed interface NodeEvent {

    /** {@return the node that emitted the event} */
    String node();

    /**
     * Returns when it happened.
     *
     * @return the time by the wall clock of that node
     */
    Instant at();

    /** The operation of a request. */
    enum Operation {
        /** A read. */
        GET,
        /** A write of a value. */
        PUT,
        /** A write of a tombstone. */
        DELETE
    }

    /**
     * A request has ended: it was answered, and late responses of replicas have arrived or timed out.
     *
     * <p>A write that this node forwarded is reported twice, here and by its coordinator. Here
     * {@code trace.coordinator()} is the other node.
     *
     * @param writeId the id of a write, as in {@link io.dynamo.api.WriteResult#id}; empty for a read
     * @param request the number of the request at this node, which also appears in each {@link RequestServed}; 0 if no
     *     other node was contacted
     * @param problem why it failed, as human-readable text; empty if it succeeded
     * @param trace its messages, late ones included
     */
    record RequestDone(
            String node,
            Instant at,
            Operation operation,
            String store,
            String key,
            Optional<WriteId> writeId,
            long request,
            String problem,
            Trace trace)
            implements NodeEvent {

        /** {@return whether the request succeeded} */
        public boolean ok() {
            return problem.isEmpty();
        }
    }

    /**
     * This node has served another node's request for a watched key, as a replica. If the two nodes share a clock, the
     * event gives the transit time of each message between them, which a {@link Trace} can only estimate.
     *
     * @param coordinator the id of the node that asked
     * @param request the number of the request at that node, as in {@link RequestDone}
     * @param took how long this node took to serve the request
     */
    record RequestServed(
            String node, Instant at, String store, String key, String coordinator, long request, Duration took)
            implements NodeEvent {}

    /**
     * This node has stored new versions of a watched key, or the watch has begun.
     *
     * @param record the current record
     */
    record RecordChanged(String node, Instant at, LocalRecord record) implements NodeEvent {}

    /**
     * This node has stored a write for a primary replica that could not be reached (hinted handoff, Dynamo §4.6).
     *
     * @param target the primary replica's id
     */
    record HintStored(String node, Instant at, String store, String key, String target) implements NodeEvent {}

    /**
     * A primary replica has accepted a write that this node stored for it.
     *
     * @param target the primary replica's id
     */
    record HintDelivered(String node, Instant at, String store, String key, String target) implements NodeEvent {}

    /**
     * A primary replica has not accepted a write that this node stores for it. This node keeps the hint and retries
     * later.
     *
     * @param target the primary replica's id
     * @param reason the primary replica's response or the lack of one, as human-readable text
     */
    record HintRefused(String node, Instant at, String store, String key, String target, String reason)
            implements NodeEvent {}

    /**
     * This node has compared a partition with another primary replica by their Merkle trees (anti-entropy, Dynamo
     * §4.7).
     *
     * @param with the other primary replica's id
     * @param hashesCompared how many hashes this node has sent
     * @param path the tree nodes whose hashes differed, from the root down, each as its store and its path:
     *     {@code carts/3f}
     * @param keysDiffering the number of keys that had to be repaired on either replica
     */
    record ReplicasCompared(
            String node,
            Instant at,
            int partition,
            String with,
            long hashesCompared,
            List<String> path,
            long keysDiffering)
            implements NodeEvent {

        /** Copies the list. */
        public ReplicasCompared {
            path = List.copyOf(path);
        }

        /** {@return whether this node lacked most of the keys, and so copied them without descending the trees} */
        public boolean copied() {
            return path.isEmpty() && keysDiffering > 0;
        }
    }

    /**
     * The state of a member has changed in this node's view (Dynamo §4.8.3).
     *
     * @param from its previous state
     * @param to its new state
     * @param reason the reason for the new state, as human-readable text; empty if the member is up
     */
    record MemberChanged(
            String node, Instant at, String member, MemberStatus.State from, MemberStatus.State to, String reason)
            implements NodeEvent {}

    /**
     * This node has sent its view of the membership to another member (gossip, Dynamo §4.8.1).
     *
     * @param to the other member's id
     * @param changed whether the two views differed, so that this node sent its whole view and not only a digest
     */
    record GossipRound(String node, Instant at, String to, boolean changed) implements NodeEvent {}

    /**
     * This node has learned of the next step of a {@link io.dynamo.api.admin.ClusterChange} (Dynamo §4.8.1).
     *
     * @param number the sequence number of the step, as in {@link io.dynamo.api.admin.ClusterAdmin.Membership#number}
     * @param learnedFrom the id of the member that reported the step; empty if this node leads the change
     */
    record ClusterChanged(String node, Instant at, long number, String learnedFrom) implements NodeEvent {}

    /**
     * This node is recovering from data loss, and the number of remaining partitions has changed.
     *
     * @param partitionsLeft how many partitions may still lack data; 0 at the end of the recovery
     */
    record RecoveryChanged(String node, Instant at, int partitionsLeft) implements NodeEvent {}

    /** This node has removed a {@linkplain io.dynamo.api tombstone}, because no replica still has an older version. */
    record TombstoneRemoved(String node, Instant at, String store, String key) implements NodeEvent {}

    /**
     * The throttle on background work has changed in response to the request load (Dynamo §6.5).
     *
     * @param share the share of its full rate that background work gets, above 0 and up to 1
     */
    record ThrottleChanged(String node, Instant at, double share) implements NodeEvent {}

    /**
     * The listener was too slow, and has missed events at this point.
     *
     * @param count how many events were dropped
     */
    record EventsLost(String node, Instant at, long count) implements NodeEvent {}
}
