package io.dynamo.core.datadir;

/**
 * The purge numbers of one partition, as one node knows them.
 *
 * @param voted the highest number of a round that the node has answered or adopted
 * @param committed the highest number of a round that it knows to have committed
 */
public record PurgeProgress(int partition, long voted, long committed) {

    PurgeProgress max(PurgeProgress other) {
        return new PurgeProgress(partition, Math.max(voted, other.voted), Math.max(committed, other.committed));
    }
}
