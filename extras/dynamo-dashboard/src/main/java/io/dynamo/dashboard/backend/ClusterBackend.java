package io.dynamo.dashboard.backend;

import io.dynamo.api.NodeEvent;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A cluster as the dashboard uses it. Node ids are those of the cluster, not those of the page.
 *
 * <p>Thread: any.
 */
public interface ClusterBackend extends AutoCloseable {

    /**
     * What a cluster is made of, and what may be done to it.
     *
     * @param mode where its nodes live: {@code in-process} or {@code processes}
     * @param storage the name of the storage engine
     * @param hasFaults whether nodes can be killed and revived, and links cut
     */
    record Description(String mode, String storage, boolean hasFaults) {}

    Description description();

    /** Returns the ids of all members, also of those that are down, sorted. */
    List<String> ids();

    /** Returns a node; empty while it is down or paused. */
    Optional<NodeAccess> node(String id);

    /** Returns the nodes that are running. */
    default List<NodeAccess> running() {
        return ids().stream().flatMap(id -> node(id).stream()).toList();
    }

    /** Returns a running node, for questions that all nodes answer alike. */
    default NodeAccess anyNode() {
        return ids().stream().flatMap(id -> node(id).stream()).findFirst().orElseThrow(ClusterBackend::nothingRuns);
    }

    /** Returns the exception for a request that finds all nodes down. */
    static ProblemException nothingRuns() {
        return Problem.of(503, "No node runs", "all nodes are down: revive one").exception();
    }

    /** Returns whether a member runs in a process that tells the dashboard nothing: it knows only what others believe of it. */
    default boolean isElsewhere(String id) {
        return false;
    }

    /** Returns whether a message from one node gets to another now. */
    default boolean reaches(String from, String to) {
        return node(to).isPresent() && !faults().get(from, to).isCut();
    }

    /** Ends a node at once, as a crash would. A node that is down stays so. */
    void kill(String id);

    /** Stops a node for a while, as a long garbage collection would. A node that is down stays so. */
    void pause(String id);

    boolean isPaused(String id);

    /** Starts a node that is down on what it had stored, or resumes it; returns when the others can reach it. */
    void revive(String id);

    /** Returns the id of the node that {@link #add} starts next; empty if there can be no other one. */
    Optional<String> nextId();

    /** Starts one more node, which joins the cluster. Returns when it serves; it copies its partitions meanwhile. */
    void add();

    /** Ends and forgets a node that is no member any more. */
    void end(String id);

    /** Returns the faults of links and disks; they may be changed. */
    ClusterFaults faults();

    /** Passes on the events of all nodes, also of those that start later. */
    void listen(Consumer<NodeEvent> listener);

    /** Asks all nodes to tell what they store of a key, from now on and also after they restart. The last 1,000 keys count. */
    void watch(String key);

    @Override
    void close();
}
