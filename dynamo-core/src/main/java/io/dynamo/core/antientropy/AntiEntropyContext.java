package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.peer.PeerContext;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.ring.StoredKey;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The state that the anti-entropy of all lanes of a node shares.
 *
 * @param shared the services for work with other replicas
 * @param limits limits of time and number
 * @param policy the policy of a store, by its name
 * @param limiter limits the rate of exchanges and indexing
 * @param running the number of exchanges running on the node
 */
public record AntiEntropyContext(
        PeerContext shared,
        Limits limits,
        Function<String, RecordPolicy> policy,
        BackgroundRateLimiter limiter,
        AtomicInteger running) {

    /**
     * Limits of time and number.
     *
     * @param everyNanos the pause between two exchanges of the same owners; 0 to start none
     * @param objectsMax the number of records that one exchange compares at a time
     * @param exchangesMax the number of exchanges that the node runs at a time
     * @param partitions the number of partitions, Q
     */
    public record Limits(long everyNanos, int objectsMax, int exchangesMax, int partitions) {}

    /** Returns the same services with those of one lane. */
    public AntiEntropyContext in(PeerContext lane) {
        return new AntiEntropyContext(lane, limits, policy, limiter, running);
    }

    /**
     * Returns whether this node and another are both owners of a store's partition. Fallbacks do not take part (traps
     * T10, T21).
     */
    boolean isOfBoth(String store, int partition, String other) {
        if (!StoredKey.isStoreName(store)) {
            return false;
        }
        StoredKey any = StoredKey.parse(StoredKey.storeRange(store, partition));
        return shared.owners().owns(any) && shared.owners().owner(any, other) != null;
    }

    /** Sums up those trees of a partition whose stores this node and another both own. */
    PartitionSummary summary(Map<String, MerkleTree> trees, int partition, String other) {
        PartitionSummary summary = PartitionSummary.EMPTY;
        for (Map.Entry<String, MerkleTree> tree : trees.entrySet()) {
            if (isOfBoth(tree.getKey(), partition, other)) {
                summary = summary.plus(tree.getValue());
            }
        }
        return summary;
    }
}
