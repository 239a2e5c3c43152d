package io.dynamo.core.link;

import io.dynamo.core.peer.RoutingTable;
import java.util.BitSet;
import java.util.Set;

/** Lets the membership code reconfigure this node's {@linkplain io.dynamo.core.runtime.Lane lanes}. Thread-safe. */
public interface Lanes {

    /**
     * Makes all lanes use a routing table.
     *
     * @param done called when all lanes use it, and all earlier writes have reached the storage engine
     */
    void useRoutingTable(RoutingTable table, Runnable done);

    /**
     * Ends all work on the given stores, and deletes their data. The stores must be closed already.
     *
     * @param done called when the deletion is durable
     */
    void drop(Set<String> stores, Runnable done);

    /** Sets the partitions of which this node is a primary, now or after the membership change in progress. */
    void setOwnedPartitions(BitSet owned);

    /**
     * Copies the partitions that this node has gained, while it continues to serve requests.
     *
     * @param deletesLost whether to delete the records of partitions that it does not own
     * @param done called when those records are deleted
     */
    void applyOwnership(boolean deletesLost, Runnable done);

    /** Returns whether this node has hints for a member, or may have some that are not counted yet. */
    boolean mayHaveHintsFor(String member);

    /** Returns whether this node has yet to deliver writes that a member has missed. */
    boolean hasMissedWritesFor(String member);
}
