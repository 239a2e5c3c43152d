package io.dynamo.core.node;

import io.dynamo.core.antientropy.PartitionTrees;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.handoff.PendingHandoffs;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.tombstone.ExpiringValues;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.tombstone.Tombstones;

/**
 * The stored data of the partitions of one {@link Lane}. Only that lane's tasks may use it.
 *
 * @param handoffs the hints, and the writes that other replicas have missed
 * @param tombstones the deleted records that wait for their removal
 */
public record LaneData(
        Replica replica,
        PendingHandoffs handoffs,
        PartitionTrees trees,
        Tombstones tombstones,
        ExpiringValues expiring) {

    /** Creates the data of a lane, and registers its parts to take part in each commit of the replica. */
    public static LaneData of(
            NodeServices node, Replica replica, HintQuota hints, PurgePolicy policy, CommitParticipant indexes) {
        PendingHandoffs handoffs = new PendingHandoffs(replica, node, hints);
        PartitionTrees trees = new PartitionTrees(node.engine(), replica.stagedKeys());
        Tombstones tombstones = new Tombstones(replica, node, policy);
        ExpiringValues expiring = new ExpiringValues(replica, node, policy);
        replica.setParticipants(/* filter= */ tombstones, handoffs, tombstones, expiring, trees, indexes);
        return new LaneData(replica, handoffs, trees, tombstones, expiring);
    }
}
