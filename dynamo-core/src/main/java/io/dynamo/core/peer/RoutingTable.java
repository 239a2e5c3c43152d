package io.dynamo.core.peer;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Maps each partition to its preference list (Dynamo §4.3). An immutable snapshot; successive ones share their peers.
 */
public interface RoutingTable {

    /** Returns the digest of the placement. Nodes with different digests reject each other's requests. */
    long digest();

    /**
     * Returns the members that own partitions, in the order in which they are responsible for a partition (Dynamo §4.3).
     *
     * @return not to be changed
     */
    Peer[] preferenceList(int partition);

    /**
     * Returns N, R and W of a store.
     *
     * @return the quorum, without a name if the store has none of its own; the first N nodes of a preference list own the keys of the store
     */
    StoreQuorum quorum(String store);

    /** Returns the largest N of a store, now or next. */
    int replicasMax();

    /**
     * Returns a second preference list while a partition moves to other owners: a write needs a quorum of both lists.
     *
     * @return not to be changed; null if the partition does not move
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

    /** Returns the place of this node in any list. */
    static int ownRank(Peer[] list) {
        for (int rank = 0; rank < list.length; rank++) {
            if (list[rank].isSelf()) {
                return rank;
            }
        }
        return Integer.MAX_VALUE;
    }

    /** Returns a lower bound on the number of owners of any store, if the cluster is large enough. */
    default int replicasMin() {
        return 1;
    }

    /** Returns whether any partition moves: nothing may be purged then. */
    default boolean isMoving() {
        return false;
    }

    /**
     * Returns all members that were not removed, including those without partitions.
     *
     * @return not to be changed
     */
    default Peer[] members() {
        return preferenceList(0);
    }

    /** Returns the distance to the farthest member. */
    default long distanceNanos() {
        long farthest = 0;
        for (Peer member : members()) {
            farthest = Math.max(farthest, member.distanceNanos());
        }
        return farthest;
    }

    /** Returns how many times more background work must be in flight than on a LAN: once more for each 5 ms of distance. */
    default int windowFactor() {
        return (int) Math.min(16, 1 + distanceNanos() / 5_000_000);
    }

    /** Returns why a key cannot be read from every other member now; empty if it can. */
    default String obstacle() {
        for (Peer member : members()) {
            if (!member.isSelf() && (!member.isUp() || member.copying() > 0)) {
                return "member " + member.id() + " is down or recovering";
            }
        }
        return isMoving() ? "partitions are moving" : "";
    }

    /**
     * Returns a wall-clock time that all members heard from have reached. A minority of wrong clocks must not remove
     * anything, so time does not advance until this node knows the clocks of a majority.
     */
    default long slowestMillis(NodeRuntime runtime) {
        Peer[] members = preferenceList(0);
        LongSummaryStatistics clocks = Arrays.stream(members)
                .mapToLong(member -> member.isSelf() ? runtime.wallMillis() : member.wallMillis(runtime.nanoTime()))
                .filter(millis -> millis != 0)
                .summaryStatistics();
        return 2 * clocks.getCount() > members.length ? Math.min(runtime.wallMillis(), clocks.getMin()) : 0;
    }
}
