package io.dynamo.core.node;

import io.dynamo.core.antientropy.PartitionTrees;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.handoff.PendingHandoffs;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.tombstone.ExpiringValues;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.tombstone.Tombstones;

/**
 * The data of one lane. Confined to the lane.
 *
 * @param handoffs the hints and missed writes
 * @param tombstones the deleted records that wait for their removal
 */
public record LaneData(
        Replica replica,
        PendingHandoffs handoffs,
        PartitionTrees trees,
        Tombstones tombstones,
        ExpiringValues expiring) {

    /** Registers the commit participants with a lane's replica. */
    public static LaneData of(NodeServices node, Replica replica, HintQuota hints, PurgePolicy policy) {
        PendingHandoffs handoffs = new PendingHandoffs(replica, node, hints);
        PartitionTrees trees = new PartitionTrees(node.engine(), replica.stagedKeys());
        Tombstones tombstones = new Tombstones(replica, node, policy);
        ExpiringValues expiring = new ExpiringValues(replica, node.engine(), policy);
        replica.join(tombstones, handoffs, tombstones, expiring, trees);
        return new LaneData(replica, handoffs, trees, tombstones, expiring);
    }
}
