package io.dynamo.core.node;

import io.dynamo.core.antientropy.PartitionTrees;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.handoff.PendingHandoffs;
import io.dynamo.core.replica.OwnedKeys;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaContext;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.tombstone.Tombstones;

/**
 * What one lane stores. Confined to the lane.
 *
 * @param replica the records
 * @param handoffs the hints and missed writes
 * @param trees the Merkle trees
 * @param tombstones the deleted records that wait for their removal
 */
public record LaneData(Replica replica, PendingHandoffs handoffs, PartitionTrees trees, Tombstones tombstones) {

    /**
     * Creates the data of a lane. {@link Replica#confineTo} has to follow.
     *
     * @param context the services that the replicas of all lanes share
     * @param owned the keys of which this node is an owner; they may change, but only between two tasks of the lane
     * @param hints the room for hints on this node
     * @param policy how old a tombstone must be before it is removed
     */
    public static LaneData of(ReplicaContext context, OwnedKeys owned, HintQuota hints, PurgePolicy policy) {
        Replica replica = context.replica(owned);
        PendingHandoffs handoffs = new PendingHandoffs(replica, context, hints);
        PartitionTrees trees = new PartitionTrees(context.engine(), replica::isStaged);
        Tombstones tombstones = new Tombstones(replica, context, policy);
        replica.join(tombstones, handoffs, tombstones, trees);
        return new LaneData(replica, handoffs, trees, tombstones);
    }
}
