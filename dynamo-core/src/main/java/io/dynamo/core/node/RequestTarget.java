package io.dynamo.core.node;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import org.jspecify.annotations.Nullable;

/**
 * Names the partition and the key of another node's request. The partition decides on which lane it runs.
 *
 * @param partition the partition
 * @param key the key; null for requests that concern a whole partition
 */
record RequestTarget(int partition, @Nullable StoredKey key) {

    /** Returns the target of a request, or null if its partition or store name is not valid. */
    static @Nullable RequestTarget of(Message.Request request, int partitions) {
        if (request instanceof ProbeRequest probe) {
            return new RequestTarget(Math.floorMod(probe.lane(), partitions), null);
        }
        if (request instanceof ListKeysRequest list) {
            return of(list.partition(), list.store(), partitions);
        }
        if (request instanceof PurgeRequest purge) {
            return of(purge.partition(), purge.store(), partitions);
        }
        if (request instanceof CompareTreesRequest compare) {
            return inRange(compare.partition(), partitions);
        }
        if (request instanceof SubtreesRequest subtrees) {
            return of(subtrees.partition(), subtrees.store(), partitions);
        }
        if (request instanceof LeafRequest leaf) {
            return of(leaf.partition(), leaf.store(), partitions);
        }
        if (request instanceof RangeRequest range) {
            return of(range.partition(), range.store(), partitions);
        }
        if (request instanceof SizeRequest size) {
            return inRange(size.partition(), partitions);
        }
        try {
            StoredKey key = keyOf(request, partitions);
            return new RequestTarget(key.partition(), key);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static @Nullable RequestTarget of(int partition, String store, int partitions) {
        return StoredKey.isStoreName(store) ? inRange(partition, partitions) : null;
    }

    private static @Nullable RequestTarget inRange(int partition, int partitions) {
        return partition < 0 || partition >= partitions ? null : new RequestTarget(partition, null);
    }

    private static StoredKey keyOf(Message.Request request, int partitions) {
        if (request instanceof GetReplicaRequest get) {
            return StoredKey.of(get.store(), get.key(), partitions);
        }
        if (request instanceof PutReplicaRequest put) {
            return StoredKey.of(put.store(), put.key(), partitions);
        }
        if (request instanceof CoordinatePutRequest put) {
            return StoredKey.of(put.store(), put.key(), partitions);
        }
        if (request instanceof CompareRecordRequest compare) {
            return StoredKey.of(compare.store(), compare.key(), partitions);
        }
        throw new IllegalArgumentException("a request without a key: " + request);
    }
}
