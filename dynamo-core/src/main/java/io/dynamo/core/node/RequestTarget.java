package io.dynamo.core.node;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import org.jspecify.annotations.Nullable;

/**
 * Names the partition and the key of another node's request. The partition decides which lane (executor) runs it.
 *
 * @param key the key; null for requests that concern a whole partition
 */
record RequestTarget(int partition, @Nullable StoredKey key) {

    /** Returns the target of a request, or null if its partition or store name is not valid. */
    static @Nullable RequestTarget of(Message.Request request, int partitions) {
        if (request instanceof Message.KeyRequest one) {
            try {
                StoredKey key = StoredKey.of(one.store(), one.key(), partitions);
                return new RequestTarget(key.partition(), key);
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
        if (request instanceof Message.StoreRequest one && !StoredKey.isStoreName(one.store())) {
            return null;
        }
        int partition = ((Message.PartitionRequest) request).partition();
        if (partition < 0 || partition >= partitions) {
            return null;
        }
        return new RequestTarget(
                request instanceof ScanRequest scan ? scan.lanePartition(partitions) : partition, null);
    }
}
