package io.dynamo.core.link;

import io.dynamo.core.peer.RoutingTable;
import java.util.BitSet;
import java.util.Set;

/** The lanes of this node, as membership controls them. Thread-safe. */
public interface Lanes {

    /**
     * Makes all lanes use a routing table.
     *
     * @param done called when all lanes use it, and everything that was stored before is in the engine
     */
    void follow(RoutingTable table, Runnable done);

    /**
     * Ends all work on some stores, and deletes their data. They must be closed already.
     *
     * @param done called when the deletion is durable
     */
    void drop(Set<String> stores, Runnable done);

    /** Sets the partitions of which this node is a current or next owner. */
    void own(BitSet owned);

    /**
     * Copies the partitions that this node has gained, while it serves.
     *
     * @param drops whether to delete the records of partitions that it does not own
     * @param done called when these are deleted
     */
    void applyOwnership(boolean drops, Runnable done);
}
