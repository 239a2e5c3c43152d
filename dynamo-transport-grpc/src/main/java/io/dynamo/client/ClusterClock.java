package io.dynamo.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Estimates the cluster's time, because nodes reject a write whose id has a timestamp far from their clocks. The
 * estimate is the median of the nodes' clocks and this process's, so one wrong clock changes nothing. Thread-safe.
 */
final class ClusterClock {

    private static final long TOLERANCE_MILLIS = 5_000;

    /** How far the clock of each node is ahead of this process, by id. The median is taken over these offsets. */
    private final ConcurrentSkipListMap<String, Long> aheadMillis = new ConcurrentSkipListMap<>();

    private volatile long medianMillis;
    private volatile boolean isDisputed = true;

    /** Records the time that a node reported and the time of this process, both in milliseconds since 1970. */
    void recordNodeTime(String node, long nodeMillis, long ownMillis) {
        aheadMillis.put(node, nodeMillis - ownMillis);
        List<Long> clocks = new ArrayList<>(aheadMillis.values());
        boolean isOnlyNode = clocks.size() == 1;
        // The offset of this process itself.
        clocks.add(0L);
        clocks.sort(null);
        // Nodes validate write ids, so if there is only one node to ask, its clock decides.
        long median = isOnlyNode ? nodeMillis - ownMillis : clocks.get(clocks.size() / 2);
        long agreeing = clocks.stream()
                .filter(ahead -> Math.abs(ahead - median) <= TOLERANCE_MILLIS)
                .count();
        medianMillis = median;
        isDisputed = 2 * agreeing <= clocks.size();
    }

    /** Forgets the clocks of nodes that have left. */
    void keepOnly(List<String> nodes) {
        aheadMillis.keySet().retainAll(nodes);
    }

    /** Returns whether no majority of the known clocks agrees, so that more nodes should be asked. */
    boolean isDisputed() {
        return isDisputed;
    }

    /** Returns the estimated time of the nodes' clocks, in milliseconds since 1970. */
    long nowMillis() {
        return System.currentTimeMillis() + medianMillis;
    }
}
