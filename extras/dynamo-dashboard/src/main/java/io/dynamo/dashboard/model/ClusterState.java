package io.dynamo.dashboard.model;

import io.dynamo.dashboard.backend.ClusterFaults;
import java.util.List;
import java.util.Map;

/**
 * The cluster as a whole.
 *
 * @param nodes all members, sorted by id
 * @param members the change of the members that is under way
 * @param config N, R and W
 * @param partitions Q, the number of equal parts of the ring
 * @param mode where the nodes live
 * @param storage the storage engine
 * @param can what the page may offer
 * @param hints the writes that wait for a primary, one by one; the newest 100
 * @param links the links with faults, each direction for itself
 */
public record ClusterState(
        List<Node> nodes,
        Members members,
        Config config,
        int partitions,
        String mode,
        String storage,
        Can can,
        List<HintTable.Hint> hints,
        List<ClusterFaults.Link> links) {

    /**
     * A change of the members.
     *
     * @param number grows with each step of a change; then partitions may have other owners
     * @param phase stable, copying or switching
     * @param change who joins or leaves, in words; empty if nobody does
     * @param next the id of the node that can be added next; empty if none can
     * @param news the last change in words, whether it is under way or has ended
     * @param told the nodes that know the last step of it, and who told them
     */
    record Members(long number, String phase, String change, String next, String news, List<GossipNews.Told> told) {}

    /**
     * N, R and W (Dynamo §4.5).
     *
     * @param n how many replicas each key has
     * @param r how many replicas must answer a read
     * @param w how many replicas must acknowledge a write
     */
    public record Config(int n, int r, int w) {}

    /**
     * What the dashboard may change.
     *
     * @param write whether it may write and change settings
     * @param fail whether it may kill and revive nodes
     * @param cut whether it may cut links
     * @param join whether it may add and remove nodes
     */
    public record Can(boolean write, boolean fail, boolean cut, boolean join) {}

    /**
     * One node.
     *
     * @param id its id
     * @param up whether it runs and is not paused; if it runs elsewhere, whether it answers a node of this process
     * @param elsewhere whether it runs in another process, so that nothing is known of what it stores and believes
     * @param paused whether it is paused
     * @param diskDelayMillis how much longer than usual each of its writes to disk takes
     * @param partitions how many partitions it owns
     * @param beliefs its view of the other members, by their ids; empty if it cannot be asked
     * @param hints how many keys it keeps for each primary that it cannot reach
     * @param missedWrites how many of its own writes each other primary has not acknowledged
     * @param recovering how many partitions it still has to recover after a loss of data
     */
    public record Node(
            String id,
            boolean up,
            boolean elsewhere,
            boolean paused,
            long diskDelayMillis,
            int partitions,
            Map<String, Belief> beliefs,
            Map<String, Long> hints,
            Map<String, Long> missedWrites,
            int recovering) {}

    /**
     * What one node believes of another.
     *
     * @param state up, suspected, probing or unreachable
     * @param since since when, in milliseconds since 1970
     * @param why what speaks against it; empty if nothing does
     */
    public record Belief(String state, long since, String why) {}
}
