package io.dynamo.core.peer;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Maps each partition to its preference list (Dynamo §4.3). An immutable snapshot, although the state of its peers
 * changes. A partition is <em>moving</em> while a membership change gives it other primary replicas.
 */
public interface RoutingTable {

    /** Returns a digest of the partition assignment. Nodes with different ones reject each other's requests. */
    long digest();

    /** Returns the preference list of a partition: all members that own partitions, in order. Do not modify it. */
    Peer[] preferenceList(int partition);

    /** Returns N, R and W of a store, or the unnamed default quorum if the store has none of its own. */
    StoreQuorum quorum(String store);

    /** Returns the default quorum, followed by the quorum of each store that has its own. */
    default List<StoreQuorum> quorums() {
        return List.of(quorum(""));
    }

    /** Returns the largest N of any store, including an N that a change in progress will set. */
    int replicasMax();

    /**
     * Returns the preference list that a moving partition will have after its move, or null if it is not moving. A
     * write needs a quorum in both lists. Do not modify the array.
     */
    default Peer @Nullable [] movingList(int partition) {
        return null;
    }

    /** Returns N, R and W of a store for {@link #movingList}: changing N makes all partitions move. */
    default StoreQuorum movingQuorum(String store) {
        return quorum(store);
    }

    /** Returns the place of this node in a preference list, from 0; {@link Integer#MAX_VALUE} if it is not on it. */
    default int ownRank(int partition) {
        return ownRank(preferenceList(partition));
    }

    /** Returns the index of this node in the given list; {@link Integer#MAX_VALUE} if it is not on it. */
    static int ownRank(Peer[] list) {
        for (int rank = 0; rank < list.length; rank++) {
            if (list[rank].isSelf()) {
                return rank;
            }
        }
        return Integer.MAX_VALUE;
    }

    /** Returns a lower bound on the number of primaries of any store, if the cluster is large enough. */
    default int replicasMin() {
        return 1;
    }

    /** Returns whether any partition is moving. No tombstone may be purged then. */
    default boolean isMoving() {
        return false;
    }

    /** Returns all members that were not removed, including those without partitions. Do not modify the array. */
    default Peer[] members() {
        return preferenceList(0);
    }

    /** Returns the longest round trip to a member in another zone; 0 if all members are in this node's zone. */
    default long distanceNanos() {
        long farthest = 0;
        for (Peer member : members()) {
            farthest = Math.max(farthest, member.distanceNanos());
        }
        return farthest;
    }

    /**
     * Returns by how much to multiply the number of background requests in flight, so that a long round trip does not
     * lower throughput: 1, plus 1 per 5 ms of round trip, up to 16.
     */
    default int windowFactor() {
        return (int) Math.min(16, 1 + distanceNanos() / 5_000_000);
    }

    /** Returns why a key cannot be read from every other member now; empty if it can. */
    default String completeReadObstacle() {
        for (Peer member : members()) {
            if (!member.isSelf() && (!member.isUp() || member.partitionsToCopy() > 0)) {
                return "member " + member.id() + " is down or recovering";
            }
        }
        return isMoving() ? "partitions are moving" : "";
    }

    /**
     * Returns the earliest wall-clock time among the members whose clocks are known. Returns 0 until the clocks of a
     * majority are known, so that a minority of wrong clocks cannot cause data to be removed.
     */
    default long slowestClockMillis(NodeRuntime runtime) {
        // Every preference list contains all members that own partitions, so any partition will do.
        Peer[] members = preferenceList(0);
        LongSummaryStatistics clocks = Arrays.stream(members)
                .mapToLong(member -> member.isSelf() ? runtime.wallMillis() : member.wallMillis(runtime.nanoTime()))
                .filter(millis -> millis != 0)
                .summaryStatistics();
        return 2 * clocks.getCount() > members.length ? Math.min(runtime.wallMillis(), clocks.getMin()) : 0;
    }
}
