package io.dynamo.core.datadir;

/**
 * The latest rounds of tombstone removal in a partition, as one node knows their numbers (see {@link PurgeHistory}).
 *
 * @param voted the highest number of a round that the node has voted for, or adopted from another member
 * @param committed the highest number of a round that it knows to have committed
 */
public record PurgeProgress(int partition, long voted, long committed) {

    PurgeProgress max(PurgeProgress other) {
        return new PurgeProgress(partition, Math.max(voted, other.voted), Math.max(committed, other.committed));
    }
}
