package io.dynamo.core.node;

import io.dynamo.core.antientropy.AntiEntropy;
import io.dynamo.core.coordinator.ChangeWaits;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.GroupWaits;
import io.dynamo.core.handoff.Handoff;
import io.dynamo.core.peer.LaneRouting;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.PurgeLane;

/**
 * Groups a lane and the services whose state is confined to it. They serve the partitions of the lane.
 *
 * @param data this node's data of these partitions
 * @param coordinator coordinates client requests
 * @param waits holds the waits of watches
 * @param groups holds the waits of group watches
 * @param handoff delivers hints and missed writes
 * @param handlers serve requests of other nodes
 * @param antiEntropy compares partitions with their other owners
 * @param purge removes tombstones
 * @param owned notifies anti-entropy and purging of the partitions that this node owns
 */
record NodeLane(
        LaneServices services,
        LaneRouting routing,
        LaneData data,
        Coordinator coordinator,
        ChangeWaits waits,
        GroupWaits groups,
        Handoff handoff,
        RequestHandlers handlers,
        AntiEntropy antiEntropy,
        PurgeLane purge,
        OwnedPartitions owned) {

    Lane lane() {
        return services.lane();
    }

    PendingRequests requests() {
        return services.requests();
    }

    /**
     * Switches to a new routing table.
     *
     * @param done called when everything that was stored under the earlier table is in the engine
     */
    void follow(RoutingTable table, Runnable done) {
        antiEntropy.ownersChange();
        routing.follow(table);
        data.replica().forgetCached();
        data.replica().whenCommitted(done);
    }
}
