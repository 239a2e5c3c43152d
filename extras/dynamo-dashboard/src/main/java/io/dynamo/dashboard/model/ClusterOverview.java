package io.dynamo.dashboard.model;

import io.dynamo.dashboard.backend.ClusterBackend;
import java.util.List;
import java.util.Map;

/**
 * The state of the whole cluster.
 *
 * @param nodes all members, sorted by id
 * @param members the current membership change
 * @param partitions Q, the number of equal parts of the ring
 * @param demo whether the page offers the controls and guided scenarios of the example application
 * @param showsValues whether values and the list of keys are shown
 * @param hints the newest 100 hints that are not yet delivered
 * @param links the connections between nodes that have an injected fault, per direction
 */
public record ClusterOverview(
        List<Node> nodes,
        Members members,
        Config config,
        int partitions,
        String mode,
        String storage,
        boolean demo,
        boolean showsValues,
        List<HintTable.Hint> hints,
        List<ClusterBackend.Link> links) {

    /**
     * A membership change.
     *
     * @param number grows with each step of a change, after which partitions may have new replicas
     * @param phase stable, copying (new replicas copy their partitions) or switching (reads move to them)
     * @param change describes the change under way; empty if there is none
     * @param next the id of the node that can be added next; empty if none can
     * @param news describes the last change, under way or finished
     * @param told the nodes that know the last step of that change
     * @param initial how many members there were when the dashboard started
     */
    record Members(
            long number,
            String phase,
            String change,
            String next,
            String news,
            List<GossipNews.Informed> told,
            int initial) {}

    /** N, R and W (Dynamo §4.5). */
    public record Config(int n, int r, int w) {}

    /**
     * One node.
     *
     * @param up whether it runs and is not paused; if the dashboard cannot reach it, whether a peer considers it up
     * @param unseen why the dashboard cannot reach it; empty if it can, or if the dashboard has stopped it
     * @param leaving whether it is being removed; other nodes then take its requests
     * @param partitions how many partitions it owns
     * @param beliefs its view of the other members, by id; empty if it cannot be asked
     * @param hints how many keys it stores as hints, by the id of the replica that they are for
     * @param missedWrites how many writes that it coordinated still await delivery, by the id of the replica
     * @param recovering how many partitions it still has to recover after losing data
     */
    public record Node(
            String id,
            boolean up,
            String unseen,
            boolean paused,
            boolean leaving,
            long diskDelayMillis,
            int partitions,
            Map<String, Belief> beliefs,
            Map<String, Long> hints,
            Map<String, Long> missedWrites,
            int recovering) {}

    /**
     * One node's view of another.
     *
     * @param state up, suspected (not responding to requests), probing (being health-checked) or unreachable
     * @param since when the state began, in milliseconds since 1970
     * @param why the reason for the state; empty if the node is up
     */
    public record Belief(String state, long since, String why) {}
}
