package io.dynamo.core.admin;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.NodeInspector;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Lets a demonstration delay repairs and announcements, to make anti-entropy and gossip visible. Thread-safe. */
public interface StagingInspector extends NodeInspector {

    static StagingInspector of(DynamoNode node) {
        return (StagingInspector) NodeInspector.of(node);
    }

    /**
     * Keeps this node from starting its regular comparisons of a partition, so that a difference can be examined before
     * it is repaired. Call it on every primary. It does not affect {@link #compareNow} or the checks after a loss
     * or a crash, and ends with a restart.
     *
     * @param time how long, from now, at most a day; zero resumes the comparisons
     * @throws IllegalArgumentException if there is no such partition, or the time is out of range
     */
    void postponeComparisons(int partition, Duration time);

    /**
     * Changes N, R and W as {@link ClusterAdmin#change} does, but announces the result to no other member. They learn
     * it by gossip (Dynamo §4.8.1), as they do when an announcement is lost. If most of them have not learned it after
     * four seconds, they repeat the vote and announce it.
     *
     * @return the number of the change, once a majority has agreed; fails as {@link ClusterAdmin#change} does
     */
    CompletionStage<Long> changeByGossip(StoreQuorum quorum);
}
