package io.dynamo.core.link;

import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.peer.RoutingTable;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The node's reactions to answers of other members.
 *
 * @param control runs tasks on the control lane
 * @param onFatal called with the reason if this node must not serve
 * @param recovery the recovery state of this node's data
 * @param remover deletes outdated records if this node runs on an old copy of its directory
 * @param lanes the lanes, which follow each change of owners
 * @param events the listeners of the node
 */
public record MembershipCallbacks(
        Consumer<Runnable> control,
        Consumer<String> onFatal,
        RecoveryState recovery,
        StaleDataRemover remover,
        Supplier<Lanes> lanes,
        EventSink events) {

    /** Makes the lanes follow a change of owners. */
    public interface Lanes {

        /**
         * Makes all lanes use a routing table.
         *
         * @param table the table
         * @param done called when all lanes use it, and everything that was stored before is in the engine
         */
        void follow(RoutingTable table, Runnable done);

        /**
         * Tells all lanes which partitions this node owns.
         *
         * @param owned the partitions of which it is a present or next owner
         */
        void own(BitSet owned);

        /**
         * Copies the partitions that this node has got, while it serves.
         *
         * @param drops whether to delete what it stores of partitions that it does not own
         * @param done called when that is deleted
         */
        void settle(boolean drops, Runnable done);
    }

    /** Deletes records that other replicas may have purged since this node's old copy was made. */
    @FunctionalInterface
    public interface StaleDataRemover {

        /**
         * Starts the removal.
         *
         * @param elsewhere the purge progress of another member, for partitions in which this disk lacks some
         * @param done called at the end, whether it succeeded or not
         */
        void begin(List<PurgeProgress> elsewhere, Runnable done);
    }
}
