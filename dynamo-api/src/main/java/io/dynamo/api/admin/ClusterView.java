package io.dynamo.api.admin;

import java.util.List;
import java.util.Optional;

/**
 * Shows one node's view of the members of its cluster (Dynamo §4.8.3). Each node judges the members by its own
 * requests, so the views of two nodes may differ.
 *
 * @param node the id of the node whose view this is
 * @param members the status of every member, sorted by node id
 * @param recovery the data that the node itself still has to copy; empty if it serves reads of all its partitions
 */
public record ClusterView(String node, List<MemberStatus> members, Optional<RecoveryProgress> recovery) {

    /** Copies the list. */
    public ClusterView {
        members = List.copyOf(members);
    }
}
