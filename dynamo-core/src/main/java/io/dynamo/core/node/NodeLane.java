package io.dynamo.core.node;

import io.dynamo.core.antientropy.AntiEntropy;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.GroupLongPolls;
import io.dynamo.core.coordinator.KeyLongPolls;
import io.dynamo.core.handoff.Handoff;
import io.dynamo.core.peer.LaneRouting;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.PurgeLane;
import io.dynamo.spi.internal.KeyGroups;

/**
 * Groups a {@link Lane} and the services that run only on it.
 *
 * @param data this node's data of these partitions
 * @param coordinator coordinates client requests
 * @param longPolls holds the {@linkplain io.dynamo.internal.watch long polls} of single keys
 * @param groups holds the long polls of {@link KeyGroups}
 * @param handoff delivers hints, and writes that a primary replica has missed
 * @param handlers serve requests of other nodes
 * @param replicaRequests serves the reads and writes among them, including batches
 * @param antiEntropy compares partitions with their other primaries
 * @param purge removes tombstones
 * @param ownership notifies anti-entropy and purging of the partitions that this node owns
 */
record NodeLane(
        LaneServices services,
        LaneRouting routing,
        LaneData data,
        IndexEntries indexEntries,
        Coordinator coordinator,
        KeyLongPolls longPolls,
        GroupLongPolls groups,
        Handoff handoff,
        RequestHandlers handlers,
        ReplicaRequestHandler replicaRequests,
        AntiEntropy antiEntropy,
        PurgeLane purge,
        OwnedPartitions ownership) {

    Lane lane() {
        return services.lane();
    }

    PendingRequests requests() {
        return services.requests();
    }

    /** Switches to a new routing table, and runs {@code done} once all writes under the old table are committed. */
    void switchRouting(RoutingTable table, Runnable done) {
        antiEntropy.beforePrimariesChange();
        routing.switchTo(table);
        data.replica().clearCache();
        data.replica().whenCommitted(done);
    }
}
