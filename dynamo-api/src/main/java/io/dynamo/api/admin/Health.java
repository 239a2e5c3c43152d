package io.dynamo.api.admin;

import java.util.List;

/**
 * The result of a node's health check.
 *
 * <p>Use {@code live} to decide whether to restart the node, and {@code serving} to decide whether to send requests to
 * it. Use {@code recovered} as the readiness probe of a platform that restarts nodes, such as Kubernetes. In a rolling
 * restart that you control, wait for {@code ready} on every node before you stop the next node.
 *
 * @param live false only if a restart can help, as after a storage failure. A node stays live while its disk is slow
 *     or hangs, and while its in-memory storage is full
 * @param serving whether it can serve requests: enough nodes are reachable for the default R and W of every key. A node
 *     whose storage has failed does not count for W. False while a thread of the node has been stuck for over 10 s,
 *     for example in a blocked log
 * @param recovered whether it is serving, and has copied its partitions after joining or after losing data, as a node
 *     with in-memory storage does at every restart. For a member whose data is intact, and for a client, this equals
 *     {@code serving}
 * @param ready whether another node can be stopped safely. This requires that all members are connected and can store
 *     writes, that no member is recovering or checking its data or has hints for a member that is back up, and that no
 *     partition is being moved. A node is also not ready while its clock differs from the members' median by more than
 *     {@code clock.skew-max}
 * @param missing the ids of the members without a working connection
 * @param problem why the node is not live or not ready, as human-readable text; empty if all is well
 */
public record Health(
        String node,
        boolean live,
        boolean serving,
        boolean recovered,
        boolean ready,
        List<String> missing,
        String problem) {

    /** Copies the list. */
    public Health {
        missing = List.copyOf(missing);
    }
}
